/**
 * Registration: every client is a provider, whose entries are ephemeral, and a consumer, who holds the list
 * of providers. Under faults sessions end, and their entries with them.
 *
 *   f          invoke value   ok value                                               fail
 *   register   —              {name}, zxid = the creation's                          refused
 *   withdraw   —              {name, isExact}, zxid = the deletion's, or after it    NotRegistered, NoNode
 *   watch      {forMs}        {views: [{state: {children, pzxid}, zxid, confirmed}]}
 *   keep       {forMs}        {name, registrations}, or {name, unlistedMs}
 *   evict      {client}       —, a client's kept registration is deleted       NoNode
 *   final-read, final-children (key = path)
 *
 * A view is a list as it was read at `zxid`, and still held when a write of the same session had the zxid
 * `confirmed`: no event of the watch had come before that answer. `children` are sorted. `register`,
 * `withdraw` and `watch` have the key `services`. `keep` and `evict` use a directory of their own, where
 * each client has one name for all its sessions.
 */

import { ZkError } from '../../src/client/core/program.ts';
import {
  type Registration,
  register,
  withdraw,
} from '../../src/client/core/recipes/registration.ts';
import { zk } from '../../src/client/core/zk.ts';
import {
  type OperationContext,
  type OperationResult,
  onEveryNode,
  type Workload,
} from '../../src/harness/interfaces/workload.ts';
import { inSomeRun, mustSucceed } from '../../src/harness/interfaces/workload-goals.ts';
import type { PlanOperation } from '../../src/harness/plan/plan.ts';
import type { Program } from '../../src/program/program.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import {
  ensureNode,
  ensureSyncNodes,
  finalReads,
  meanings,
  numberParam,
  operationsOf,
  planClients,
  watchViews,
} from '../shared/operations.ts';
import { providersLost, registrationCheckers } from './checks.ts';
import { keep } from './keep-registered.ts';

const DIR = '/services';
const KEY = 'services';
const KEPT_DIR = '/kept-services';
const MEMORY = 'providers';
const GAP_MS = 80;
const PACE_MS = 250;
const WATCH_MS = [200, 1200] as const;
/** Long enough for an earlier session to expire meanwhile. */
const KEEP_MS = [200, 2500] as const;

const keptName = (client: number): string => `provider-${client}`;

/** An entry has the name of its operation, so a name is never used twice. */
function* enter(op: PlanOperation, { memory }: OperationContext): Program<OperationResult> {
  const registration = yield* register(zk, DIR, op.id);
  memory.set(MEMORY, [...providersOf(memory), registration]);
  return { type: 'ok', value: { name: op.id }, zxid: formatHex(registration.zxid) };
}

/** The client's own oldest entry. */
function* leave(_: PlanOperation, { memory }: OperationContext): Program<OperationResult> {
  const [oldest, ...rest] = providersOf(memory);
  if (oldest === undefined) return { type: 'fail', error: 'NotRegistered' };
  memory.set(MEMORY, rest);
  const { outcome, zxid, isExact } = yield* withdraw(zk, { path: oldest.path });
  const value = { name: oldest.path.slice(DIR.length + 1), isExact };
  const result = { value, zxid: formatHex(zxid) };
  return outcome === 'removed'
    ? { type: 'ok', ...result }
    : { type: 'fail', ...result, error: 'NoNode' };
}

function providersOf(memory: OperationContext['memory']): readonly Registration[] {
  return (memory.get(MEMORY) as readonly Registration[] | undefined) ?? [];
}

function* watch(op: PlanOperation, { client }: OperationContext): Program<OperationResult> {
  const { forMs } = op.value as { readonly forMs: number };
  const views = yield* watchViews(
    client,
    forMs,
    () => zk.getChildren(DIR, true),
    ({ children, stat }) => ({ children: [...children].sort(), pzxid: formatHex(stat.pzxid) }),
  );
  return { type: 'ok', value: { views } };
}

/** Deletes the node of a client, as an operator might do by mistake. */
function* evict(op: PlanOperation): Program<OperationResult> {
  const { client } = op.value as { readonly client: number };
  try {
    yield* zk.delete(`${KEPT_DIR}/${keptName(client)}`);
    return { type: 'ok' };
  } catch (error) {
    if (error instanceof ZkError && error.code === 'NoNode') {
      return { type: 'fail', error: 'NoNode' };
    }
    throw error;
  }
}

/** Providers register as ephemeral znodes, and consumers watch their list. */
export const registration: Workload = {
  name: 'registration',
  title: 'Providers register as ephemeral nodes, and consumers track them with watches',
  system: zookeeper,
  plan: (params) => ({
    clients: planClients(params, { paceMs: PACE_MS, gapMs: GAP_MS }, ({ prng, more, push }) => {
      while (more()) {
        for (let entries = prng.int(1, 2); entries > 0; entries--)
          push({ f: 'register', key: KEY });
        push({ f: 'watch', key: KEY, value: { forMs: prng.int(...WATCH_MS) } });
        // On average as many entries are removed as are added, so that lists do not grow with the length of
        // the run.
        if (prng.chance(850)) push({ f: 'withdraw', key: KEY });
        if (prng.chance(650)) push({ f: 'withdraw', key: KEY });
        push({ f: 'keep', value: { forMs: prng.int(...KEEP_MS) } });
        push({ f: 'evict', value: { client: prng.int(0, params.concurrency - 1) } });
      }
    }),
    workloadParams: { clients: params.concurrency },
  }),
  *setup(params) {
    yield* ensureNode(DIR);
    yield* ensureNode(KEPT_DIR);
    yield* ensureSyncNodes(numberParam(params, 'clients'));
  },
  operation: operationsOf('registration', {
    register: enter,
    withdraw: leave,
    watch,
    keep: (op, { client }) =>
      keep(KEPT_DIR, keptName(client), (op.value as { readonly forMs: number }).forMs),
    evict,
  }),
  clients: { meaningOf: meanings({ NotRegistered: 'idle' }) },
  final: onEveryNode(() => [...finalReads([DIR]), ...finalReads([DIR], 'final-children')]),
  goals: [
    mustSucceed('register', 'withdraw', 'watch', 'keep', 'evict'),
    inSomeRun('a provider went with its session', providersLost),
  ],
  checkers: registrationCheckers,
};
