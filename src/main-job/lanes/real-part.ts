/** The part of the main job that runs on real servers: in containers where an engine works, else as processes. */

import { messageOf } from '../../base/thrown.ts';
import { isFailure } from '../../harness/judge/failure-groups.ts';
import type { ModelRun } from '../../harness/judge/job-result.ts';
import { allEnded } from '../../harness/support/all-ended.ts';
import { judgeTolerance } from '../../harness/tolerance/judge-tolerance.ts';
import type { Observation } from '../../harness/tolerance/observation.ts';
import { Meter } from '../../jobs/engine/meter.ts';
import { describeWorld, type FinishedRun } from '../../jobs/engine/run-context.ts';
import type { RealWorldName } from '../../jobs/engine/testbed.ts';
import { planRun } from '../../jobs/plans/plan-run.ts';
import { carryOut } from '../../jobs/runs/carry-out.ts';
import { RunGroup } from '../../jobs/runs/run-group.ts';
import type { Job } from '../../jobs/tasks/job.ts';
import {
  compareWithModel,
  idOf,
  type JobRequest,
  type ScenarioPlan,
  seedOf,
} from '../../systems/zookeeper/scenarios/job-scenario.ts';
import { wordOf } from '../../systems/zookeeper/scenarios/quorum-patterns.ts';
import { jobEnsembles } from '../list/job-list.ts';
import { type Ensemble, observe } from '../tolerance/ensembles.ts';
import type { Lane } from './lane.ts';

export interface RealPart {
  readonly world: RealWorldName;
  readonly runs: FinishedRun[];
  readonly fileRuns: FinishedRun[];
  /** Runs that give no evidence: those of containers that failed, and undecided ones that were repeated. */
  readonly setAside: FinishedRun[];
  readonly modelRuns: ModelRun[];
  readonly observations: Observation[];
  /** The reasons why patterns were not observed. */
  readonly errors: string[];
  readonly notes: string[];
  /** What the job owes and this host cannot do. */
  readonly gaps: string[];
  whyNoContainers?: string;
}

export interface RealWork {
  readonly request: JobRequest;
  readonly listed: readonly ScenarioPlan[];
  /** The runs in lockstep. */
  readonly driven: readonly ScenarioPlan[];
  /** The job of a test file. Each of its workloads runs once. */
  readonly testFile?: Job | undefined;
  readonly lane: Lane;
  /** The times of work that runs beside other work of the lane are listed under this name. */
  readonly track?: string;
  /** Present for runs that overlap with others. */
  readonly group?: RunGroup;
  /** Pauses the simulation while `act` runs. */
  alone<T>(act: () => Promise<T>): Promise<T>;
}

/** A world that the user names is used, or the job fails. */
export async function runRealPart(work: RealWork, asked?: RealWorldName): Promise<RealPart> {
  if (asked !== undefined) return await runIn(emptyPart(asked), work);
  const { lane } = work;
  const { testbed, progress, signal } = lane.context;
  progress.update('looking for a Docker engine');
  const say = (text: string, isWarning = false): void => {
    if (isWarning) {
      progress.line(text);
      return;
    }
    progress.update(text);
    progress.detail?.(text);
  };
  const why = await lane.timed('Docker engine', () => testbed.whyNoContainers(say));
  const fallback = emptyPart('process');
  if (why === undefined) {
    progress.line('Real servers run in containers.');
    const part = emptyPart('container');
    await runIn(part, work).catch((error) => part.errors.push(messageOf(error)));
    const failure = worldFailure(part);
    if (failure === undefined || signal.aborted) return part;
    note(fallback, lane, `Real servers run as processes, because containers failed: ${failure}`);
    lane.leftOut.length = 0;
    fallback.setAside.push(...part.setAside, ...part.runs);
  } else {
    note(fallback, lane, `Real servers run as processes instead of containers: ${why}`);
    fallback.whyNoContainers = why;
  }
  return await runIn(fallback, work);
}

function emptyPart(world: RealWorldName): RealPart {
  return {
    world,
    runs: [],
    fileRuns: [],
    setAside: [],
    modelRuns: [],
    observations: [],
    errors: [],
    notes: [],
    gaps: [],
  };
}

function note(part: RealPart, lane: Lane, text: string): void {
  part.notes.push(text);
  lane.context.progress.line(text);
}

/**
 * Returns why the world itself may have failed. A server that cannot start because of a bug fails in the next world too.
 * Any other violation is never put down to the world.
 */
function worldFailure(part: RealPart): string | undefined {
  const hasBegun = ({ recording }: FinishedRun): boolean => recording.workloadNs[1] > 0;
  const tolerance = judgeTolerance([part], wordOf(), part.errors, false);
  const verdicts = [tolerance, ...part.runs.filter(hasBegun).map(({ result }) => result)];
  if (verdicts.some(({ verdict }) => verdict === 'violation')) return undefined;
  const failed =
    part.runs.find((run) => !hasBegun(run))?.result ??
    verdicts.find(({ verdict }) => verdict === 'harness-error');
  return failed?.sentence;
}

function hasEngineFailed(part: RealPart): boolean {
  return part.world === 'container' && worldFailure(part) !== undefined;
}

/** The start, the end and the judging of a run take about this long. */
const RUN_MS = 15_000;
/** A whole run of the test file takes about this long. */
const FILE_RUN_MS = 25_000;
/** One pattern takes about this long. */
const PATTERN_MS = 10_000;

// The steady run ends with its work, long before its time limit.
const expectedMs = ({ plan }: ScenarioPlan): number =>
  RUN_MS + (plan.cluster.isSteady === 1 ? 0 : plan.knobs.timeLimitMs);

async function runIn(part: RealPart, work: RealWork): Promise<RealPart> {
  const { lane, listed, driven, request } = work;
  const ensembles = jobEnsembles(request, part.world);
  // A model prescribes a few requests. The other runs have busy clients, which would get less done beside other servers.
  const overlapping = listed.filter(({ scenario }) => scenario.model !== undefined);
  const single = listed.filter((run) => !overlapping.includes(run));
  const longestMs = Math.max(
    RUN_MS + PATTERN_MS * (ensembles[0]?.patterns.length ?? 0),
    RUN_MS * driven.length,
    ...overlapping.map(expectedMs),
  );
  const overlappingMs = RUN_MS + longestMs;
  const fileMs = FILE_RUN_MS * (work.testFile?.request.workloads.length ?? 0);
  const totalMs = single.reduce((sum, run) => sum + expectedMs(run), overlappingMs + fileMs);
  const meter = new Meter(lane.context, totalMs);
  for (const run of single) {
    await runOne(run, part, work, meter.timedStep(expectedMs(run)));
    if (hasEngineFailed(part)) return part;
  }
  await runOverlapping(ensembles, overlapping, part, work, meter.timedStep(overlappingMs));
  if (work.testFile !== undefined && !hasEngineFailed(part))
    await runFileJob(work.testFile, part, work, meter.timedStep(fileMs));
  return part;
}

/**
 * These runs mostly wait, so they overlap. Only the start of servers keeps the cores busy, so each run begins when the one before
 * it has started. The patterns are first, because a refusal has to last twice as long as the start of its ensemble.
 */
async function runOverlapping(
  ensembles: readonly Ensemble[],
  listed: readonly ScenarioPlan[],
  part: RealPart,
  work: RealWork,
  context: Lane['context'],
): Promise<void> {
  const group = new RunGroup();
  const beside = { ...work, track: 'beside tolerance' };
  const grouped = [
    () => runPatterns(ensembles, part, { ...work, group }, context),
    ...listed.map((run) => () => runOne(run, part, { ...beside, group }, context)),
  ];
  // A run in lockstep has almost no checkers, and its servers wait for a late harness. So it needs no group.
  const runDriven = async (): Promise<void> => {
    for (const run of work.driven)
      if (!hasEngineFailed(part)) await runOne(run, part, beside, context);
  };
  const begun: Promise<void>[] = [];
  try {
    for (const begin of [...grouped, runDriven]) {
      if (hasEngineFailed(part)) break;
      const ended = begin();
      begun.push(ended);
      await Promise.race([ended, group.nextStart()]);
    }
  } finally {
    await allEnded(begun);
  }
}

/** These runs have the world of their own job, so they say nothing about that of the part. */
async function runFileJob(
  { request, world, testbed }: Job,
  part: RealPart,
  work: RealWork,
  given: Lane['context'],
): Promise<void> {
  const context = { ...given, testbed };
  const own = { ...part, world: world as RealWorldName };
  for (const [index, workload] of request.workloads.entries()) {
    const seed = seedOf(request, idOf('file', index));
    const attempts: FinishedRun[] = [];
    const run = await attempt(`test file, ${workload}`, own, work, async () => {
      const plan = await planRun({ ...request, seed, maxRuns: 1 }, workload, world, context);
      const finished = await carryOut(plan, world, context);
      attempts.push(finished);
      return [finished, finished.result];
    });
    if (run === undefined) continue;
    part.fileRuns.push(run);
    part.setAside.push(...attempts.slice(0, -1));
    context.onResult?.(run.result);
  }
}

async function runOne(
  { scenario, plan }: ScenarioPlan,
  part: RealPart,
  work: RealWork,
  context: Lane['context'],
): Promise<void> {
  if (scenario.note !== undefined) part.gaps.push(scenario.note);
  const attempts: FinishedRun[] = [];
  const run = await attempt(scenario.name, part, work, async () => {
    const finished = await carryOut(plan, part.world, context, work.group);
    attempts.push(finished);
    return [finished, finished.result];
  });
  if (run === undefined) return;
  part.runs.push(run);
  part.setAside.push(...attempts.slice(0, -1));
  part.modelRuns.push(...compareWithModel(scenario, run));
  if (!hasEngineFailed(part)) context.onResult?.(run.result);
}

async function runPatterns(
  ensembles: readonly Ensemble[],
  part: RealPart,
  work: RealWork,
  context: Lane['context'],
): Promise<void> {
  const [{ request }, { world }] = [work, part];
  if (ensembles.length === 0) return;
  const attempts: FinishedRun[][] = [];
  const seen = await attempt('tolerance', part, work, async () => {
    const errors: string[] = [];
    const failed: FinishedRun[] = [];
    attempts.push(failed);
    const options = { world, workers: ensembles.length, group: work.group };
    const observations = await observe(ensembles, request, options, context, (run) =>
      failed.push(run),
    ).catch((error) => {
      errors.push(messageOf(error));
      return [];
    });
    const judged = judgeTolerance(
      [{ world, observations }],
      wordOf(),
      errors,
      context.signal.aborted,
    );
    return [{ observations, errors, failed }, judged];
  });
  part.observations.push(...(seen?.observations ?? []));
  part.errors.push(...(seen?.errors ?? []));
  part.runs.push(...(seen?.failed ?? []));
  part.setAside.push(...attempts.slice(0, -1).flat());
  if (hasEngineFailed(part)) return;
  for (const { result } of seen?.failed ?? []) context.onResult?.(result);
}

type Judged<T> = readonly [T, Pick<FinishedRun['result'], 'verdict' | 'sentence'>];

/**
 * Returns undefined if the budget has ended. Work whose verdict is unknown, as on a machine that stood still, is done once
 * more, while the simulation pauses. No other verdict is ever tried again.
 */
async function attempt<T>(
  name: string,
  part: RealPart,
  { lane, alone, track }: RealWork,
  act: () => Promise<Judged<T>>,
): Promise<T | undefined> {
  if (lane.isOver) {
    lane.leftOut.push(name);
    return undefined;
  }
  const { progress } = lane.context;
  const title = `${name} in ${describeWorld(part.world)}`;
  let [value, judged] = await lane.timed(name, act, track);
  if (judged.verdict === 'unknown' && !lane.isOver) {
    part.notes.push(`Repeated ${title}. The first verdict was unknown. ${judged.sentence}`);
    progress.line(`A real run was undecided, and is repeated: ${name}. ${judged.sentence}`);
    [value, judged] = await alone(() => lane.timed(name, act, track));
  }
  // The triage prints a failure, with its command.
  if (!isFailure(judged))
    progress.detail?.(`${judged.verdict === 'pass' ? '✓' : '○'} ${title}: ${judged.sentence}`);
  return value;
}
