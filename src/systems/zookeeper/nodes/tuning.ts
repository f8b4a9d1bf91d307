/**
 * Draws how the servers and clients of a simulated plan are set up, so that the default job runs the code that production runs:
 * turns, clean stops, the settings of the storage, and small thresholds. The plan's `cluster` has each value under its name in
 * `ServerConfig`, `Thresholds` or `ClientOptions`.
 */
import { type Prng, prngStream } from '../../../base/prng.ts';
import { injects } from '../../../harness/nemesis/faults.ts';
import type { Plan, PlanFault } from '../../../harness/plan/plan.ts';
import type { Thresholds } from '../../../server/core/context/thresholds.ts';
import { dataScale, withTimeLimits } from './time-limits.ts';

type Choices<Name extends string = string> = Readonly<Record<Name, readonly number[]>>;

/** A server that needs longer for a clean stop hangs. */
const GRACE_MS = 10_000;

export function tune(plan: Plan): Plan {
  const { seed, knobs } = plan;
  const stream = (label: string): Prng => prngStream(seed, `tuning/${label}`);
  /** Each name has a stream of its own, so that a new name changes no other value. */
  const draw = (choices: Choices, perMille: number): Record<string, number> =>
    Object.fromEntries(
      Object.entries(choices).flatMap(([name, values]) => {
        const prng = stream(name);
        return values.length > 0 && prng.chance(perMille) ? [[name, prng.pick(values)]] : [];
      }),
    );
  const room = roomOf(plan);
  const busyMs = stream('turns').pick([0.2, 2, 5, 10]);
  return withTimeLimits({
    ...plan,
    cluster: {
      ...draw({ preallocationSizeBytes: [1024, 8192] }, 700),
      ...draw(storageChoices(room), 300),
      ...draw(thresholdChoices(room), stream('thresholds').pick([0, 200, 500, 800])),
      // Rare, because it can end the check of conformance early: see modelled-events.ts.
      ...draw({ diffBytes: [0, 500] }, 60),
      // Without such a fault, lost data is a bug of the server, and healing would hide it.
      ...(plan.faults.some(isDamage) ? { healsLostData: 1 } : {}),
      ...plan.cluster,
    },
    knobs: { ...knobs, simulation: { ...knobs.simulation, busyMs } },
    faults: plan.faults.map((fault) => withCleanStop(fault, stream(`stop/${fault.id}`))),
  });
}

export const isDamage = ({ kind }: Pick<PlanFault, 'kind'>): boolean => injects(kind, 'damage');

function withCleanStop(fault: PlanFault, prng: Prng): PlanFault {
  const isClean = injects(fault.kind, 'kill') && prng.chance(300);
  return isClean ? { ...fault, params: { ...fault.params, graceMs: GRACE_MS } } : fault;
}

/** Some small values cost events or flushes for each few bytes. They are left out where `withTimeLimits` would need very long limits. */
interface Room {
  readonly hasFastDisks: boolean;
  /** The factor for sizes by which data is cut into steps. */
  readonly scale: number;
}

function roomOf(plan: Plan): Room {
  const isSlowed = plan.faults.some(({ kind }) => injects(kind, 'slow-disk'));
  return {
    hasFastDisks: !isSlowed && plan.knobs.simulation.diskLatencyMs[1] <= 8,
    scale: dataScale(plan),
  };
}

function storageChoices({ hasFastDisks, scale }: Room): Choices {
  return {
    purgeIntervalMs: [700, 3000],
    retainedSnapshots: [1, 5],
    // To compress megabytes takes longer than the rest of a run.
    isSnapshotCompressed: scale === 1 ? [1] : [],
    hasLogDirectory: [1],
    logSizeLimitBytes: hasFastDisks ? [2000, 8000] : [],
    snapSizeLimitBytes: [8000 * scale],
    snapshotSizeFactor: [-1, 10, 1000],
    slowFlushMs: [50],
  };
}

function thresholdChoices({
  hasFastDisks,
  scale,
}: Room): Choices<
  Exclude<keyof Thresholds, 'diffBytes'> | 'highWaterBytes' | 'watchBatchCharacters'
> {
  return {
    groupBytes: hasFastDisks ? [200 * scale, 1000 * scale] : [],
    earlyGroupChanges: [1, 3],
    backlogBytes: hasFastDisks ? [0, 300] : [],
    readBytes: [1000 * scale],
    copyBytes: [100 * scale],
    snapshotChunkBytes: [200, 1000],
    snapshotFlushBytes: hasFastDisks ? [1000 * scale] : [],
    windowBlockBytes: [300, 2000],
    historyBytes: [1000],
    searchBytes: [4000],
    heldBytes: [300],
    releaseBatch: [1, 3],
    peerCreditBytes: [200, 1000],
    gatheredBytes: [1, 150],
    sharedProposalBytes: [0, 100],
    electionCreditBytes: [1],
    clientCreditBytes: [50, 500],
    waitingBytes: hasFastDisks ? [100 * scale, 500 * scale] : [],
    waitingLists: [1, 2],
    appliedChanges: [0, 5],
    closeListBytes: [0, 100],
    containerBatch: [1],
    expiryBatch: [1],
    longListChildren: [1, 3],
    firstRows: [1, 8],
    indexProbes: [1, 2],
    valueChunkBytes: [64, 512],
    highWaterBytes: [1, 300],
    watchBatchCharacters: scale === 1 ? [1, 30] : [],
  };
}
