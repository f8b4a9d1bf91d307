/**
 * The workload that shows which servers serve under a pattern of failures. Each server has a client that reaches no other one.
 * It writes a node of its own and reads it back. Other runs judge the servers, so this system has only the checker `paxos`.
 */

import { toText, zk } from '../../src/client/core/zk.ts';
import { onEveryNode, type Workload } from '../../src/harness/interfaces/workload.ts';
import { mustSucceed } from '../../src/harness/interfaces/workload-goals.ts';
import { observingChecker, patternFault } from '../../src/harness/tolerance/pattern-fault.ts';
import { paxos } from '../../src/systems/zookeeper/checkers/paxos.ts';
import { slowFlushesMs } from '../../src/systems/zookeeper/facts/server-reports.ts';
import { zookeeperNodes } from '../../src/systems/zookeeper/nodes/nodes.ts';
import { ensureNode, keyOf, numberParam, operationsOf } from '../shared/operations.ts';

const PAUSE_MS = 1000;

const pathOf = (client: number): string => `/tolerance-${client}`;

export const tolerance: Workload = {
  name: 'tolerance',
  title: 'A client of each server writes and reads back',
  system: {
    ...zookeeperNodes,
    faults: [patternFault],
    observers: [
      ...zookeeperNodes.observers,
      {
        kind: 'files',
        examine: (evidence, files) => ({ ...evidence, slowFlushesMs: slowFlushesMs(files) }),
        causes: [paxos],
      },
    ],
  },
  plan: ({ concurrency, timeLimitMs }) => ({
    clients: Array.from({ length: concurrency }, (_, id) => ({
      id,
      node: id + 1,
      ops: Array.from({ length: Math.ceil(timeLimitMs / PAUSE_MS) }, (_, turn) => ({
        id: `c${id}-${turn}`,
        after: turn === 0 ? 0 : PAUSE_MS,
        f: 'write',
        key: pathOf(id),
      })),
    })),
    workloadParams: { clients: concurrency },
  }),
  *setup(params) {
    for (let id = 0; id < numberParam(params, 'clients'); id++) yield* ensureNode(pathOf(id));
  },
  operation: operationsOf('tolerance', {
    *write(op) {
      yield* zk.setData(keyOf(op), op.id);
      const { data } = yield* zk.getData(keyOf(op));
      return toText(data) === op.id ? { type: 'ok' } : { type: 'info', error: 'OtherValue' };
    },
  }),
  // Each server has to take a write after the last heal.
  final: onEveryNode(() => [{ id: 'final', f: 'write', key: pathOf(0) }]),
  goals: [mustSucceed('write')],
  checkers: [observingChecker],
};
