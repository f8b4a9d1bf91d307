import { expect, test } from 'vitest';
import type { RunResult } from '../../../../src/harness/interfaces/result.ts';
import type { Plan } from '../../../../src/harness/plan/plan.ts';
import { type FailedRun, shrinkPlan } from '../../../../src/harness/shrink/shrink.ts';
import { timed } from '../../../support/harness/fault-timing.ts';

function planOf(faults: number, clients: number, ops: number): Plan {
  return {
    v: 1,
    seed: '1',
    workload: 'register',
    workloadParams: {},
    cluster: {
      nodes: 3,
      tickTimeMs: 200,
      initLimit: 5,
      syncLimit: 5,
      snapCount: 50,
      commitLogCount: 9,
    },
    knobs: {
      sessionTimeoutMs: 2000,
      operationTimeoutMs: 5000,
      timeLimitMs: 5000,
      simulation: {
        networkLatencyMs: [0, 1],
        diskLatencyMs: [0, 1],
        splitPerMille: 0,
        tornPerMille: 0,
        lostPerMille: 0,
      },
    },
    clients: Array.from({ length: clients }, (_, id) => ({
      id,
      ops: Array.from({ length: ops }, (__, index) => ({ id: `c${id}-${index}`, f: 'write' })),
    })),
    faults: Array.from({ length: faults }, (_, index) => ({
      id: `f${index}`,
      kind: 'kill',
      target: { pick: 'any' },
      params: {},
      ...timed(index * 100),
    })),
    final: { settleMs: 100, timeoutMs: 1000 },
  };
}

const idsOf = ({ clients }: Plan): string[] =>
  clients.flatMap(({ ops }) => ops.map(({ id }) => id));

const STARTED_MS = 1000;

/** A run in which every client begins one operation each 10 ms. It fails when the last of `needed` has begun. */
function runOf(plan: Plan, needed: readonly string[]): FailedRun | undefined {
  const begun = plan.clients.flatMap(({ ops }) =>
    ops.map(({ id, at }, index) => ({ id, atMs: at ?? 10 * index })),
  );
  const faults = plan.faults.map(({ id, at = 0 }) => ({ id, atMs: at }));
  const all = [...begun, ...faults];
  const found = needed.map((id) => all.find((one) => one.id === id)?.atMs);
  if (found.includes(undefined)) return undefined;
  const failedMs = Math.max(0, ...(found as number[])) + 1;
  const ns = (ms: number): number => (STARTED_MS + ms) * 1e6;
  const anomaly = { kind: 'lost', message: 'it is lost', entries: [], time: ns(failedMs) };
  return {
    result: {
      verdict: 'violation',
      checks: [{ checker: 'one', verdict: 'violation', anomalies: [anomaly] }],
      faults: faults.map(({ id, atMs }) => ({ id, requested: ns(atMs) })),
    } as unknown as RunResult,
    history: [
      { index: 0, process: 'nemesis', type: 'info', f: 'phase', value: 'workload', time: ns(0) },
      ...begun.map(({ id, atMs }, index) => ({
        ...{ index: index + 1, process: 0, type: 'invoke' as const, f: 'write', op: id },
        time: ns(atMs),
      })),
    ],
  };
}

test('a plan shrinks to the fault and the operations that fail it, and ends there', () => {
  const needed = ['f5', 'c1-3', 'c2-17'];
  const plan = planOf(9, 4, 80);
  let tries = 0;
  const fails = (candidate: Plan) => {
    tries++;
    return runOf(candidate, needed);
  };
  const shrunk = shrinkPlan(plan, runOf(plan, needed) as FailedRun, fails, () => true);
  expect(shrunk.plan.faults.map(({ id }) => id)).toEqual(['f5']);
  expect(idsOf(shrunk.plan)).toEqual(['c1-3', 'c2-17']);
  expect(shrunk.plan.knobs.timeLimitMs).toBeLessThan(600);
  expect(shrunk.isMinimal).toBe(true);
  expect(shrunk.tries).toBe(tries);
  expect(tries).toBeLessThan(100);
});

test('a violation that needs neither faults nor operations shrinks to an empty plan', () => {
  const plan = planOf(9, 4, 80);
  const fails = (candidate: Plan) => runOf(candidate, []);
  const shrunk = shrinkPlan(plan, runOf(plan, []) as FailedRun, fails, () => true);
  expect(shrunk.plan.faults).toEqual([]);
  expect(shrunk.plan.clients).toEqual([]);
  expect(shrunk.tries).toBeLessThan(10);
});

test('a spent budget keeps the smallest plan that was seen to fail, and says so', () => {
  let left = 3;
  const plan = planOf(9, 2, 2);
  const fails = (candidate: Plan) => runOf(candidate, ['f5']);
  const shrunk = shrinkPlan(plan, runOf(plan, ['f5']) as FailedRun, fails, () => left-- > 0);
  expect(fails(shrunk.plan)).toBeDefined();
  expect(shrunk.isMinimal).toBe(false);
  expect(shrunk.tries).toBe(3);
});
