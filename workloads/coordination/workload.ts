/**
 * All clients begin the same recipe at the same moment, in a directory that does not exist yet. Often a client cancels its
 * recipe and goes on with its session.
 *
 *   f         invoke value             ok value                        fail
 *   share     {timeoutMs}              {held}                          NotInTime
 *   gate      {timeoutMs, isKeeper}    {held}, or {passed}             NotInTime
 *   meet      {timeoutMs}              {arrived, begun, held, passed}  NotInTime
 *   observe   {forMs}                  {}
 *   tidy      —                        {left: paths}, zxid
 *   final-children (key = path)
 *
 * Keys are directories, or the node that `tidy` writes to. Times are zxids of the client's own writes. From the first to the second
 * one of `held`, the client certainly had its lease, kept the gate closed, or was a member. At some moment between those of
 * `passed`, it found the gate open, or that all other members had left. `wrong`: what the client itself found to be wrong.
 */

import {
  closeBarrier,
  enterDoubleBarrier,
  leaveDoubleBarrier,
  openBarrier,
  passBarrier,
} from '../../src/client/core/recipes/barrier.ts';
import { observeMembers } from '../../src/client/core/recipes/group.ts';
import { releaseLock } from '../../src/client/core/recipes/lock.ts';
import { observe, readIfThere } from '../../src/client/core/recipes/observe.ts';
import { below } from '../../src/client/core/recipes/parents.ts';
import { register, withdrawOwn } from '../../src/client/core/recipes/registration.ts';
import { hasCode, retried, toTheEnd } from '../../src/client/core/recipes/retry.ts';
import { acquireLease } from '../../src/client/core/recipes/semaphore.ts';
import { toText, zk } from '../../src/client/core/zk.ts';
import {
  type OperationContext,
  type OperationResult,
  onEveryNode,
  type Workload,
} from '../../src/harness/interfaces/workload.ts';
import { mustSucceed } from '../../src/harness/interfaces/workload-goals.ts';
import type { PlanOperation } from '../../src/harness/plan/plan.ts';
import type { Program } from '../../src/program/program.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import {
  ensureSyncNodes,
  finalReads,
  keyOf,
  numberParam,
  operationsOf,
  planClients,
  SYNC_DIR,
} from '../shared/operations.ts';
import { coordinationCheckers, MEMBERS, PERMITS } from './checks.ts';
import { type Supervised, supervised } from './supervised.ts';

const ROOT = '/coordination';
const ROUND_MS = 1000;
const GAP_MS = 50;
/** Clients begin and end a little apart. */
const PAUSE_MS = [0, 150] as const;
const TIMEOUT_MS = [100, 1200] as const;
/** On slow disks several clients need so long to begin together. */
const MEETING_MS = [800, 3000] as const;
/** Callers wait so much longer for a recipe to end by its own time limit. */
const GRACE_MS = [50, 500] as const;
/** Requests that a client needs at most to clean up, after it has given up. */
const MAX_CLEANUP = 20;

const kinds = ['share', 'gate', 'meet', 'observe'] as const;
const NOT_IN_TIME: OperationResult = { type: 'fail', error: 'NotInTime' };

interface Value {
  readonly timeoutMs: number;
  readonly isKeeper: boolean;
  readonly forMs: number;
}
const valueOf = ({ value }: PlanOperation): Value => value as Value;
const done = (value: unknown): OperationResult => ({ type: 'ok', value });
const wrong = (text: string): OperationResult => done({ wrong: text });

/** Returns the zxid of a write of this client. */
function* mark(client: number): Program<string> {
  const { stat } = yield* retried(zk, () => zk.setData(`${SYNC_DIR}/${client}`, null));
  return formatHex(stat.mzxid);
}

function* pause({ prng }: OperationContext): Program<void> {
  yield* zk.sleep(prng.int(...PAUSE_MS));
}

function* childrenOf(path: string): Program<readonly string[]> {
  return (yield* retried(zk, () => zk.getChildren(path))).children;
}

function* isThere(path: string): Program<boolean> {
  return (yield* retried(zk, () => zk.exists(path))).stat !== null;
}

/** Waits with a recipe that gives up after `timeoutMs`. It must not do so earlier. */
function* waitFor<T>(
  recipe: Program<T>,
  timeoutMs: number,
  look: () => Program<string | undefined>,
): Program<Supervised<T>> {
  const startMs = yield* zk.now();
  const result = yield* supervised(recipe, look);
  const waitedMs = (yield* zk.now()) - startMs;
  const { value = false, missed } = result;
  if (value !== false || missed !== undefined || waitedMs >= timeoutMs) return result;
  return { missed: `it gave up after ${waitedMs} ms of ${timeoutMs}` };
}

/** Holds one of a few permits. */
function* share(op: PlanOperation, context: OperationContext): Program<OperationResult> {
  const dir = keyOf(op);
  const { id } = op;
  const { timeoutMs } = valueOf(op);
  const isOwn = (name: string | undefined): boolean => name?.startsWith(`_c_${id}-`) === true;
  const lease = yield* waitFor(
    acquireLease(zk, dir, { id, max: PERMITS, timeoutMs }),
    timeoutMs,
    function* () {
      const leases = yield* childrenOf(`${dir}/leases`);
      if (leases.some(isOwn))
        return leases.length <= PERMITS ? 'it still waited, although a permit was free' : undefined;
      const queue = [...(yield* childrenOf(`${dir}/locks`))];
      const [first] = queue.sort((a, b) => Number(a.slice(-10)) - Number(b.slice(-10)));
      return isOwn(first) ? 'it still waited, although it was the first in the queue' : undefined;
    },
  );
  if (lease.missed !== undefined) return wrong(lease.missed);
  if (lease.value === undefined) return NOT_IN_TIME;
  try {
    const from = yield* mark(context.client);
    yield* pause(context);
    return done({ held: [from, yield* mark(context.client)] });
  } finally {
    yield* releaseLock(zk, lease.value);
  }
}

/** One client closes a gate and opens it. The others pass. */
function* gate(op: PlanOperation, context: OperationContext): Program<OperationResult> {
  const path = keyOf(op);
  const { isKeeper, timeoutMs } = valueOf(op);
  const { client } = context;
  if (isKeeper) {
    yield* closeBarrier(zk, path);
    const from = yield* mark(client);
    yield* pause(context);
    const held = [from, yield* mark(client)];
    yield* openBarrier(zk, path);
    return (yield* isThere(path)) ? wrong('the gate was not opened') : done({ held });
  }
  yield* pause(context);
  const from = yield* mark(client);
  const pass = passBarrier(zk, path, timeoutMs);
  const { value, missed } = yield* waitFor(pass, timeoutMs, function* () {
    return (yield* isThere(path)) ? undefined : 'the gate is open';
  });
  if (missed !== undefined) return wrong(missed);
  return value === true ? done({ passed: [from, yield* mark(client)] }) : NOT_IN_TIME;
}

/** Begins together with others, and ends together with them. */
function* meet(op: PlanOperation, context: OperationContext): Program<OperationResult> {
  const dir = keyOf(op);
  const { id } = op;
  const { client } = context;
  const { timeoutMs } = valueOf(op);
  yield* pause(context);
  const arrived = yield* mark(client);
  const enter = () => enterDoubleBarrier(zk, dir, { id, size: MEMBERS, timeoutMs });
  const entered = yield* waitFor(below(zk, dir, enter), timeoutMs, function* () {
    return (yield* isThere(`${dir}/ready`)) ? 'the others have begun' : undefined;
  });
  if (entered.missed !== undefined) return wrong(entered.missed);
  if (entered.value !== true) return NOT_IN_TIME;
  let isLeaving = false;
  try {
    const begun = yield* mark(client);
    yield* pause(context);
    const leaving = yield* mark(client);
    isLeaving = true;
    const leave = leaveDoubleBarrier(zk, dir, { id, timeoutMs });
    const { value, missed } = yield* waitFor(leave, timeoutMs, function* () {
      const members = (yield* childrenOf(dir)).filter((name) => name !== 'ready');
      return members.length === 0 ? 'all members have left' : undefined;
    });
    if (missed !== undefined) return wrong(missed);
    const passed = value === true ? { passed: [leaving, yield* mark(client)] } : {};
    return done({ arrived, begun, held: [begun, leaving], ...passed });
  } finally {
    if (!isLeaving) yield* toTheEnd(() => withdrawOwn(zk, `${dir}/${id}`));
  }
}

function* dataOf(path: string): Program<string | undefined> {
  try {
    return `${toText((yield* retried(zk, () => zk.getData(path))).data)}`;
  } catch (error) {
    if (!hasCode(error, 'NoNode')) throw error;
    return undefined;
  }
}

/** Is a member whose data changes, and observes all members or one of them. */
function* observeOthers(op: PlanOperation, context: OperationContext): Program<OperationResult> {
  const dir = keyOf(op);
  const { client, prng } = context;
  const own = `member-${client}`;
  const watched = prng.chance(500) ? undefined : `${dir}/member-${prng.int(0, client + 1)}`;
  let reported: string | undefined;
  const observer =
    watched === undefined
      ? observeMembers(zk, dir, (members) => {
          reported = [...members].map(([name, data]) => `${name}=${toText(data)}`).join();
        })
      : observe(zk, () => readIfThere(zk, watched), {
          changed: ({ node }) => {
            reported = node === undefined ? 'nothing' : `${toText(node.data)}`;
          },
        });
  const read = function* (): Program<string> {
    if (watched !== undefined) return (yield* dataOf(watched)) ?? 'nothing';
    const members: string[] = [];
    for (const name of [...(yield* childrenOf(dir))].sort()) {
      const data = yield* dataOf(`${dir}/${name}`);
      if (data !== undefined) members.push(`${name}=${data}`);
    }
    return members.join();
  };
  let data = '';
  const change = (): Program<unknown> => {
    data = `${op.id}-${prng.int(0, 999_999)}`;
    return below(zk, dir, () => register(zk, dir, own, data));
  };
  try {
    yield* change();
    const look = function* (): Program<string | undefined> {
      if (prng.chance(500)) yield* change();
      const current = yield* read();
      return current === reported
        ? undefined
        : `it had last reported ${reported}, although the state was ${current}`;
    };
    const { missed } = yield* supervised(observer, look, valueOf(op).forMs);
    if (missed !== undefined) return wrong(missed);
    const found = yield* dataOf(`${dir}/${own}`);
    // The node is there as long as the session, which this write needs.
    yield* mark(client);
    return found === data ? done({}) : wrong(`its own data is ${found}, not ${data}`);
  } finally {
    yield* toTheEnd(() => withdrawOwn(zk, `${dir}/${own}`));
  }
}

/**
 * Returns the ephemeral nodes that this client still has, although all its recipes have ended. A recipe that was given up
 * may still clean up. Then each write here is answered after one request of the recipe at least.
 */
function* tidy(op: PlanOperation): Program<OperationResult> {
  for (let count = 1; ; count++) {
    const { stat } = yield* zk.setData(keyOf(op), null);
    const left = yield* zk.getEphemerals(ROOT);
    if (left.length > 0 && count < MAX_CLEANUP) continue;
    return { type: 'ok', value: { left }, zxid: formatHex(stat.mzxid) };
  }
}

/** No recipe may fail because its directory is missing. */
function madeAnywhere(run: Workload['operation']): Workload['operation'] {
  return function* (op, context) {
    try {
      return yield* run(op, context);
    } catch (error) {
      if (!hasCode(error, 'NoNode')) throw error;
      // The nodes of a session that has ended are gone. Then this write fails.
      yield* zk.setData(`${SYNC_DIR}/${context.client}`, null);
      return wrong(`it failed: ${error.message}`);
    }
  };
}

/** Clients begin semaphores, barriers and groups at the same moment, in new directories. */
export const coordination: Workload = {
  name: 'coordination',
  title: 'Semaphores, barriers and groups in new directories',
  system: zookeeper,
  plan: (params) => ({
    clients: planClients(
      params,
      // More than the time of the run needs: after the heal every recipe must have its turn again.
      { paceMs: ROUND_MS / 6, gapMs: GAP_MS },
      ({ client, prng, more, push }) => {
        for (let round = 0; more(); round++) {
          const f = kinds[round % kinds.length] ?? 'share';
          const timeoutMs = f === 'meet' ? prng.int(...MEETING_MS) : prng.int(...TIMEOUT_MS);
          const value =
            f === 'observe'
              ? { forMs: timeoutMs }
              : f === 'gate'
                ? { timeoutMs, isKeeper: client === round % params.concurrency }
                : { timeoutMs };
          const limit = prng.chance(600) ? { limitMs: timeoutMs + prng.int(...GRACE_MS) } : {};
          push({ f, key: `${ROOT}/${round}/${f}`, at: round * ROUND_MS, value, ...limit });
          push({ f: 'tidy', key: `${SYNC_DIR}/${client}` });
        }
      },
    ),
    workloadParams: { clients: params.concurrency },
  }),
  setup: (params) => ensureSyncNodes(numberParam(params, 'clients')),
  operation: operationsOf('coordination', {
    share: madeAnywhere(share),
    gate: madeAnywhere(gate),
    meet: madeAnywhere(meet),
    observe: madeAnywhere(observeOthers),
    tidy,
  }),
  final: onEveryNode(() => finalReads([SYNC_DIR], 'final-children')),
  goals: [mustSucceed(...kinds, 'tidy')],
  checkers: coordinationCheckers,
};
