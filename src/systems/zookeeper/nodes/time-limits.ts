/**
 * How long a correct server may need with the settings of a simulated plan, and the time limits that follow from that. New plans
 * get these limits. The checkers use the same times for a stored or edited plan whose limits are shorter.
 */
import type { Plan } from '../../../harness/plan/plan.ts';
import { ensembleOf, progressBoundMs } from './cluster.ts';

/** What one exchange between servers consists of. */
interface Work {
  readonly flushes: number;
  readonly links: number;
  /** Its data in a plan without large requests. */
  readonly bytes: number;
}

/** A new log file and its first group take three flushes, and one more may be under way. */
export const FLUSHES_OF_WRITE = 4;
/** A write passes four links: to the leader, to a follower, and back. */
const WRITE: Work = { flushes: FLUSHES_OF_WRITE, links: 4, bytes: 1000 };
/** The leader and then its followers save two epochs, each with up to four flushes. */
const START: Work = { flushes: 16, links: 8, bytes: 10_000 };

/** The settings of `tuning.ts` that cost a flush for each so many bytes. They grow with the data: see `dataScale`. */
const BYTES_PER_FLUSH = [
  'groupBytes',
  'snapshotFlushBytes',
  'waitingBytes',
  'logSizeLimitBytes',
] as const;
/** The settings that cost a turn of the server for each so many bytes. Packets are not cut, so large ones cost no more. */
const BYTES_PER_TURN = [
  'peerCreditBytes',
  'snapshotChunkBytes',
  'readBytes',
  'copyBytes',
  'clientCreditBytes',
] as const;

/** By this factor, the data of a plan is larger than that of a plan without large requests. */
export function dataScale({ clients, workloadParams }: Plan): number {
  const isLarge = clients.some(({ ops }) =>
    ops.some(({ f }) => f === workloadParams.largeRequests),
  );
  return isLarge ? 256 : 1;
}

function slowestMs(plan: Plan, { flushes, links, bytes }: Work): number {
  const { diskLatencyMs, networkLatencyMs, busyMs = 0 } = plan.knobs.simulation;
  const smallest = (names: readonly string[]): number =>
    Math.min(...names.map((name) => plan.cluster[name] ?? Infinity));
  const allFlushes = flushes + (bytes * dataScale(plan)) / smallest(BYTES_PER_FLUSH);
  const turns = links + bytes / smallest(BYTES_PER_TURN);
  return allFlushes * diskLatencyMs[1] + links * networkLatencyMs[1] + turns * busyMs;
}

/** A write, from its request to its response. */
export function slowestWriteMs(plan: Plan): number {
  return slowestMs(plan, WRITE);
}

/**
 * The start of a leader, until a quorum has its history. A narrow window lets few bytes pass in each round trip. The history has
 * passed such a window once during the workload, so sending it again takes at most as long as the workload.
 */
function slowestStartMs(plan: Plan): number {
  const { simulation, timeLimitMs } = plan.knobs;
  return slowestMs(plan, START) + (simulation.windowBytes === undefined ? 0 : timeLimitMs);
}

/** The smallest `initLimit` within which a new leader always gets its quorum. */
export function neededInitLimit(plan: Plan): number {
  return Math.ceil(slowestStartMs(plan) / ensembleOf(plan.cluster).tickTimeMs);
}

/** Raises each time limit of the plan that a correct server could exceed without any fault. */
export function withTimeLimits(plan: Plan): Plan {
  const { knobs, final } = plan;
  const drawn = ensembleOf(plan.cluster);
  const ticks = (timeMs: number): number => Math.ceil(timeMs / drawn.tickTimeMs);
  const writeMs = slowestWriteMs(plan);
  const cluster = {
    ...drawn,
    initLimit: Math.max(drawn.initLimit, neededInitLimit(plan)),
    syncLimit: Math.max(drawn.syncLimit, ticks(writeMs)),
  };
  return {
    ...plan,
    cluster,
    knobs: {
      ...knobs,
      // A request takes the place of a ping, so it may have only a third of the session timeout for its response.
      sessionTimeoutMs: Math.max(knobs.sessionTimeoutMs, ticks(3 * writeMs) * drawn.tickTimeMs),
      operationTimeoutMs: Math.max(knobs.operationTimeoutMs, Math.ceil(writeMs)),
    },
    final: { ...final, timeoutMs: Math.max(final.timeoutMs, 2 * progressBoundMs(cluster)) },
  };
}
