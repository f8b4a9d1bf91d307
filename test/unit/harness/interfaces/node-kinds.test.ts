/** Nodes that take no clients or no faults, and mistakes in their description. */
import { expect, test } from 'vitest';
import { checkSetFull } from '../../../../src/api/checker.ts';
import { defineSystem, defineWorkload } from '../../../../src/api/harness.ts';
import { prngStream } from '../../../../src/base/prng.ts';
import { generatePlan } from '../../../../src/harness/generate/generator.ts';
import { faultKinds } from '../../../../src/harness/nemesis/faults.ts';
import type { Plan } from '../../../../src/harness/plan/plan.ts';

function planOf(kind: (id: number) => unknown, nemesis: readonly string[]): Plan {
  const system = defineSystem({
    name: 's',
    ports: { client: 1 },
    kind: kind as never,
    program: () => ({ command: [] }),
    open() {},
  });
  const workload = defineWorkload(system, {
    name: 'w',
    draw: () => ({ f: 'add' }),
    operations: { add() {} },
    check: checkSetFull,
    pauseMs: 500,
  });
  return generatePlan({
    seed: '1',
    workload,
    nemesis,
    nodes: 3,
    concurrency: 1,
    timeLimitMs: 5000,
    world: 'process',
  });
}

test('damage is drawn among the nodes that faults may target', () => {
  const damage = [...faultKinds.values()]
    .filter(({ needs }) => needs.includes('damage'))
    .map(({ name }) => name);
  const { faults } = planOf((id) => ({ faults: id !== 3 }), damage);
  expect(new Set(faults.map(({ target }) => JSON.stringify(target)))).toEqual(
    new Set(['{"nodes":[2]}']),
  );
});

test.each(['1', '2', '3'])('a spared node stays in the larger half, with seed %s', (seed) => {
  const context = {
    victims: [2],
    exposed: [2],
    nodes: [1, 2, 3, 4, 5],
    params: {},
    prng: prngStream(seed, 'f'),
  };
  const effect = faultKinds.get('partition-halves')?.effect(context);
  expect([effect?.nodes, effect?.injections.length]).toEqual([[2], 8]);
});

test.each([
  [() => ({ clients: false }), 'no node of s takes clients'],
  [() => ({ faults: false }), 'no node of s takes faults'],
  [(id: number) => ({ faults: id > 1 }), 'needs 3 nodes that faults may target'],
  [() => ({ client: false }), 'fails for node 1'],
  [() => 'arbiter', 'fails for node 1'],
])('a kind that cannot work is refused: %#', (kind, message) => {
  expect(() => planOf(kind, ['partition-majorities-ring'])).toThrow(message);
});
