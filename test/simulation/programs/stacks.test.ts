/** Broken connections, a program as a service, and the steps around the workload of a test file. */
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { generatePlan } from '../../../src/harness/generate/generator.ts';
import { runSimulated } from '../../../src/harness/run/one-run.ts';
import { counter } from '../../../workloads/counter/workload.ts';
import { SERVICE_FAULTS } from '../../support/controls/service-faults.ts';
import { simulatorOf, withoutIdleTime } from '../../support/programs/test-files.ts';
import { LISTS } from '../../support/stacks/run.ts';

async function resultOf(workload: string, nodes: number, nemesis: string[] = [], file = LISTS) {
  const run = await simulatorOf(file, nemesis, workload, withoutIdleTime);
  return (await run('1', { nodes, concurrency: 2, timeLimitMs: 3000 })).result;
}

test.each([
  ['clients', 1, []],
  ['peers', 2, []],
  ['service', 1, ['db-lose-reply']],
])('a lost reply on a link with %s shows a repeated write', async (workload, nodes, nemesis) => {
  const { sentence, faults } = await resultOf(workload, nodes, nemesis);
  expect(sentence).toContain('took effect more than once');
  expect(faults.filter(({ verified, healVerified }) => !verified || !healVerified)).toEqual([]);
});

test('each fault of a service is verified, and none loses a flushed write', async () => {
  // These nodes have no timeout.
  const names = SERVICE_FAULTS.flatMap((fault) => (fault === 'blackhole' ? [] : `db-${fault}`));
  const { verdict, faults } = await resultOf('idempotent', 2, names);
  expect(verdict).toBe('pass');
  expect(new Set(faults.filter(({ verified }) => verified).map(({ kind }) => kind))).toEqual(
    new Set(names),
  );
});

test('a power loss of a service takes its unflushed writes', async () => {
  expect((await resultOf('unflushed', 1, ['db-power-loss'])).sentence).toMatch(/\blost\b/);
});

test('bootstrap runs once, before any node has a role', async () => {
  expect(await resultOf('bootstrap', 1)).toMatchObject({ verdict: 'pass' });
  expect(await resultOf('failed-bootstrap', 1)).toMatchObject({
    verdict: 'harness-error',
    sentence: expect.stringContaining('bootstrap() failed: no quorum'),
  });
});

test('a node that stays down hides no loss', async () => {
  const { checks } = await resultOf('stays-down', 2);
  const failed = checks
    .filter(({ verdict }) => verdict === 'violation')
    .map(({ checker }) => checker);
  expect(failed).toEqual(['set-full', 'servers-lived', 'availability']);
});

test.each(['read', 'look'])('a paused leader gets a fresh %s after the failover', async (name) => {
  const { sentence, goals } = await resultOf(name, 2, [], join(dirname(LISTS), 'woken-test.mjs'));
  expect(sentence).toBe('Assertion failed: a read was stale');
  expect(goals.find((goal) => goal.name.includes('old leader'))?.count).toBeGreaterThan(0);
});

test('no drawn reset disturbs the questions to an old leader', async () => {
  const run = await simulatorOf(join(dirname(LISTS), 'woken-test.mjs'), ['pause', 'reset'], 'read');
  const { faults } = (await run('1', { nodes: 2, timeLimitMs: 10_000, isNemesisChosen: true }))
    .result;
  const failover = faults.find(({ newLeader }) => newLeader !== undefined);
  const next = faults.find((one) => one.kind === 'reset' && one.requested > failover.requested);
  expect(next.requested).toBe(failover.healVerified);
});

test('ZooKeeper survives broken connections', () => {
  const sizes = { nodes: 3, concurrency: 3, timeLimitMs: 10_000 };
  const plan = generatePlan({
    ...sizes,
    seed: '1',
    workload: counter,
    world: 'simulation',
    nemesis: ['reset', 'lose-reply'],
  });
  const { result } = runSimulated(plan, counter, { now: () => 0, commit: null });
  expect(result.sentence).toMatch(/0 violations.* [2-9] faults verified/);
});

test('a node that cannot start without its service is started again, but no longer than that is down', async () => {
  const { verdict, reasons } = await resultOf('needs-service', 1);
  expect({ verdict, reasons }).toEqual({
    verdict: 'pass',
    reasons: expect.arrayContaining([
      'node 1 exited at startup during db-kill, and was started again',
    ]),
  });
  expect((await resultOf('starts-once', 1)).sentence).toMatch(/^Crash: .*it starts only once/);
});

test.each([
  ['kill', 'after-exit'],
  ['pause', 'after-exit'],
  ['pause', 'before-restart'],
])('a %s of a node that has just failed to start is no error: %s', async (fault, when) => {
  const { verdict, sentence, faults } = await resultOf(`${fault}-${when}`, 1);
  expect(verdict, sentence).toBe('pass');
  expect(faults[2]).toMatchObject({ kind: fault, isMissed: true });
});
