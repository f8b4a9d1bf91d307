/**
 * A queue: clients put items and take them. An item is delivered once and in order, unless a take that ended without
 * an answer has removed it.
 *
 *   f          invoke value   ok value                          fail
 *   put        string         {name, value}, zxid               refused
 *   take       —              {name, value}, zxid               Empty
 *   final-read, final-children (key = path)
 *
 * `name` is the item's node: its number follows the order in which items came. A put or a take whose decisive request
 * got no answer is `info`. Every value is put at most once. All but the last two have the key `queue`.
 */

import { put, type QueueItem, take } from '../../src/client/core/recipes/queue.ts';
import { toText, zk } from '../../src/client/core/zk.ts';
import {
  type OperationResult,
  onEveryNode,
  type Workload,
} from '../../src/harness/interfaces/workload.ts';
import { mustSucceed } from '../../src/harness/interfaces/workload-goals.ts';
import type { PlanOperation } from '../../src/harness/plan/plan.ts';
import type { Program } from '../../src/program/program.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import { ensureNode, finalReads, operationsOf, planClients } from '../shared/operations.ts';
import { queueCheckers } from './checks.ts';

const DIR = '/queue';
const KEY = 'queue';
const GAP_MS = 100;
const TAKE_TIMEOUT_MS = 300;

function resultOf({ name, data, zxid }: QueueItem): OperationResult {
  return { type: 'ok', value: { name, value: toText(data) }, zxid: formatHex(zxid) };
}

function* putItem(op: PlanOperation): Program<OperationResult> {
  return resultOf(yield* put(zk, DIR, op.value as string));
}

function* takeItem(): Program<OperationResult> {
  const item = yield* take(zk, DIR, { timeoutMs: TAKE_TIMEOUT_MS });
  return item === undefined ? { type: 'fail', error: 'Empty' } : resultOf(item);
}

/** Clients put and take items, which must be delivered once and in order. */
export const queue: Workload = {
  name: 'queue',
  title: 'A queue whose items are delivered once and in order, unless the consumer crashes',
  system: zookeeper,
  plan: (params) => ({
    clients: planClients(params, { paceMs: GAP_MS / 2, gapMs: GAP_MS }, (draft) => {
      const { client, prng, more, ops, push } = draft;
      while (more()) {
        const isPut = prng.chance(480);
        if (isPut) push({ f: 'put', key: KEY, value: `c${client}-${ops.length}` });
        else push({ f: 'take', key: KEY });
      }
    }),
    workloadParams: { clients: params.concurrency },
  }),
  setup: () => ensureNode(DIR),
  operation: operationsOf('queue', { put: putItem, take: takeItem }),
  final: onEveryNode(() => [...finalReads([DIR]), ...finalReads([DIR], 'final-children')]),
  goals: [mustSucceed('put', 'take')],
  checkers: queueCheckers,
};
