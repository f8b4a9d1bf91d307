/** Databases with replicas or a pooler. Each bug is found, and its fixed version passes the same faults. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';
import { runStack } from '../support/stacks/run.ts';

const FILE = join(import.meta.dirname, '../support/stacks/replicas-test.mjs');
const LOSS =
  /the service db lost about \d+ acknowledged writes in a failover, because its replication is asynchronous/;

const simulate = (workload: string, nemesis: string, environment = {}) =>
  runStack(
    FILE,
    `--world simulation --shrink-budget 0 --nodes 2 --workload ${workload} --nemesis ${nemesis}`,
    environment,
  );

test.each([
  ['session-lock', 'none --time-limit 8s', /is behind PgBouncer in transaction mode/],
  ['failover', 'db-promote', LOSS],
  ['redis-failover', 'db-promote', LOSS],
])('%s is found under %s, and its fix passes', async (workload, nemesis, expected) => {
  const broken = await simulate(workload, nemesis);
  expect(broken.output).toContain('VIOLATION');
  expect(broken.output).toMatch(expected);

  const fixed = await simulate(workload, nemesis, { FIXED: '1' });
  expect(fixed.output).toContain('✓ PASS');
  expect(fixed.run.readResult().reasons.join()).not.toMatch(/asynchronous|PgBouncer/);
});

test('a stale read is found and not blamed on a later failover, and its fix passes', async () => {
  const { output, verified } = await simulate('stale-read', 'db-lag,db-promote');
  expect(
    verified()
      .map(({ kind }) => kind)
      .slice(0, 2),
  ).toEqual(['db-lag', 'db-promote']);
  expect(output).toMatch(/VIOLATION +Stale read/);
  expect(output).not.toMatch(LOSS);

  const fixed = await simulate('stale-read', 'db-lag', { FIXED: '1' });
  expect(fixed.output).toContain('✓ PASS');
  expect(fixed.run.readResult().reasons.join()).not.toMatch(/asynchronous|PgBouncer/);
});

test('two synchronous replicas survive promotions and crashes, and the run repeats', async () => {
  const environment = { FIXED: '1', REPLICAS: '2' };
  const nemesis = 'db-promote,db-power-loss,db-cut';
  const { output, folder, verified } = await simulate('failover', nemesis, environment);
  expect(output).toContain('✓ PASS');
  expect(new Set(verified().map(({ kind }) => kind))).toEqual(new Set(nemesis.split(',')));

  const replayed = await runUmpire(folder, ['replay', 'store/latest'], environment);
  expect(replayed.output).toContain('REPLAYED bit by bit');
});

test.each(['failover', 'redis-failover'])(
  'real servers lag and are promoted in %s',
  async (workload) => {
    const options = `--world process --nodes 1 --workload ${workload} --nemesis db-lag,db-promote`;
    const { output, verified } = await runStack(FILE, options, { FIXED: '1' });
    expect(output).toContain('✓ PASS');
    expect(verified().map(({ evidence }) => evidence)).toEqual(
      expect.arrayContaining([
        expect.stringContaining('db has promoted db-2'),
        expect.stringContaining('link db→db-2 delayed by'),
      ]),
    );
  },
);
