/** The job's plans of searches and branches, and what they reached. */
import { counted } from '../../base/counted.ts';
import { prngStream } from '../../base/prng.ts';
import { mergeVerdicts } from '../../checker/doors/results.ts';
import {
  type Plan,
  type RunResult,
  usualFaults,
  type Workload,
} from '../../harness/doors/basics.ts';
import { isFailure, type JobDetails } from '../../harness/doors/judging.ts';
import { recordingOf } from '../../harness/doors/running.ts';
import { branchRounds, pointsOf } from '../../harness/doors/simulation.ts';
import {
  type Draw,
  idOf,
  type JobRequest,
  planOf,
  seedOf,
} from '../../systems/zookeeper/scenarios/job-scenario.ts';
import { pairsOf, trunkScenarios } from '../../systems/zookeeper/scenarios/trunks.ts';

/** The job takes the first `count` plans, and more while its budget lasts. */
export interface Slice {
  readonly count: number;
  /** Returns undefined after the last plan. */
  planAt(index: number): Plan | undefined;
}

const NONE: Slice = { count: 0, planAt: () => undefined };

/** The searches choose their own faults, so they run only if the request leaves out none. */
export const hasSearches = ({ nemesis, isFromModel }: JobRequest, { world }: Draw): boolean =>
  world === 'simulation' && !isFromModel && usualFaults.every((kind) => nemesis.includes(kind));

/** Each search runs once. After that, those that were only sampled take turns. */
export function searchSlice(request: JobRequest, draw: Draw): Slice {
  if (!hasSearches(request, draw)) return NONE;
  const all = [...((draw.workloads.get('search') as Workload).searches ?? [])];
  const sampled = all.filter(([, { sample }]) => sample !== undefined);
  const planAt = (index: number): Plan => {
    const [name, { sample }] = all[index] ?? (sampled[index % sampled.length] as (typeof all)[0]);
    return planOf(
      {
        id: idOf('search', index),
        name,
        why: 'Random faults seldom come between two file operations or two frames.',
        workloads: ['search'],
        nodes: [1],
        timeLimitMs: 1,
        isSteady: true,
        skipsTuning: true,
        script: [],
        search: { name, ...(sample !== undefined && { cases: sample }) },
      },
      draw,
    );
  };
  return { count: all.length, planAt };
}

/** Simulates the trunks, which takes a second or two. The first `count` branches have each pair once. */
export function branchSlice(request: JobRequest, draw: Draw): Slice {
  if (!hasSearches(request, draw)) return NONE;
  const points = trunkScenarios(draw.seed).flatMap((scenario) => {
    const trunk = planOf(scenario, draw);
    // A trunk is also a run of the job, which fails if it does not end.
    const recording = recordingOf(trunk, draw.workloads.get(trunk.workload) as Workload);
    return recording === undefined ? [] : [...pointsOf(trunk, recording, pairsOf)];
  });
  const rounds = branchRounds(points, prngStream(draw.seed, 'branches'));
  const plans = rounds.flat();
  const planAt = (index: number): Plan | undefined =>
    plans[index] && { ...plans[index], seed: seedOf(draw, idOf('branch', index)) };
  return { count: rounds[0]?.length ?? 0, planAt };
}

export function plansIn({ count, planAt }: Slice): Plan[] {
  return Array.from({ length: count }, (_, index) => planAt(index) as Plan);
}

/** Returns undefined if the job has neither searches nor branches. `branches` are those that it had to run. */
export function judgeSearches(
  results: readonly RunResult[],
  branches = NONE,
): JobDetails['searches'] {
  const searched = results.filter(({ workload }) => workload === 'search');
  const branched = results.filter(({ faults }) =>
    faults.some(({ branch }) => branch !== undefined),
  );
  if (searched.length + branched.length === 0) return undefined;
  const pairs = plansIn(branches).flatMap(({ faults }) => faults.at(-1)?.branch ?? []);
  const met = branched
    .flatMap(({ faults }) => faults)
    .filter(({ verified }) => verified !== undefined);
  const unreached = pairs.filter((pair) => !met.some(({ branch }) => branch === pair)).sort();
  const cases = searched.reduce((sum, { measures }) => sum + (measures?.cases ?? 0), 0);
  const places =
    pairs.length === 0
      ? 'one event each'
      : `${pairs.length - unreached.length} of ${counted(pairs.length, 'pair')} of event and role`;
  const failed = [...searched, ...branched].filter(isFailure);
  return {
    id: 'searches',
    title: 'Searches',
    verdict: mergeVerdicts([...failed.map(({ verdict }) => verdict), 'pass']),
    sentence:
      `${counted(cases, 'case')} in ${counted(searched.length, 'search', 'searches')} of the storage and the client` +
      `${branched.length === 0 ? '' : `; ${counted(branched.length, 'branch', 'branches')} put a fault at ${places}`}.`,
    unreached,
  };
}
