/**
 * Configuration: clients publish new values of a few nodes, and watchers keep the newest value. A watcher may miss
 * values in between, but never the last one.
 *
 *   f          invoke value   ok value                                                   fail
 *   publish    string         the same                                                   refused
 *   watch      {forMs}        {views: [{state: {value, mzxid, version}, zxid, confirmed}]}
 *   final-read (key = path)   {value, mzxid, version}
 *
 * A view is a state that the client read at `zxid` and still held when a write of the same session had the zxid
 * `confirmed`. Keys are the nodes' paths. Every value is published at most once.
 */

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
  keyOf,
  numberParam,
  operationsOf,
  planClients,
  registerValue,
  watchViews,
} from '../shared/operations.ts';
import { configurationCheckers, countLastStatesSeen } from './checks.ts';

const DIR = '/settings';
const PATHS = [`${DIR}/database`, `${DIR}/limits`] as const;
const GAP_MS = 80;
const PACE_MS = 250;
const WATCH_MS = [200, 1200] as const;

function* publish(op: PlanOperation): Program<OperationResult> {
  const value = op.value as string;
  const { stat } = yield* zk.setData(keyOf(op), value);
  return { type: 'ok', value, zxid: formatHex(stat.mzxid) };
}

function* watch(op: PlanOperation, { client }: OperationContext): Program<OperationResult> {
  const { forMs } = op.value as { readonly forMs: number };
  const views = yield* watchViews(
    client,
    forMs,
    () => zk.getData(keyOf(op), true),
    (node) => registerValue(node),
  );
  return { type: 'ok', value: { views } };
}

/** Clients publish a configuration, whose last state must reach every watcher. */
export const configuration: Workload = {
  name: 'configuration',
  title: 'A configuration is published, and its last state reaches every watcher',
  system: zookeeper,
  plan: (params) => ({
    clients: planClients(params, { paceMs: PACE_MS, gapMs: GAP_MS }, (draft) => {
      const { client, prng, more, ops, push } = draft;
      while (more()) {
        if (prng.chance(500)) {
          push({ f: 'publish', key: prng.pick(PATHS), value: `c${client}-${ops.length}` });
        }
        push({ f: 'watch', key: prng.pick(PATHS), value: { forMs: prng.int(...WATCH_MS) } });
      }
    }),
    workloadParams: { clients: params.concurrency },
  }),
  *setup(params) {
    yield* ensureNode(DIR);
    for (const path of PATHS) yield* ensureNode(path);
    yield* ensureSyncNodes(numberParam(params, 'clients'));
  },
  operation: operationsOf('configuration', { publish, watch }),
  final: onEveryNode(() => finalReads(PATHS)),
  goals: [
    mustSucceed('publish', 'watch'),
    inSomeRun('a watch event led to the last state', countLastStatesSeen),
  ],
  checkers: configurationCheckers,
};
