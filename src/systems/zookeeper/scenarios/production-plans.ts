/**
 * The main job's plans for the runtime that ships: its files, sockets and timers. Their real servers are set up as in production.
 * `obstacle` says why this host cannot mount the disks that lose power and fail.
 */

import { type Prng, prngStream } from '../../../base/prng.ts';
import { generatePlan, type Plan, type Workload } from '../../../harness/index.ts';
import type { ClusterSpec, PlanFault, PlanOperation } from '../../../harness/plan/plan.ts';
import { whyNoMount } from '../../../harness/world/fuse/mount.ts';
import { PLAIN_SERVER, RETAINED_SNAPSHOTS } from '../nodes/production-setup.ts';
import { type Draw, type JobRequest, type ListedRun, seedOf } from './listed-run.ts';
import { LARGE_NODES, SMALL_NODE, type Writes } from './production-writes.ts';

type Op = Omit<PlanOperation, 'id'>;
type Strike = Pick<PlanFault, 'kind'> & Partial<PlanFault>;

/** The operations of a client, and then a fault that begins with the operation `end`. */
interface Stage {
  readonly ops: readonly Op[];
  readonly strike: Strike;
  readonly end: Op;
}

const POWER_LOSS: Strike = { kind: 'power-loss' };
const SIGTERM: Strike = { kind: 'kill', params: { graceMs: 10_000 } };
const READ_ALL: Op = { f: 'read-all' };
const SNAPSHOT: Op = { f: 'snapshot', limitMs: 20_000 };
/** After such a pause a server has time to spare, and flushes a small write in its own thread. */
const PAUSE_MS = 25;
const RESTART_LIMIT_MS = 20_000;

const times = (length: number, op: Op): Op[] => Array.from({ length }, () => op);

function write(bytes: number, key = SMALL_NODE): Op {
  return { f: 'write', key, value: { bytes }, after: PAUSE_MS };
}

function pipeline(requests: number, bytes: number): Op {
  return { f: 'pipeline', key: SMALL_NODE, value: { bytes, requests } };
}

function restart(value?: Writes): Op {
  return { f: 'restart', limitMs: RESTART_LIMIT_MS, ...(value && { key: SMALL_NODE, value }) };
}

function fill(prng: Prng, least: number, most: number): Op[] {
  return LARGE_NODES.map((key) => write(prng.int(least, most), key));
}

/**
 * A later flush would hide a wrong one, and so would other servers. So one server loses power directly after each way of flushing.
 * The first flush of each life is that of the new session.
 */
function lives(prng: Prng): Stage[] {
  const small = (count: number): Op[] => times(count, write(prng.int(20, 2000)));
  const medium = prng.int(33_000, 64_000);
  const failing = (kind: string, params = {}): Strike => ({ kind, params, heal: { after: 250 } });
  const error = failing('disk-error', { operation: 'write' });
  const life = (ops: readonly Op[], strike = POWER_LOSS, during?: Writes): Stage => ({
    ops,
    strike,
    end: restart(during),
  });
  // Each later start has a snapshot to purge, however slow the server's own snapshots are. The tree is still small.
  const snapshots = times(RETAINED_SNAPSHOTS + 1, SNAPSHOT).flatMap((op) => [
    { ...write(20), after: 0 },
    op,
  ]);
  return [
    // The log grows to several megabytes, and the last write needs more preallocated space.
    life([...snapshots, ...fill(prng, 530_000, 800_000)]),
    // The last write is padded with zeros.
    life([READ_ALL, ...small(1)]),
    // The last write is flushed in the server's own thread.
    life(small(3)),
    // Each way of flushing fails. No snapshot is due yet, which could meet the failure before the log does.
    life(small(1), error, { bytes: 100 }),
    life(small(1), error, { bytes: medium }),
    life(small(1), failing('disk-full'), { bytes: 600_000 }),
    // The last write is flushed in another thread. This loss of power also takes what the failures left only in the page cache.
    life([...small(1), write(medium)]),
    // Writes reach the end of the padding, and snapshots begin. The power fails in the middle of a burst.
    life(
      [pipeline(12, 300_000), ...times(12, { ...write(25_000), after: 0 }), pipeline(500, 50)],
      { ...POWER_LOSS, at: prng.int(20, 100) },
      { bytes: 9000, requests: 40 },
    ),
    // The server starts from a large snapshot, and cuts its log when it stops.
    life([READ_ALL, ...times(3, pipeline(300, 100))], SIGTERM),
    // All timers are late.
    { ops: [], strike: { kind: 'pause', heal: { after: 500 } }, end: READ_ALL },
  ];
}

/** Operations for the time after the heal. */
const REST = 400;

/** One server, many restarts. */
export function restartsRun(draw: Draw, request: JobRequest, obstacle = whyNoMount()): ListedRun {
  const { plan, prng } = emptyPlan(draw, 1, 4000, { tickTimeMs: 200, snapCount: 300 });
  const { ops, faults } = staged(lives(prng), request, obstacle);
  const clients = [{ id: 0, ops: numbered(0, [...ops, ...times(REST, write(100))]) }];
  const isMissed = obstacle !== undefined && request.nemesis.includes(POWER_LOSS.kind);
  return {
    plan: { ...plan, clients, faults },
    name: 'restarts of one server',
    ...(isMissed && {
      note: `Real servers lost no power, and their disks did not fail: ${obstacle}.`,
    }),
  };
}

/** One client reads large answers slowly and two write. A server stops and catches up from a log, then all lose power. */
export function ensembleRun(draw: Draw, request: JobRequest, obstacle = whyNoMount()): ListedRun {
  // Half of the usual tick shortens the run, and the timeouts stay the same.
  const ticks = { tickTimeMs: 250, initLimit: 20, syncLimit: 10 };
  // A server that was away misses more than its leader has in memory, and less than is worth a snapshot.
  const sync = { snapCount: 40, commitLogCount: 10, snapshotSizeFactor: 1000 };
  const { plan, prng } = emptyPlan(draw, 3, 3500, { ...ticks, ...sync, isAudited: 1 });
  const stop: Strike = { ...SIGTERM, target: { nodes: [PLAIN_SERVER] }, heal: { after: 500 } };
  const loss: Strike = { ...POWER_LOSS, at: prng.int(100, 400), servingWithinMs: 30_000 };
  const stages: Stage[] = [
    { ops: [], strike: stop, end: pipeline(20, 100) },
    { ops: [...fill(prng, 200_000, 400_000), pipeline(60, 3000)], strike: loss, end: READ_ALL },
  ];
  const { ops, faults } = staged(stages, request, obstacle);
  const lists = [
    [...ops, ...times(REST, write(3000, LARGE_NODES[0]))],
    times(REST, { f: 'slow-reading', after: 200 }),
    times(3 * REST, write(100)),
  ];
  // The large writes go to a server that does not stop.
  const clients = lists.map((list, id) => ({
    id,
    ops: numbered(id, list),
    ...(id === 0 && { node: 3 }),
  }));
  return { plan: { ...plan, clients, faults }, name: 'an ensemble as in production' };
}

function emptyPlan(
  draw: Draw,
  nodes: number,
  timeLimitMs: number,
  settings: Partial<ClusterSpec>,
): { readonly plan: Plan; readonly prng: Prng } {
  const seed = seedOf(draw.seed, 'production', nodes);
  const prng = prngStream(seed, 'production');
  const plan = generatePlan({
    ...{ ...draw, seed, nodes, timeLimitMs, concurrency: 1, nemesis: [] },
    workload: draw.workloads.get('production') as Workload,
    settings: { ...settings, productionSeed: prng.int(1, 2 ** 31 - 1) },
  });
  return { plan, prng };
}

/** Disks fail if the request lets them lose power. */
function isPossible(kind: string, { nemesis }: JobRequest, obstacle?: string): boolean {
  if (kind === 'kill' || kind === 'pause') return nemesis.includes(kind);
  return obstacle === undefined && nemesis.includes(POWER_LOSS.kind);
}

function numbered(client: number, ops: readonly Op[]): PlanOperation[] {
  return ops.map((op, index) => ({ ...op, id: `c${client}-${index}` }));
}

/** The operations of client 0. A stage whose fault is not possible lacks its end too. */
function staged(
  stages: readonly Stage[],
  request: JobRequest,
  obstacle: string | undefined,
): { readonly ops: Op[]; readonly faults: PlanFault[] } {
  const ops: Op[] = [];
  const faults: PlanFault[] = [];
  for (const { ops: own, strike, end } of stages) {
    ops.push(...own);
    // A kill still loses all that the server has not handed to the operating system.
    const kind = obstacle !== undefined && strike.kind === POWER_LOSS.kind ? 'kill' : strike.kind;
    if (!isPossible(kind, request, obstacle)) continue;
    const [id, during] = [`f${faults.length + 1}`, `c0-${ops.length}`];
    faults.push({
      id,
      during,
      target: { pick: 'all' },
      params: {},
      heal: { after: 0 },
      ...strike,
      kind,
    });
    ops.push(end);
  }
  return { ops, faults };
}
