/**
 * Registers: one node per key, `/r/<k>` for the key `r<k>`. Writes, compare-and-set and quorum reads of a
 * key must be linearizable; plain reads may be stale, as far as ZooKeeper's contract allows.
 *
 *   f           invoke value     ok value                              meaning of `fail`
 *   write       string           the same                              refused
 *   cas         [from, to]       the same                              did not match, or lost the race
 *   read        —                {value, mzxid, version}               no answer
 *   plain-read  —                {value, mzxid, version}               no answer
 *   final-read  —  (key = path)  {value, mzxid, version}
 *
 * `value` is a string, null before the first write; `mzxid` is hex. `zxid` of an entry is the write's own
 * zxid, or that of the reply header of a read. Every value is written at most once. A failed cas says
 * nothing about the value it found: its read may have been stale.
 *
 * Keys take turns: clients use one group of keys for a while, then the next group. So no key's history
 * becomes too long for the search for a linearization.
 */

import { ZkError } from '../../src/client/core/program.ts';
import { toText, zk } from '../../src/client/core/zk.ts';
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
  type Draft,
  ensureNode,
  ensureSyncNodes,
  finalReads,
  keyOf,
  numberParam,
  operationsOf,
  planClients,
  quorumRead,
  readOrFail,
  registerValue,
} from '../shared/operations.ts';
import { registerCheckers } from './checks.ts';

const DIR = '/r';
const GAP_MS = 100;
const KEYS_PER_GROUP = 3;
/** Operations of one client on one group of keys. */
const OPERATIONS_PER_GROUP = 60;

function pathOfKey(key: string): string {
  return `${DIR}/${key.slice(1)}`;
}

function drawClient({ client, prng, more, ops, push }: Draft): void {
  /**
   * The client's own newest value by key. A compare-and-set expects this value, because it is the best guess.
   */
  const newest = new Map<string, string>();
  const set = (f: 'write' | 'cas', key: string, after: number): void => {
    const value = `c${client}-${ops.length}`;
    push({ after, f, key, value: f === 'write' ? value : [newest.get(key), value] });
    newest.set(key, value);
  };
  while (more()) {
    const group = Math.floor(ops.length / OPERATIONS_PER_GROUP);
    const key = `r${group * KEYS_PER_GROUP + prng.int(0, KEYS_PER_GROUP - 1)}`;
    const draw = prng.int(0, 99);
    if (draw < 25) push({ f: 'read', key });
    else if (draw < 50) push({ f: 'plain-read', key });
    // Right after the client's own write, because the fewer writes come between, the more likely the value
    // matches.
    else if (draw < 70 && newest.has(key)) set('cas', key, prng.int(0, 10));
    else {
      set('write', key, prng.int(0, GAP_MS));
      if (prng.chance(400)) set('cas', key, prng.int(0, 10));
    }
  }
}

function* write(path: string, value: string): Program<OperationResult> {
  const { stat } = yield* zk.setData(path, value);
  return { type: 'ok', value, zxid: formatHex(stat.mzxid) };
}

/** The write depends on the version that was read, so a stale read cannot cause a wrong write. */
function* compareAndSet(path: string, value: readonly [string, string]): Program<OperationResult> {
  const [from, to] = value;
  let version = 0;
  const found = yield* readOrFail(function* () {
    const { data, stat } = yield* zk.getData(path);
    version = stat.version;
    return toText(data) === from ? { type: 'ok' } : { type: 'fail', error: 'ValueMismatch' };
  });
  if (found.type === 'fail') return { ...found, value };
  try {
    const { stat } = yield* zk.setData(path, to, version);
    return { type: 'ok', value, zxid: formatHex(stat.mzxid) };
  } catch (error) {
    if (!(error instanceof ZkError) || error.code !== 'BadVersion') throw error;
    return { type: 'fail', value, error: error.code };
  }
}

/** Writes, compare-and-set and quorum reads of registers, which must be linearizable. */
export const register: Workload = {
  name: 'register',
  title: 'Writes, compare-and-set, quorum reads and plain reads of a few registers',
  system: zookeeper,
  plan(params) {
    const clients = planClients(params, { paceMs: GAP_MS / 2, gapMs: GAP_MS }, drawClient);
    const longest = Math.max(0, ...clients.map(({ ops }) => ops.length));
    const keys = Math.ceil(longest / OPERATIONS_PER_GROUP) * KEYS_PER_GROUP;
    return { clients, workloadParams: { keys, clients: params.concurrency } };
  },
  *setup(params) {
    yield* ensureNode(DIR);
    for (let key = 0; key < numberParam(params, 'keys'); key++) yield* ensureNode(`${DIR}/${key}`);
    yield* ensureSyncNodes(numberParam(params, 'clients'));
  },
  operation: operationsOf('register', {
    write: (op) => write(pathOfKey(keyOf(op)), op.value as string),
    cas: (op) => compareAndSet(pathOfKey(keyOf(op)), op.value as readonly [string, string]),
    read: (op, { client }) =>
      readOrFail(function* () {
        const node = yield* quorumRead(pathOfKey(keyOf(op)), client, op.id);
        return { type: 'ok', value: registerValue(node), zxid: formatHex(node.zxid) };
      }),
    'plain-read': (op) =>
      readOrFail(function* () {
        const node = yield* zk.getData(pathOfKey(keyOf(op)));
        return { type: 'ok', value: registerValue(node), zxid: formatHex(node.zxid) };
      }),
  }),
  final: onEveryNode((params) => {
    const keys = numberParam(params, 'keys');
    return finalReads(Array.from({ length: keys }, (_, key) => `${DIR}/${key}`));
  }),
  goals: [mustSucceed('write', 'cas', 'read', 'plain-read')],
  checkers: registerCheckers,
};
