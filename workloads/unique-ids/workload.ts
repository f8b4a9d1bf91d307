/**
 * Unique ids of a few sources, by sequential nodes.
 *
 *   f          invoke value   ok value
 *   next-id    —              the id, with leading zeros; zxid = the creation's
 *   final-read, final-children (key = path)
 *
 * The key of a `next-id` is the source's path. Within a source no id is given twice. Ids grow with their
 * zxids and with real time. An operation without an answer may have used up ids, but has no other effect.
 */

import { nextId } from '../../src/client/core/recipes/unique-id.ts';
import { zk } from '../../src/client/core/zk.ts';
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
import { ensureNode, finalReads, keyOf, operationsOf, planClients } from '../shared/operations.ts';
import { uniqueIdsCheckers } from './checks.ts';

const DIR = '/ids';
const PATHS = [`${DIR}/orders`, `${DIR}/users`] as const;
const GAP_MS = 100;

function* next(op: PlanOperation): Program<OperationResult> {
  const { id, zxid } = yield* nextId(zk, keyOf(op));
  return { type: 'ok', value: id, zxid: formatHex(zxid) };
}

/** Clients draw ids from sequential znodes, which must be unique and grow. */
export const uniqueIds: Workload = {
  name: 'unique-ids',
  title: 'Unique, increasing ids from sequential nodes',
  system: zookeeper,
  plan: (params) => ({
    clients: planClients(params, { paceMs: GAP_MS / 2, gapMs: GAP_MS }, ({ prng, more, push }) => {
      while (more()) push({ f: 'next-id', key: prng.pick(PATHS) });
    }),
    workloadParams: { clients: params.concurrency },
  }),
  *setup() {
    yield* ensureNode(DIR);
    for (const path of PATHS) yield* ensureNode(path);
  },
  operation: operationsOf('unique-ids', { 'next-id': next }),
  final: onEveryNode(() => [...finalReads(PATHS), ...finalReads(PATHS, 'final-children')]),
  goals: [mustSucceed('next-id')],
  checkers: uniqueIdsCheckers,
};
