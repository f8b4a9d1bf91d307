/** `umpire run`. Without options it does the main job. With options it runs exactly the requested part. */

import { faultKindsOf } from '../../../harness/nemesis/faults.ts';
import { carryOut } from '../../../harness/runner/carry-out.ts';
import { codeVersion } from '../../../harness/runner/code-version.ts';
import { runMany } from '../../../harness/runner/jobs.ts';
import { planRun } from '../../../harness/runner/plan-run.ts';
import { createRunDirectory } from '../../../harness/store/store.ts';
import { enterWorld } from '../../../harness/world/namespace/enter.ts';
import { writeShard } from '../../../pipeline/stored/shard-files.ts';
import { zookeeper } from '../../../systems/zookeeper/system.ts';
import { conformanceSummary } from '../../shared/output/conformance-text.ts';
import { printSummary, summarizeMany, summarizeRun } from '../../shared/output/outcome.ts';
import {
  againCommands,
  onlyRunOptions,
  parseRunOptions,
  type RunFlags,
  type RunOptions,
} from '../../shared/run-options.ts';
import { readVersion, type Shell } from '../../shared/shell.ts';
import { writePortfolioSummary } from '../campaign/portfolio-summary.ts';
import { featuresSummary } from './features-text.ts';
import { jobCommand } from './job-command.ts';
import { knownBugsSummary } from './known-bugs-text.ts';

export async function runCommand(options: RunOptions & RunFlags, shell: Shell): Promise<number> {
  const request = parseRunOptions(options, faultKindsOf(zookeeper));
  const { world, workloads, budgetMs, maxRuns, shard } = request;
  if (world === undefined || options.job === true || options.fromModel === true) {
    return await jobCommand(options, request, shell);
  }
  await enterWorld(world);
  const startedMs = Date.now();
  // Create the directory first, so that the command fails before the run if it cannot write.
  const directoryFor = (name: string) => createRunDirectory(shell.options.out, name, startedMs);
  const [workload = ''] = workloads;
  const isOne = budgetMs === undefined && maxRuns === undefined && workloads.length === 1;
  if (isOne) {
    const plan = await planRun(request, workload, world, shell);
    const directory = directoryFor(`${world}-${workload}`);
    directory.writePlan(plan);
    const seconds = plan.knobs.timeLimitMs / 1000;
    const length = `${seconds} ${world === 'simulation' ? 'simulated ' : ''}seconds of operations`;
    shell.progress.line(`${testedSystem(plan.system)}: ${workload}, ${length}`);
    const run = await carryOut(plan, world, shell);
    return printSummary(shell, summarizeRun(directory, run, shell.signal.aborted));
  }
  const directory = directoryFor(`${world}-portfolio`);
  shell.progress.line(`${testedSystem(request.system)}: many runs in the world ${world}`);
  const many = await runMany(request, world, shell);
  for (const line of conformanceSummary(many.results)) shell.progress.line(line);
  for (const line of knownBugsSummary(many.results)) shell.progress.line(line);
  if (request.hasRareSettings === true) {
    for (const line of featuresSummary(many.results)) shell.progress.line(line);
  }
  const asked = {
    name: `${world} portfolio`,
    seed: request.seed,
    commit: shell.commit,
    startedMs,
    again: againCommands(options, request.seed),
  };
  const summary = summarizeMany(directory, asked, many);
  if (world === 'simulation') {
    const about = { options: onlyRunOptions({ ...options, seed: request.seed }), ...asked };
    writePortfolioSummary(directory, many, summary, about);
  }
  if (shard !== undefined) {
    const { commit } = shell;
    // As merge reads it: a number also where Kubernetes chose the part.
    const own = { ...options, seed: request.seed, shard: `${shard.index + 1}/${shard.count}` };
    const about = { code: await codeVersion(shell), commit, options: onlyRunOptions(own) };
    writeShard(directory, about, many.portfolio ?? []);
  }
  return printSummary(shell, summary);
}

function testedSystem(system = 'umpire'): string {
  const own = `Umpire's ZooKeeper server ${readVersion()}`;
  const names: Readonly<Record<string, string>> = {
    umpire: own,
    apache: 'Apache ZooKeeper',
    mixed: `Apache ZooKeeper and ${own} in one ensemble`,
  };
  return `Testing ${names[system] ?? system}`;
}
