/**
 * `umpire replay`: in simulation the same trace, bit by bit, or an error that says so; on real servers
 * the same operations and faults, and how often the verdict came back.
 */

import { existsSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { mergeVerdicts } from '../../../checker/verdict.ts';
import type { Plan, RunResult } from '../../../harness/index.ts';
import { ExitCode } from '../../../harness/result.ts';
import { carryOut } from '../../../harness/runner/carry-out.ts';
import {
  describeWorld,
  type FinishedRun,
  type RunContext,
} from '../../../harness/runner/context.ts';
import { canBeSimulated, worldOfProcesses } from '../../../harness/runner/other-world.ts';
import { checkRunnable } from '../../../harness/runner/plan-mistakes.ts';
import { requireInjectable } from '../../../harness/runner/plan-run.ts';
import { type RealWorldName, worldNames } from '../../../harness/runner/testbed.ts';
import { signatureOf } from '../../../harness/shrink/shrink.ts';
import { readPlanFile } from '../../../harness/store/plan-file.ts';
import { createRunDirectory, RunDirectory } from '../../../harness/store/store.ts';
import { enterWorld } from '../../../harness/world/namespace/enter.ts';
import { changedVersions } from '../../../harness/world/programs/versions.ts';
import type { WorldName } from '../../../harness/world/world.ts';
import { UsageError } from '../../../pipeline/errors.ts';
import { exitCodeOf } from '../../../pipeline/exit-code.ts';
import { locateRun } from '../../../pipeline/stored/stored-run.ts';
import { contextFor, worldOfImage } from '../../../pipeline/systems/system-file.ts';
import { maelstrom } from '../../../systems/maelstrom/system.ts';
import { isProduction } from '../../../systems/zookeeper/nodes/cluster.ts';
import { zookeeper } from '../../../systems/zookeeper/system.ts';
import { parseCount, unknownName } from '../../shared/arguments.ts';
import { printSummary, summarizeRun } from '../../shared/output/outcome.ts';
import { unjudgedFinding } from '../../shared/output/unjudged-finding.ts';
import type { Shell } from '../../shared/shell.ts';
import { noteOneOfMany, refuseHiddenViolation } from '../../shared/stored/one-of-many.ts';
import { noteOtherVersion, workloadOf } from '../../shared/stored/other-version.ts';
import { type ConsentOptions, requireConsent } from '../../shared/stored/plan-consent.ts';
import { replayMaelstrom } from '../maelstrom/maelstrom-command.ts';
import { replayLink } from './replay-link.ts';

export interface ReplayOptions extends ConsentOptions {
  readonly times?: string;
  readonly world?: string;
}

/** Real servers repeat a violation in some runs only. */
const TIMES_AFTER_VIOLATION = 10;

export interface Replayed {
  readonly plan: Plan;
  /** The result of its first run, if it is known. */
  readonly earlier: RunResult | undefined;
  /** Says that other code stored the plan. Undefined if this code did. */
  readonly otherVersion: string | undefined;
}

/** Reads a plan that will run again, says at once if other code stored it, and gets consent if it needs that. */
export async function readReplayed(
  path: string,
  options: ConsentOptions,
  shell: Shell,
): Promise<Replayed> {
  const located = locateRun(path);
  const file = readPlanFile(located.plan);
  const { directory } = located;
  const isFinished = directory !== undefined && existsSync(join(directory, 'result.json'));
  const earlier = isFinished ? new RunDirectory(directory).readResult() : undefined;
  const { umpireVersion } = earlier ?? file;
  const otherVersion = noteOtherVersion(shell, umpireVersion, 'The plan may run differently.');
  refuseHiddenViolation(path);
  noteOneOfMany(path, shell);
  await requireConsent(file.plan, path, 'run', options, shell);
  return { plan: file.plan, earlier, otherVersion };
}

export async function replayCommand(
  path: string,
  options: ReplayOptions,
  shell: Shell,
): Promise<number> {
  if (options.world !== undefined && !worldNames.some((name) => name === options.world)) {
    throw unknownName(options.world, '--world', worldNames);
  }
  if (path.includes('#') && !existsSync(path)) return await replayLink(path, shell);
  const replayed = await readReplayed(path, options, shell);
  const { plan, earlier } = replayed;
  if (plan.system === maelstrom.name)
    return await replayMaelstrom(path, plan, earlier, shell, options.world);
  const world =
    options.world ?? earlier?.world ?? (await worldOfImage(plan, path)) ?? usualWorldOf(plan);
  checkSystem(plan, world);
  await enterWorld(world as WorldName, plan.running);
  const context = await contextFor(plan, path, shell);
  const workload = await workloadOf(plan, context.testbed);
  checkRunnable(plan, workload);
  if (world === 'simulation' && isProduction(plan.cluster)) {
    shell.print(
      'This plan is for real files, sockets, TLS and HTTP. A simulation tests only the core.',
    );
  }
  await requireInjectable(plan, world as WorldName, context);
  const name = `replay-${basename(resolve(path))}`;
  const directory = createRunDirectory(shell.options.out, name, Date.now());
  directory.writePlan(plan);
  return world === 'simulation'
    ? await replayInSimulation(replayed, directory, context, shell)
    : await replayOnRealServers(
        plan,
        world as RealWorldName,
        earlier,
        directory,
        options,
        context,
        shell,
      );
}

/** For a plan without a result. */
function usualWorldOf(plan: Plan): RunResult['world'] {
  const { running, file, system, cluster } = plan;
  if (running !== undefined) return 'running';
  if (isProduction(cluster)) return 'process';
  if ((file ?? system) === undefined && canBeSimulated(plan, zookeeper)) return 'simulation';
  return worldOfProcesses();
}

function checkSystem({ system }: Plan, world: string): void {
  if (system === undefined || world !== 'simulation') return;
  throw new UsageError({
    code: 'system-not-here',
    what: `The plan is for the system ${system}, which cannot be simulated.`,
    next: `Use --world ${worldOfProcesses()}.`,
  });
}

async function replayInSimulation(
  { plan, earlier, otherVersion }: Replayed,
  directory: RunDirectory,
  context: RunContext,
  shell: Shell,
): Promise<number> {
  shell.progress.update(`replaying in simulation, seed ${plan.seed}`);
  const run = await carryOut(plan, 'simulation', context);
  const saved = summarizeRun(directory, run, shell.signal.aborted);
  const summary = { ...saved, reasons: saved.reasons.concat(otherVersion ?? []) };
  const { traceHash } = run.result;
  if (earlier?.world !== 'simulation' || earlier.traceHash === null || shell.signal.aborted) {
    return printSummary(shell, summary);
  }
  const versions = changedVersions(earlier.environment, run.result.environment);
  for (const version of versions) shell.progress.line(`not as in the stored run: ${version}`);
  const isSame = traceHash === earlier.traceHash;
  if (isSame) {
    shell.progress.line(`REPLAYED bit by bit, trace ${traceHash}`);
    return printSummary(shell, summary);
  }
  // Other sources or an edited plan may give another trace. The same plan with the same sources must not.
  const changes = [
    ...versions,
    ...(otherVersion === undefined ? [] : ['the sources']),
    ...(earlier.planHash === run.result.planHash ? [] : ['the plan']),
  ];
  const isNondeterministic = changes.length === 0;
  const reason = isNondeterministic
    ? 'one plan gave two traces with the same sources'
    : `${changes.join(' and ')} changed`;
  shell.progress.line(`NOT the same trace: ${earlier.traceHash} then, ${traceHash} now; ${reason}`);
  const exitCode = exitCodeOf(run.result.verdict, isNondeterministic);
  return printSummary(shell, { ...summary, exitCode, reasons: [...summary.reasons, reason] });
}

async function replayOnRealServers(
  plan: Plan,
  world: RealWorldName,
  earlier: RunResult | undefined,
  directory: RunDirectory,
  options: ReplayOptions,
  context: RunContext,
  shell: Shell,
): Promise<number> {
  const usualTimes = earlier?.verdict === 'violation' ? TIMES_AFTER_VIOLATION : 1;
  const times =
    options.times === undefined ? usualTimes : parseCount(options.times, '--times', 1, 1_000);
  // A run that passed has no finding that could come back.
  const wanted = earlier?.verdict === 'violation' ? signatureOf(earlier) : undefined;
  const runs: FinishedRun[] = [];
  let repeated = 0;
  for (let turn = 1; turn <= times && !shell.signal.aborted; turn++) {
    const run = await carryOut(plan, world, context);
    runs.push(run);
    if (signatureOf(run.result) === wanted) repeated++;
    shell.progress.line(`run ${turn} of ${times}: ${run.result.verdict}. ${run.result.sentence}`);
  }
  const worst = mergeVerdicts(runs.map(({ result }) => result.verdict));
  const worstRun = runs.find(({ result }) => result.verdict === worst);
  if (worstRun === undefined) return ExitCode.interrupted;
  const violations = runs.filter(({ result }) => result.verdict === 'violation').length;
  const words =
    `RE-RUN in ${describeWorld(world)} (not the same interleaving): ${violations} of ${runs.length} ` +
    `violated${wanted === undefined ? '' : `, ${repeated} with the same finding`}.`;
  shell.progress.line(words);
  const summary = summarizeRun(directory, worstRun, shell.signal.aborted);
  const results = runs.map(({ result }) => result);
  const isGreen = summary.exitCode === ExitCode.pass;
  const sentence = isGreen && earlier !== undefined ? unjudgedFinding(earlier, results) : undefined;
  const verdict = 'not-exercised';
  return printSummary(shell, {
    ...summary,
    ...(sentence === undefined ? {} : { verdict, sentence, exitCode: ExitCode[verdict] }),
    reasons: [words, ...summary.reasons],
    counts: { ...summary.counts, replays: runs.length, violations },
  });
}
