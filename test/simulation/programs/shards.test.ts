/** Groups with a leader each, the long partition, and progress after a failover. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { defineSystem, defineWorkload } from '../../../src/api/harness.ts';
import { toldOf } from '../../support/harness/told.ts';
import { simulatorOf } from '../../support/programs/test-files.ts';

const FILE = join(import.meta.dirname, '../../support/stacks/shards-test.mjs');
const lengthOf = ({ applied, healed }) => (healed - applied) / 1e9;

async function resultOf(name, nemesis, options = {}) {
  const run = await simulatorOf(FILE, nemesis, name);
  return (await run('1', { nodes: 6, concurrency: 6, file: FILE, ...options })).result;
}

test.each(['correct', 'two-groups'])('%s: a failover is one within a group', async (name) => {
  const { verdict, sentence, faults } = await resultOf(name, ['partition-one'], {
    ...(name === 'two-groups' && { nodes: 3 }),
    failoverMs: 5000,
  });
  expect(verdict, sentence).toBe('pass');
  const { nodes, newLeader } = faults.find((fault) => fault.newLeader !== undefined);
  expect(newLeader).toBe(nodes[0] + 1);
});

test('the leaders of two groups are no change of the leader', async () => {
  const { sentence } = await resultOf('correct', ['partition-one'], { faultLengthMs: 300 });
  expect(sentence).toContain('never reached: the leader changed');
});

test.each([
  ['none', / 0 violations/],
  ['partition-one', /^Split brain: nodes (1 and 2|4 and 5) both claimed to lead the group [12] /],
])('`singleLeader` compares the leaders of each group, under %s', async (fault, sentence) => {
  expect((await resultOf('single-leader', [fault])).sentence).toMatch(sentence);
});

test.each([
  ['no-groups', 'or one in each group if `role` returns { role, group }'],
  ['all-lead', 'the group 1 needs one leader, and has node 1 leader, node 2 leader'],
])('a start with %s names the rule', async (name, text) => {
  expect((await resultOf(name, ['none'])).reasons.join()).toContain(text);
});

test.each(['partition-one', 'pause'])(
  'clients have to follow a failover under %s',
  async (fault) => {
    expect(
      toldOf(await resultOf('keeps-old-leader', [fault], { nodes: 3, concurrency: 3 })),
    ).toMatch(
      new RegExp(
        `^Unavailable: node [23] stopped responding at .* node 2 had taken over during ${fault} of node 1`,
      ),
    );
  },
);

test.each([
  ['correct-keys', / 0 violations/],
  ['one-key-stuck', /^Unavailable: node [23] stopped serving echo of the key led at /],
])('%s: the answers for one key do not count for another', async (name, sentence) => {
  expect(toldOf(await resultOf(name, ['pause'], { nodes: 3, concurrency: 3 }))).toMatch(sentence);
});

test.each([
  [3000, 'nothing shows a failover'],
  ['Never', 'must be a whole number'],
])('failoverProgressMs %s is refused for a system without roles', (failoverProgressMs, text) => {
  const system = defineSystem({ module: join(FILE, '../shards.mjs') });
  const members = { name: 'echo', draw: () => ({ f: 'echo' }), check() {}, failoverProgressMs };
  expect(() => defineWorkload(system, members)).toThrow(text);
});

test('a pass says that a scripted fault was too short to judge progress', async () => {
  const { verdict, reasons } = await resultOf('short-script', [], {
    nodes: 3,
    concurrency: 3,
    isNemesisChosen: false,
  });
  expect(verdict).toBe('pass');
  expect(reasons.join()).toMatch(/pause of node 1 ended while calls to node [23] still failed/);
});

test.each([
  ['may-wait', 3],
  ['keeps-old-leader', 2],
])('%s may wait for its old leader with %i nodes', async (name, nodes) => {
  expect((await resultOf(name, ['pause'], { nodes, concurrency: 3 })).verdict).toBe('pass');
});

test.each(['correct', 'equal'])('%s: the default run cuts a leader off for long', async (name) => {
  const options = { nodes: 3, concurrency: 3, hasPhases: true, timeLimitMs: 90_000 };
  const { verdict, sentence, faults } = await resultOf(name, ['partition-one', 'kill'], options);
  expect(verdict, sentence).toBe('pass');
  const long = faults.filter((fault) => lengthOf(fault) >= 16);
  expect(long).toMatchObject([{ kind: 'partition-one', nodes: [1] }, { kind: 'kill' }]);
  expect(lengthOf(long[0])).toBeGreaterThanOrEqual(24);
});
