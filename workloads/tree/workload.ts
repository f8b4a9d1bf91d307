/**
 * Everything that a client can ask, on a small tree that all clients share: nodes that come and go, ephemerals,
 * sequences, multis, watches, syncs, sessions that end, and many requests under way at once. The answers are judged by
 * the contract of ZooKeeper, which replays them (`src/systems/zookeeper/contract`).
 *
 *   /t/a … /t/e       created, written and deleted by all; each may have an ephemeral child `eph`
 *   /t/q              a queue of sequential nodes
 *   /t/m/1, /t/m/2    written together by multis
 *   /t/kept           written by all, never deleted
 *   /t/closed         a node that no client may read or write
 *   /t/blob           values up to the largest that a server accepts
 *   /own              parts in which a client watches its own changes (`own-watches.ts`)
 *   /apart            parts in which a client is alone (`alone.ts`)
 *   /apart/p          containers and nodes with a TTL, which servers delete
 *   /t/x…x1 …         never created; watched by names that together are larger than a request may be
 */

import { ZkError } from '../../src/client/core/program.ts';
import { part, zk } from '../../src/client/core/zk.ts';
import {
  type OperationContext,
  type OperationResult,
  onEveryNode,
  type Workload,
  type WorkloadParams,
} from '../../src/harness/interfaces/workload.ts';
import { mustSucceed } from '../../src/harness/interfaces/workload-goals.ts';
import type { PlanClient, PlanOperation } from '../../src/harness/plan/plan.ts';
import type { Program } from '../../src/program/program.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import { Permission } from '../../src/wire/client/acl.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import { ensureNode, finalReads, operationsOf } from '../shared/operations.ts';
import { APART, alone, aloneWithQuota, hasQuotas } from './alone.ts';
import { treeCheckers } from './checks.ts';
import { OWN, ownWatches } from './own-watches.ts';

type Prng = OperationContext['prng'];
type ZkRequest = Parameters<typeof zk.pipeline>[0][number];

interface Draw {
  readonly prng: Prng;
  /** Unique; used as data. */
  readonly id: string;
  /** One of the nodes that come and go. */
  readonly path: string;
  /** How long a client waits for a watch. */
  readonly awaitMs: number;
  readonly hasLargeValues: boolean;
}
type Options = Pick<Draw, 'awaitMs' | 'hasLargeValues'>;

/** Clients that do more than to watch wait no longer than this. */
const MAX_AWAIT_MS = 400;
/** While a client waits for a watch. A server that has lost its leader serves for a second or so. */
const SYNCS = 7;
const GAP_MS = 60;
const MAX_OPERATIONS = 2000;
/** A client ends its session after so many operations. */
const OPERATIONS_PER_SESSION = 40;
const BLOB = '/t/blob';
const CLOSED = '/t/closed';
const KEPT = '/t/kept';
const PASSING = `${APART}/p`;
const TTL_MS = 1500;
/** So many of 1000 runs have large values, which take more than half of the time of such a run. */
const LARGE_PER_MILLE = 333;
/** In the other runs, the operations that draw large values have this value in the plan. */
const SMALL = 'small';
/** A server accepts requests of 1,048,575 bytes; the other fields of this setData take 20 and the path. */
const LARGEST_BLOB_BYTES = 1_048_575 - 20 - BLOB.length;
/** A client that loses its connection has to set these watches again in several requests. */
const LONG_PATHS = ['1', '2', '3'].map((name) => `/t/${'x'.repeat(400_000)}${name}`);

const steps = {
  set: ({ path, id, prng }) => zk.setData(path, id, prng.chance(300) ? prng.int(0, 5) : -1),
  get: ({ path }) => zk.getData(path),
  exists: ({ path }) => zk.exists(`${path}/eph`),
  children: ({ prng }) => zk.getChildren(prng.chance(500) ? '/t' : '/t/q'),
  create: ({ path, id }) => zk.create(path, id),
  delete: ({ path, prng }) => zk.delete(path, prng.chance(300) ? prng.int(0, 3) : -1),
  ephemeral: ({ path, id }) => zk.create(`${path}/eph`, id, { mode: 'ephemeral' }),
  queue: ({ id, prng }) =>
    zk.create('/t/q/n-', id, {
      mode: prng.chance(500) ? 'ephemeralSequential' : 'persistentSequential',
    }),
  *dequeue() {
    const { children } = yield* zk.getChildren('/t/q');
    const first = [...children].sort()[0];
    if (first !== undefined) yield* zk.delete(`/t/q/${first}`);
  },
  multi: ({ id }) =>
    zk.multi([
      part.setData('/t/m/1', id),
      part.create('/t/m/both', id),
      part.delete('/t/m/both'),
      part.setData('/t/m/2', id),
    ]),
  'multi-fail': ({ id, path }) => zk.multi([part.setData('/t/m/1', id), part.check(path, 1000)]),
  *both() {
    yield* zk.getData('/t/m/1');
    yield* zk.getData('/t/m/2');
  },
  *sync() {
    yield* zk.sync('/t');
    yield* zk.getData('/t/m/1');
  },
  *'watch-data'({ path, awaitMs }) {
    yield* zk.awaitWatch((yield* zk.getData(path, true)).watch, awaitMs);
  },
  *'watch-exists'({ path, awaitMs }) {
    yield* zk.awaitWatch((yield* zk.exists(`${path}/eph`, true)).watch, awaitMs);
  },
  *'watch-children'({ path, prng, awaitMs }) {
    const parent = prng.chance(500) ? path : '/t/q';
    yield* zk.awaitWatch((yield* zk.getChildren(parent, true)).watch, awaitMs);
  },
  /** Two kinds of watch on one node. */
  *'watch-twice'({ path, awaitMs }) {
    const data = yield* zk.getData(path, true);
    const children = yield* zk.getChildren(path, true);
    yield* zk.awaitWatch(data.watch, awaitMs);
    yield* zk.awaitWatch(children.watch, awaitMs);
  },
  /** The client changes the node that it watches. */
  *'watch-own'({ path, id, awaitMs }) {
    const { watch, stat } = yield* zk.exists(path, true);
    if (stat === null) yield* zk.create(path, id);
    else yield* zk.setData(path, id);
    yield* zk.awaitWatch(watch, awaitMs);
  },
  burst: (draw) => together(Array.from({ length: draw.prng.int(2, 8) }, () => drawRequest(draw))),
  blob: (draw) => zk.setData(BLOB, draw.id.padEnd(drawBlobBytes(draw), '.')),
  /** A server deletes the container when its last child is gone, or much later if it never has one. */
  *container({ id, prng }) {
    const path = `${PASSING}/c-${id}`;
    yield* zk.create(path, id, { mode: 'container' });
    if (prng.chance(300)) return;
    yield* zk.create(`${path}/child`, id);
    if (prng.chance(700)) yield* zk.delete(`${path}/child`);
  },
  ttl: ({ id }) => zk.create(`${PASSING}/t-${id}`, id, { ttlMs: TTL_MS }),
  /** Writes to nodes that still exist, and so lengthens their lives. */
  *refresh({ id }) {
    const { children } = yield* zk.getChildren(PASSING);
    const living = children.filter((name) => name.startsWith('t-')).slice(0, 2);
    for (const name of living) yield* zk.setData(`${PASSING}/${name}`, id);
  },
  /** A watch that stays, also for all nodes below. */
  *'watch-always'({ path, prng, awaitMs }) {
    const mode = prng.pick(['persistent', 'persistentRecursive'] as const);
    const { watch } = yield* zk.addWatch(prng.chance(300) ? '/t' : path, mode);
    for (let event = 0; event < 3; event++) yield* zk.awaitWatch(watch, awaitMs / 3);
  },
  bye: () => zk.close(),
  /** The session ends while its last requests are still under way. */
  'burst-bye': (draw) =>
    together([
      { op: 'create', path: `${draw.path}/eph`, data: null, mode: 'ephemeral' },
      drawRequest(draw),
      { op: 'close' },
    ]),
} satisfies Record<string, (draw: Draw) => Program<unknown>>;
type Step = keyof typeof steps;
type Alone = 'alone' | 'quota' | 'own-watches';

/** How often each is drawn. */
const weights: Readonly<Partial<Record<Step | Alone, number>>> = {
  set: 3,
  get: 2,
  exists: 1,
  children: 1,
  create: 2,
  delete: 2,
  ephemeral: 2,
  queue: 2,
  dequeue: 1,
  multi: 2,
  'multi-fail': 1,
  both: 1,
  sync: 1,
  'watch-data': 2,
  'watch-exists': 1,
  'watch-children': 1,
  'watch-twice': 1,
  'watch-own': 1,
  'watch-always': 1,
  container: 1,
  ttl: 1,
  refresh: 1,
  alone: 3,
  quota: 1,
  'own-watches': 2,
  burst: 6,
};
/** One of every so many operations writes to a node that stays, so that its place in the logs can be checked. */
const SET_DATA_EVERY = 6;
const kinds = Object.entries(weights).flatMap(([kind, weight]) => Array(weight).fill(kind)) as (
  | Step
  | Alone
)[];
/** In every so many operations, one with a large value, and one that is not permitted. */
const BLOB_EVERY = 25;
const FORBIDDEN_EVERY = 20;

function drawRequest({ prng, path, id }: Draw): ZkRequest {
  const data = new TextEncoder().encode(`${id}-${prng.int(0, 999)}`);
  const version = prng.chance(200) ? prng.int(0, 3) : -1;
  const watch = prng.chance(200);
  return prng.pick<() => ZkRequest>([
    () => ({ op: 'setData', path, data, version }),
    () => ({ op: 'setData', path: '/t/m/1', data, version: -1 }),
    () => ({ op: 'getData', path, watch }),
    () => ({ op: 'getData', path: '/t/m/1', watch }),
    () => ({ op: 'exists', path, watch }),
    () => ({ op: 'getChildren', path: '/t/q', watch }),
    () => ({ op: 'create', path, data, mode: 'persistent' }),
    () => ({ op: 'create', path: '/t/q/n-', data, mode: 'ephemeralSequential' }),
    () => ({ op: 'delete', path, version }),
    () => ({ op: 'sync', path }),
    () => ({ op: 'multi', operations: [part.setData('/t/m/2', data), part.delete(path, version)] }),
  ])();
}

/** Sends all at once. Throws if it is unknown what one of them has done. */
function* together(requests: readonly ZkRequest[]): Program<void> {
  for (const answer of yield* zk.pipeline(requests)) {
    if (answer instanceof ZkError && !answer.definite) throw answer;
  }
}

function drawBlobBytes({ prng, hasLargeValues }: Draw): number {
  return prng.pick(hasLargeValues ? [0, 5_000, 300_000, LARGEST_BLOB_BYTES] : [0, 5_000]);
}

/** Sends the requests that no client is permitted to make. */
function* forbidden(): Program<OperationResult> {
  const requests = [
    zk.exists(CLOSED),
    zk.getData(CLOSED),
    zk.getChildren(CLOSED),
    zk.setData(CLOSED, null),
    zk.create(`${CLOSED}/child`),
    zk.delete(`${CLOSED}/child`),
  ];
  for (const request of requests) {
    try {
      yield* request;
    } catch (error) {
      if (!(error instanceof ZkError) || !error.definite) throw error;
    }
  }
  return { type: 'ok' };
}

/**
 * Watches everything that others change, and waits for a node that never changes. Then it reads again, and asks for the event of
 * each change. A client that only reads stays with a server that has lost its leader, until that server gives up. So its syncs show
 * whether such a server asks its leader.
 */
function* watchAll({ path, prng, awaitMs, hasLargeValues }: Draw): Program<OperationResult> {
  if (hasLargeValues && prng.chance(150)) {
    for (const long of LONG_PATHS) yield* zk.exists(long, true);
  }
  const held = [];
  for (const at of ['/t/m/1', '/t/m/2', path, `${path}/eph`]) {
    held.push({ at, ...(yield* zk.exists(at, true)) });
  }
  const queue = yield* zk.getChildren('/t/q', true);
  const unchanged = yield* zk.getChildren('/t/m/1', true);
  const syncs = prng.pick([0, SYNCS]);
  yield* zk.awaitWatch(unchanged.watch, awaitMs / (syncs + 1));
  for (let sync = 0; sync < syncs; sync++) {
    yield* zk.sync('/t');
    yield* zk.awaitWatch(unchanged.watch, awaitMs / (syncs + 1));
  }
  for (const { at, watch, stat } of held) {
    if ((yield* zk.exists(at)).stat?.mzxid !== stat?.mzxid) yield* zk.awaitWatch(watch, 0);
  }
  const { stat } = yield* zk.getChildren('/t/q');
  if (stat.pzxid !== queue.stat.pzxid) yield* zk.awaitWatch(queue.watch, 0);
  return { type: 'ok' };
}

function* setKept({ key = KEPT, id }: PlanOperation): Program<OperationResult> {
  const { stat } = yield* zk.setData(key, id);
  return { type: 'ok', value: id, zxid: formatHex(stat.mzxid) };
}

function drawClient(
  { timeLimitMs, prng: stream }: WorkloadParams,
  id: number,
  isWatcher: boolean,
): PlanClient {
  const prng = stream(`workload/client/${id}`);
  const count = Math.min(MAX_OPERATIONS, Math.ceil(timeLimitMs / (GAP_MS / 2)));
  const drawKind = (index: number): string => {
    const place = index + 1;
    if (place % OPERATIONS_PER_SESSION === 0) return prng.chance(500) ? 'bye' : 'burst-bye';
    if (isWatcher) return place % 3 === 0 ? 'own-watches' : 'watch-all';
    if (place % FORBIDDEN_EVERY === 0) return 'forbidden';
    if (place % SET_DATA_EVERY === 0) return 'setData';
    return place % BLOB_EVERY === 0 ? 'blob' : prng.pick(kinds);
  };
  const ops = Array.from({ length: count }, (_, index): PlanOperation => {
    const f = drawKind(index);
    const key = f === 'setData' ? { key: KEPT } : {};
    return { id: `c${id}-${index}`, after: prng.int(0, GAP_MS), f, ...key };
  });
  return { id, ops };
}

function withSmallValues({ id, ops }: PlanClient): PlanClient {
  const isLarge = ({ f }: PlanOperation): boolean => f === 'blob' || f === 'watch-all';
  return { id, ops: ops.map((op) => (isLarge(op) ? { ...op, value: SMALL } : op)) };
}

function* setup(): Program<void> {
  const own = [APART, PASSING, ...((yield* hasQuotas()) ? [`/zookeeper/quota${APART}`] : [])];
  for (const path of ['/t', '/t/q', '/t/m', '/t/m/1', '/t/m/2', KEPT, BLOB, OWN, ...own]) {
    yield* ensureNode(path);
  }
  for (const name of ['a', 'b', 'c']) yield* ensureNode(`/t/${name}`, `first ${name}`);
  yield* ensureNode(CLOSED, null, {
    acl: [{ perms: Permission.admin, id: { scheme: 'world', id: 'anyone' } }],
  });
}

function operations(options: Options): Workload['operation'] {
  const drawOf = ({ id, value }: PlanOperation, prng: Prng): Draw => {
    const path = `/t/${prng.pick(['a', 'b', 'c', 'd', 'e'])}`;
    const hasLargeValues = options.hasLargeValues && value !== SMALL;
    return { prng, id, path, hasLargeValues, awaitMs: Math.min(options.awaitMs, MAX_AWAIT_MS) };
  };
  const all = Object.entries<(draw: Draw) => Program<unknown>>(steps).map(([name, step]) => {
    const run = function* (
      op: PlanOperation,
      { prng }: OperationContext,
    ): Program<OperationResult> {
      yield* step(drawOf(op, prng));
      return { type: 'ok' };
    };
    return [name, run] as const;
  });
  return operationsOf('tree', {
    ...Object.fromEntries(all),
    'watch-all': (op, { prng }) => watchAll({ ...drawOf(op, prng), awaitMs: options.awaitMs }),
    'own-watches': (op, context) => {
      const durationMs = context.prng.pick([
        Math.min(options.awaitMs, MAX_AWAIT_MS),
        options.awaitMs,
      ]);
      return ownWatches(op, context, durationMs);
    },
    setData: setKept,
    forbidden,
    alone,
    quota: aloneWithQuota,
  });
}

/**
 * `awaitMs`: how long a watcher waits; `watchers`: clients that only watch; `hasLargeValues`: in some of the runs.
 */
export function treeWorkload(awaitMs = 400, watchers = 0, hasLargeValues = false): Workload {
  return {
    name: 'tree',
    title:
      "All request types, with many concurrent requests, checked against ZooKeeper's guarantees",
    system: zookeeper,
    plan: (params) => {
      const clients = Array.from({ length: params.concurrency }, (_, id) =>
        drawClient(params, id, id >= Math.max(1, params.concurrency - watchers)),
      );
      const isSmall = hasLargeValues && !params.prng('workload/values').chance(LARGE_PER_MILLE);
      return {
        clients: isSmall ? clients.map(withSmallValues) : clients,
        workloadParams: { largeRequests: 'blob' },
      };
    },
    setup,
    operation: operations({ awaitMs, hasLargeValues }),
    final: onEveryNode(() => [
      ...finalReads(['/t/m/1', '/t/m/2', KEPT]),
      ...finalReads(['/t', '/t/q'], 'final-children'),
    ]),
    goals: [mustSucceed('setData', 'burst')],
    checkers: treeCheckers,
  };
}

/** The watchers wait long enough to lose their connections meanwhile. */
export const tree = treeWorkload(2500, 2, true);
