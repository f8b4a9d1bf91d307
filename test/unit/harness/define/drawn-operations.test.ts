/** A plan only describes the operations of a test file. They are generated when the run needs them. */
import { expect, test } from 'vitest';
import { checkUniqueIds } from '../../../../src/api/checker.ts';
import { defineSystem, defineWorkload } from '../../../../src/api/harness.ts';
import { generatePlan } from '../../../../src/harness/generate/generator.ts';
import { operationsOf } from '../../../../src/harness/interfaces/workload.ts';
import { planHash } from '../../../../src/harness/plan/plan-hash.ts';
import { formatPlan, parsePlan } from '../../../../src/harness/store/plan-file.ts';

const system = defineSystem({ module: './app.mjs' });
const draw = (random, id) => ({ f: 'generate', value: [id, random.int(0, 999)] });

function planned(members = {}, options = {}) {
  const workload = defineWorkload(system, { name: 'own', draw, check: checkUniqueIds, ...members });
  const sizes = { nodes: 1, concurrency: 2, timeLimitMs: 1000, ...options };
  const plan = generatePlan({ ...sizes, workload, seed: '1', nemesis: [], world: 'simulation' });
  const firstOf = (client, from = plan) => {
    const [first, second, third] = operationsOf(from, client, workload);
    return [first, second, third];
  };
  return { plan, workload, firstOf };
}

test('the size of a plan does not depend on the number or the size of its operations', () => {
  const large = () => ({ f: 'generate', value: 'v'.repeat(100_000) });
  const { plan } = planned({ draw: large }, { timeLimitMs: 900_000 });
  expect(formatPlan(plan, null).length).toBeLessThan(2000);
});

test('ids are unique, and their remainders do not depend on the client', () => {
  const { plan, workload } = planned({}, { concurrency: 5 });
  const ids = plan.clients.map((client) =>
    Array.from(operationsOf(plan, client, workload), ({ value: [id] }) => id),
  );
  expect(new Set(ids.flat()).size).toBe(ids.flat().length);
  for (const own of ids) expect(new Set(own.map((id) => id % 10)).size).toBe(10);
});

test('a stored plan without `mixesIds` gives the operations that it has always given', () => {
  const { plan, firstOf } = planned();
  for (const { generated } of plan.clients) delete generated.mixesIds;
  const stored = parsePlan(formatPlan(plan, null), 'plan.json');
  expect(firstOf(stored.clients[1], stored)).toEqual([
    { id: 'c1-0', after: 22, f: 'generate', value: [2, 120] },
    { id: 'c1-1', after: 0, f: 'generate', value: [4, 10] },
    { id: 'c1-2', after: 4, f: 'generate', value: [6, 890] },
  ]);
});

test('listed operations replace the first generated ones', () => {
  const { plan, firstOf } = planned();
  const [, ...rest] = firstOf(plan.clients[0]);
  const own = { id: 'own', f: 'generate' };
  expect(firstOf({ ...plan.clients[0], ops: [own] })).toEqual([own, ...rest]);
});

test('another draw function gives another hash', () => {
  const other = (random, id) => ({ f: 'generate', value: [id, random.int(0, 99)] });
  expect(planHash(planned({ draw: other }).plan)).not.toBe(planHash(planned().plan));
});

test('a run that would need too many operations is refused', () => {
  expect(() => planned({}, { timeLimitMs: 86_400_000, concurrency: 5 })).toThrow(
    'would need too many operations',
  );
});
