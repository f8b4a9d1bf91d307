/** A job is a request for one system in one world. `run`, `test` and `maelstrom test` do theirs here, whole or as a shard. */

import { createHash } from 'node:crypto';
import { umpireVersion } from '../build/umpire-version.ts';
import { faultKindsOf } from '../harness/nemesis/faults.ts';
import { withNamedFaults } from '../harness/nemesis/named-faults.ts';
import { toJson } from '../harness/plan/plan-hash.ts';
import { ExitCode } from '../harness/result.ts';
import { carryOut } from '../harness/runner/carry-out.ts';
import { codeVersion } from '../harness/runner/code-version.ts';
import type { FinishedRun } from '../harness/runner/context.ts';
import { judgeSeries, runSeries } from '../harness/runner/jobs.ts';
import type { ManyRuns } from '../harness/runner/many-runs.ts';
import { Meter } from '../harness/runner/meter.ts';
import { checkFaults, isSingleRun, planRun, type RunRequest } from '../harness/runner/plan-run.ts';
import { runAll } from '../harness/runner/run-all.ts';
import { seriesOf, tasksOf, workloadsOf } from '../harness/runner/series.ts';
import type { Testbed } from '../harness/runner/testbed.ts';
import { describeLikelihood } from '../harness/shrink/likelihood.ts';
import { createRunDirectory, RunDirectory } from '../harness/store/store.ts';
import { enterWorld } from '../harness/world/namespace/enter.ts';
import type { WorldName } from '../harness/world/world.ts';
import { type PipelineContext, withTestbed } from './context.ts';
import { shownPath } from './host.ts';
import { type JobCommands, writePortfolioSummary } from './stored/portfolio-summary.ts';
import type { TriagedRuns } from './stored/save-failures.ts';
import { type ManyRunsAsked, summarizeMany } from './stored/save-many.ts';
import { saveFinished, summarizeRun } from './stored/save-run.ts';
import { type JobOptions, writeShard } from './stored/shard-files.ts';
import type { Summary } from './summary.ts';
import { shrinkFailure, Triage } from './triage.ts';

export interface Job extends JobCommands {
  /** The first word in the names of its directories. */
  readonly name: string;
  readonly request: RunRequest;
  readonly world: WorldName;
  readonly testbed: Testbed;
  /** From these, `merge` and the workers of a campaign make the same job. They include the seed. */
  readonly options: JobOptions;
  /** The commands that a summary suggests. */
  readonly again: readonly string[];
  /** The name of the system, for a line before the runs. */
  readonly title?: string;
  /** Each run is stored by itself, and the first that does not pass ends the job. */
  readonly stopsAtFailure?: boolean;
  /** Lines to print after many runs. */
  remarksOn?(many: ManyRuns): readonly string[];
  /** Further lines, for `--verbose`. */
  detailsOn?(many: ManyRuns): readonly string[];
}

export async function runJob(job: Job, given: PipelineContext): Promise<Summary> {
  const { request, world } = job;
  const { shard, running } = request;
  const context = withTestbed(given, job.testbed);
  await enterWorld(world, running);
  await checkFaults(request, world, context);
  if (isSingleRun(request)) return await runOnce(job, context);
  if (job.stopsAtFailure === true && shard === undefined)
    return await runUntilFailure(job, context);
  const series = await seriesOf(request, world, context);
  const startedMs = Date.now();
  // The directory comes first, so that the command fails before the runs if it cannot write.
  const directory = createRunDirectory(context.out, `${job.name}-portfolio`, startedMs);
  if (job.title !== undefined)
    context.progress.line(`Testing ${job.title}: many runs in the world ${world}`);
  const code = shard === undefined ? undefined : await codeOf(job, context);
  const triage = new Triage(job.argumentsFor, context);
  const tally = await runSeries(series, request, { world }, triage.context);
  const many = await triage.finish(await judgeSeries(request, series, tally, triage.context));
  const { commit } = context;
  const summary = summarizeJob(job, many, directory, { commit, startedMs }, context);
  if (code !== undefined)
    writeShard(directory, { code, commit, options: job.options }, tally.portfolio);
  return summary;
}

async function runOnce(job: Job, context: PipelineContext): Promise<Summary> {
  const { request, world, name, title } = job;
  const plan = await planRun(request, request.workloads[0] as string, world, context);
  const directory = createRunDirectory(context.out, `${name}-${plan.workload}`, Date.now());
  directory.writePlan(plan);
  if (title !== undefined) {
    const seconds = `${plan.knobs.timeLimitMs / 1000} ${world === 'simulation' ? 'simulated ' : ''}seconds`;
    context.progress.line(`Testing ${title}: ${plan.workload}, ${seconds} of operations`);
  }
  return await summarizeOne(job, directory, await carryOut(plan, world, context), context);
}

/** A run that is judged by itself must have had each fault that the user has named. */
async function summarizeOne(
  { request, argumentsFor }: Job,
  directory: RunDirectory,
  run: FinishedRun,
  context: PipelineContext,
): Promise<Summary> {
  const systems = (await workloadsOf(request, context)).map(({ system }) => system);
  const result = withNamedFaults(request, run.result, faultKindsOf(...systems));
  const summary = summarizeRun(directory, { ...run, result }, context, argumentsFor);
  const shrunk = await shrinkFailure(run, context.triage.shrinkMs ?? 0, context);
  if (shrunk === undefined) return summary;
  const folder = new RunDirectory(directory.file('shrunk'));
  const needs = describeLikelihood(saveFinished(folder, shrunk.run));
  return {
    ...summary,
    needs,
    paths: { ...summary.paths, shrunk: shownPath(folder.file('report.html')) },
  };
}

async function runUntilFailure(job: Job, context: PipelineContext): Promise<Summary> {
  const { request, world, name } = job;
  const { progress, signal, out } = context;
  const series = await seriesOf(request, world, context);
  const tasks = tasksOf({ ...series, isShown: () => true, isTwice: () => false }, request);
  const meter = new Meter(context, series.total);
  meter.step();
  for await (const { task, ...run } of runAll(tasks, { world }, meter.context)) {
    meter.step();
    progress.line(`test ${task.index + 1} of ${series.total}, seed ${run.plan.seed}`);
    const directory = createRunDirectory(out, `${name}-${run.plan.workload}`, Date.now());
    const summary = await summarizeOne(job, directory, run as FinishedRun, context);
    if (summary.exitCode !== ExitCode.pass || task.index + 1 === series.total) return summary;
    progress.line(`passed: ${summary.sentence}`);
  }
  throw signal.reason;
}

/** Stores the runs of a job, wherever they took place. */
export function summarizeJob(
  job: Pick<Job, 'name' | 'world' | 'again' | 'options' | 'remarksOn' | 'detailsOn'> & JobCommands,
  many: TriagedRuns,
  directory: RunDirectory,
  about: Pick<ManyRunsAsked, 'commit' | 'startedMs'> & Partial<ManyRunsAsked>,
  { progress }: PipelineContext,
): Summary {
  for (const line of job.detailsOn?.(many) ?? []) progress.detail?.(line);
  for (const line of job.remarksOn?.(many) ?? []) progress.line(line);
  const { name, again, options } = job;
  const asked = { name: `${name} batch`, seed: options.seed ?? '', again, ...about };
  const summary = summarizeMany(directory, asked, many);
  if (job.world === 'simulation') writePortfolioSummary(directory, many, summary, job, about);
  return summary;
}

/**
 * Names the code that simulates the job, so that shards and workers with other code are refused. For a user's system, the first
 * plan of each workload runs, to show which files and packages its nodes load.
 */
export async function codeOf({ request, testbed }: Job, given: PipelineContext): Promise<string> {
  const context = withTestbed(given, testbed);
  if ((request.file ?? request.system) === undefined) return await codeVersion(context);
  const hash = createHash('sha256').update(`${umpireVersion()}`);
  const { planAt } = await seriesOf(request, 'simulation', context);
  const plans = await Promise.all(request.workloads.map(async (_, index) => await planAt(index)));
  const tasks = plans.map((plan) => ({ plan, keep: 'never' as const }));
  for await (const { plan, result } of runAll(tasks, { world: 'simulation' }, context)) {
    const { packages, 'program files': files } = result.environment ?? {};
    hash.update(toJson([plan.clients, plan.faults, packages ?? '', files ?? '']));
  }
  context.signal.throwIfAborted();
  return hash.digest('hex').slice(0, 16);
}
