import { expect, test } from 'vitest';
import { defineSystem, defineWorkload } from '../../../../src/api/harness.ts';
import { zookeeper } from '../../../../src/api/services.ts';
import { generatePlan } from '../../../../src/harness/generate/generator.ts';
import { systemCauses } from '../../../../src/harness/interfaces/observer.ts';

const plain = { name: 'app', ports: { http: 1 }, program: () => ({ command: [] }), open: () => 0 };
const role = async () => 'leader' as const;

test('explains a wrong definition', () => {
  expect(() => defineSystem({ ...plain, uses: { zk: zookeeper as never } })).toThrow(
    'object of services',
  );
  expect(() => defineSystem({ ...plain, uses: { clock: zookeeper() } })).toThrow(
    'the name "clock"',
  );
  expect(() => defineSystem({ ...plain, singleLeader: true })).toThrow('role');
  expect(() => zookeeper({ servers: 0 })).toThrow('from 1 to 9');
  expect(() => zookeeper({ nodes: 3 } as never)).toThrow('takes { servers, settings }');
});

test('only a system with services is checked for two leaders by default', () => {
  const uses = { zk: zookeeper() };
  const choices = [{}, { singleLeader: true }, { uses }, { uses, singleLeader: false }];
  const counts = choices.map(
    (more) => systemCauses(defineSystem({ ...plain, role, ...more })).length,
  );
  expect(counts).toEqual([0, 1, 1, 0]);
});

test('an expiry waits for a new leader, and a partition between the nodes does not', () => {
  const workload = defineWorkload(defineSystem({ ...plain, role, uses: { zk: zookeeper() } }), {
    name: 'idle',
    pauseMs: 1000,
    draw: () => ({ f: 'ask' }),
    operations: { ask() {} },
    check: () => [],
  });
  const { faults } = generatePlan({
    seed: '1',
    workload,
    nemesis: ['partition-one', 'zk-expire'],
    nodes: 3,
    concurrency: 1,
    timeLimitMs: 10_000,
    world: 'process',
  });
  expect(faults.filter(({ end }) => end.on === 'failover')).toMatchObject([
    { kind: 'zk-expire', target: { pick: 'leader' } },
  ]);
});
