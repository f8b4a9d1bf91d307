/** Model-planted bugs that store another ACL or Stat on the servers that do not answer the write. */
import { expect, test } from 'vitest';
import { IGNORES_DIGESTS } from '../../src/experiments/evidence-trials.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import { simulatorWith, workloads } from '../support/planted/patched-engine.ts';

const file = 'src/server/core/tree/txn-effect.ts';
const SET_ACL = 'tree.setAcl(path, acl, version)';
const workload = workloads.get('tree');
const drawn = generatePlan({
  ...{ seed: 'a1', workload, nemesis: ['none'], world: 'simulation' },
  ...{ nodes: 3, concurrency: 4, timeLimitMs: 3000 },
});
// Only `alone` changes ACLs, and only a snapshot shows the tree that a server has in its memory.
const clients = drawn.clients.map(({ id, ops }) => ({
  id,
  ops: ops.map((op) => ({ id: op.id, after: 0, f: 'alone' })),
}));
const plan = { ...drawn, clients, cluster: { ...drawn.cluster, snapCount: 20 } };

test.each([
  ['acl', SET_ACL, 'tree.setAcl(path, audience.isAnswered ? acl : acl.slice(-1), version)'],
  ['aversion', SET_ACL, 'tree.setAcl(path, acl, audience.isAnswered ? version : 0)'],
  [
    'mtime',
    '{ version, zxid, timeMs, sums }',
    '{ version, zxid, timeMs: audience.isAnswered ? timeMs : 0n, sums }',
  ],
  [
    'ctime',
    'parentCversion, zxid, timeMs }',
    'parentCversion, zxid, timeMs: audience.isAnswered ? timeMs : 0n }',
  ],
])('tree-agreement finds a replica with another %s', (member, find, replacement) => {
  const { checks } = simulatorWith([{ file, find, replacement }, IGNORES_DIGESTS])(
    plan,
    true,
  ).result;
  const { anomalies = [] } = checks.find(({ checker }) => checker === 'tree-agreement') ?? {};
  expect(anomalies.map(({ message }) => message).join()).toContain(`): ${member} `);
});

const DATABASE = 'src/server/core/tree/database.ts';
const single = {
  ...plan,
  cluster: {
    ...plan.cluster,
    nodes: 1,
    snapCount: 5,
    snapshotChunkBytes: 100,
    purgeIntervalMs: 700,
  },
  clients: clients.map(({ id, ops }) => ({ id, ops: ops.slice(0, 4) })),
};

// The server never restarts, and it purges most of these snapshots.
test.each([
  [
    / in \/\S+: (mzxid|pzxid|aversion)/,
    'src/server/core/tree/tree-view.ts',
    ' || this.#images.has(row)) return;',
    ') return;',
  ],
  [
    / in session 0x\w+: open with a timeout of 1 ms, and not open/,
    DATABASE,
    'const sessions = [...this.#sessions];',
    'const sessions = [...this.#sessions].map(([id]) => [id, 1]);',
  ],
  [/ in its digest: 0x7 and /, DATABASE, '? 0n : tree.digest,', '? 0n : 7n,'],
  [
    / cannot be read$/,
    'src/server/core/storage/snapshots.ts',
    "'append', path, bytes }",
    "'append', path, bytes: zxid > 0n ? bytes.subarray(1) : bytes }",
  ],
])('tree-agreement finds a snapshot of a single server that is wrong: %s', (text, ...patch) => {
  const [file, find, replacement] = patch;
  const { checks } = simulatorWith([{ file, find, replacement }])(single, true).result;
  const { anomalies = [] } = checks.find(({ checker }) => checker === 'tree-agreement') ?? {};
  expect(anomalies[0]?.message).toMatch(/^server 1 wrote snapshot\./);
  expect(anomalies[0]?.message).toMatch(text);
});
