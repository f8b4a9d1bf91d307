/**
 * One counter, incremented by compare-and-set and read by quorum reads.
 *
 *   f           invoke value     ok value                         fail                    info
 *   increment   —                the new value (number)           nothing was written     may have counted
 *   read        —                the value (number)               no answer
 *   final-read  —  (key = path)  {value, mzxid, version}
 *
 * All of them have the key `counter`; the final read has the path `/counter`. An increment whose write got
 * no answer is `info` and is not repeated. An increment that failed before its write is `fail`.
 */

import {
  counterValue,
  increment,
  NotAttemptedError,
} from '../../src/client/core/recipes/counter.ts';
import { zk } from '../../src/client/core/zk.ts';
import {
  type OperationResult,
  onEveryNode,
  type Workload,
} from '../../src/harness/interfaces/workload.ts';
import { mustSucceed } from '../../src/harness/interfaces/workload-goals.ts';
import type { Program } from '../../src/program/program.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import {
  ensureNode,
  ensureSyncNodes,
  finalReads,
  numberParam,
  operationsOf,
  planClients,
  quorumRead,
  readOrFail,
} from '../shared/operations.ts';
import { counterCheckers } from './checks.ts';

const PATH = '/counter';
const KEY = 'counter';
const GAP_MS = 120;

/** An error of the write itself is passed on: its `definite` column decides between fail and info. */
function* incrementOnce(): Program<OperationResult> {
  try {
    const { value, zxid } = yield* increment(zk, PATH);
    return { type: 'ok', value, zxid: formatHex(zxid) };
  } catch (error) {
    if (!(error instanceof NotAttemptedError)) throw error;
    if (error.cause.code === 'SessionExpired') throw error.cause;
    return { type: 'fail', error: error.cause.code };
  }
}

/** Clients increment one counter by compare-and-set, and read it. */
export const counter: Workload = {
  name: 'counter',
  title: 'Increments by compare-and-set, and quorum reads, of one counter',
  system: zookeeper,
  plan: (params) => ({
    clients: planClients(params, { paceMs: GAP_MS / 2, gapMs: GAP_MS }, ({ prng, more, push }) => {
      while (more()) push({ f: prng.chance(650) ? 'increment' : 'read', key: KEY });
    }),
    workloadParams: { clients: params.concurrency },
  }),
  *setup(params) {
    yield* ensureNode(PATH, '0');
    yield* ensureSyncNodes(numberParam(params, 'clients'));
  },
  operation: operationsOf('counter', {
    increment: incrementOnce,
    read: (op, { client }) =>
      readOrFail(function* () {
        const node = yield* quorumRead(PATH, client, op.id);
        return { type: 'ok', value: counterValue(node.data), zxid: formatHex(node.zxid) };
      }),
  }),
  final: onEveryNode(() => finalReads([PATH])),
  goals: [mustSucceed('increment', 'read')],
  checkers: counterCheckers,
};
