/** A job is a request for one system in one world. The main job, `run`, `test` and `maelstrom test` do theirs here, whole or as a shard. */

import { createHash } from 'node:crypto';
import { required } from '../../base/assert.ts';
import { umpireVersion } from '../../build/umpire-version.ts';
import { ExitCode } from '../../harness/interfaces/result.ts';
import type { WorldName } from '../../harness/interfaces/world.ts';
import { toJson } from '../../harness/plan/plan-hash.ts';
import { createRunDirectory, type RunDirectory } from '../../harness/store/store.ts';
import { Meter } from '../engine/meter.ts';
import type { FinishedRun } from '../engine/run-context.ts';
import type { Testbed } from '../engine/testbed.ts';
import { enterWorldOf } from '../engine/testbed.ts';
import { checkFaults, isSingleRun, planRun, type RunRequest } from '../plans/plan-run.ts';
import { seriesOf, tasksOf } from '../plans/series.ts';
import { carryOut } from '../runs/carry-out.ts';
import { codeVersion } from '../runs/code-version.ts';
import type { ManyRuns } from '../runs/many-runs.ts';
import { runAll } from '../runs/run-all.ts';
import { judgeSeries, runSeries } from '../runs/run-series.ts';
import { type JobCommands, writePortfolioSummary } from '../stored/portfolio-summary.ts';
import type { TriagedRuns } from '../stored/save-failures.ts';
import { type ManyRunsAsked, summarizeMany } from '../stored/save-many.ts';
import { type JobOptions, writeShard } from '../stored/shard-files.ts';
import { UsageError } from '../summary/errors.ts';
import type { Summary } from '../summary/summary.ts';
import type { JobHost } from './job-context.ts';
import { type JobContext, withTestbed } from './job-context.ts';
import { summarizeOne } from './single-run.ts';
import { Triage } from './triage.ts';

/** The many runs of a job, and how they are stored. */
export interface JobWork {
  /** The name of its folder in the store. */
  readonly folder: string;
  run(context: JobContext): Promise<ManyRuns>;
  save(
    directory: RunDirectory,
    many: TriagedRuns,
    about: Pick<ManyRunsAsked, 'commit' | 'startedMs'>,
  ): Summary;
}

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
  /** A list of runs of its own. Default: the numbered plans of the request. */
  readonly work?: JobWork;
  /** Lines to print after many runs. */
  remarksOn?(many: ManyRuns): readonly string[];
  /** Further lines, for `--verbose`. */
  detailsOn?(many: ManyRuns): readonly string[];
}

export async function runJob(job: Job, given: JobHost): Promise<Summary> {
  const { request, world } = job;
  const context = withTestbed(given, job.testbed);
  if (job.work === undefined) checkTwice(job);
  await enterWorldOf(job.testbed, world, [context.out], request.running);
  await checkFaults(request, world, context);
  if (job.work === undefined) {
    if (isSingleRun(request)) return await runOnce(job, context);
    if (job.stopsAtFailure === true && request.shard === undefined)
      return await runUntilFailure(job, context);
  }
  const work = job.work ?? (await seriesWork(job, context));
  const startedMs = Date.now();
  // The directory comes first, so that the command fails before the runs if it cannot write.
  const directory = createRunDirectory(context.out, work.folder, startedMs);
  const triage = new Triage(job.argumentsFor, context);
  const many = await triage.finish(await work.run(triage.context));
  return work.save(directory, many, { commit: context.commit, startedMs });
}

function checkTwice({ request, world }: Job): void {
  const isAsked = (request.twicePerMille ?? 0) > 0;
  if (!isAsked || (world === 'simulation' && !isSingleRun(request))) return;
  throw new UsageError({
    code: 'twice-needs-batch',
    what: '--twice repeats the runs of a simulated batch, and this command has no such batch.',
    next:
      world === 'simulation' ? 'Add --runs 1.' : 'Use --world simulation, or leave out --twice.',
  });
}

async function seriesWork(job: Job, given: JobContext): Promise<JobWork> {
  const { request, world, options, title } = job;
  const series = await seriesOf(request, world, given);
  let saveShard: ((directory: RunDirectory) => void) | undefined;
  return {
    folder: `${job.name}-portfolio`,
    async run(context) {
      if (title !== undefined)
        context.progress.line(`Testing ${title}: many runs in the ${world} world`);
      const code = request.shard === undefined ? undefined : await codeOf(job, given);
      const tally = await runSeries(series, request, { world }, context);
      if (code !== undefined)
        saveShard = (directory) =>
          writeShard(directory, { code, commit: given.commit, options }, tally.portfolio);
      return await judgeSeries(request, series, tally, context);
    },
    save(directory, many, about) {
      const summary = summarizeJob(job, many, directory, about, given);
      saveShard?.(directory);
      return summary;
    },
  };
}

async function runOnce(job: Job, context: JobContext): Promise<Summary> {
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

async function runUntilFailure(job: Job, context: JobContext): Promise<Summary> {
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
  { progress }: JobHost,
): Summary {
  for (const line of job.detailsOn?.(many) ?? []) progress.detail?.(line);
  for (const line of job.remarksOn?.(many) ?? []) progress.line(line);
  const { name, again, options } = job;
  const seed = required(options.seed, 'the seed of the job');
  const asked = { name: `${name} batch`, seed, again, ...about };
  const summary = summarizeMany(directory, asked, many);
  if (job.world === 'simulation') writePortfolioSummary(directory, many, summary, job, about);
  return summary;
}

/**
 * Names the code that simulates the job, so that shards and workers with other code are refused. For a user's system, the first
 * plan of each workload runs, to show which files and packages its nodes load.
 */
export async function codeOf({ request, testbed }: Job, given: JobHost): Promise<string> {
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
