import { expect, test } from 'vitest';
import type { FaultRecord } from '../../../../src/harness/interfaces/result.ts';
import type { Plan } from '../../../../src/harness/plan/plan.ts';
import {
  describeLikelihood,
  likelihoods,
  neededFaults,
} from '../../../../src/harness/shrink/likelihood.ts';

const kill = { id: 'f1', kind: 'kill', nodes: [2], requested: 3.21e9 } as unknown as FaultRecord;

const resultOf = (withIt: number, without: number, faults = [kill]) => ({
  faults,
  checks: [],
  likelihood: {
    plan: { failed: withIt, runs: 10 },
    without: { f1: { failed: without, runs: 10 } },
  },
});

test.each([
  [9, 0, 'is needed'],
  [9, 2, 'helps'],
  [2, 0, 'may be needed'],
])('with %d failures, and %d without it, a fault %s', (withIt, without, need) => {
  expect(neededFaults(resultOf(withIt, without))).toEqual([kill]);
  expect(describeLikelihood(resultOf(withIt, without), 'server')).toEqual([
    `kill of server 2 at 3.210 s ${need}: ${without} of 10 runs fail without it`,
    `with it, ${withIt} of 10 runs with other seeds fail`,
  ]);
});

test('reruns that never fail are no evidence for a fault, least of all one after the violation', () => {
  const usual = '0 of 10 runs with other seeds fail';
  expect(describeLikelihood(resultOf(0, 0), 'server')).toEqual([
    'kill of server 2 at 3.210 s may be needed: shrinking did not remove it',
    `with it, ${usual}`,
  ]);
  const anomalies = [{ kind: 'early', message: 'it shows', entries: [], time: 3e9 }];
  const checks = [{ checker: 'some', verdict: 'violation', summary: '', anomalies }];
  expect(describeLikelihood({ ...resultOf(0, 0), checks }, 'server')).toEqual([
    `no single fault was found to be needed: ${usual}`,
    'the shrunk run has kill of server 2 at 3.210 s',
  ]);
});

test('a fault after an acknowledged write may be needed to lose that write', () => {
  const anomalies = [{ kind: 'lost', message: 'it is lost', entries: [], time: 3e9 }];
  const loss = { lost: 1, acknowledged: 1, entries: [] };
  const checks = [{ checker: 'some', verdict: 'violation', summary: '', anomalies, loss }];
  expect(neededFaults({ ...resultOf(0, 0), checks })).toEqual([kill]);
});

test('a violation is not certain before the fault that makes it so', () => {
  const result = resultOf(10, 0, [{ ...kill, applied: 3.214e9 }]);
  const certainty = { time: 3.212e9, curve: [{ time: 3.212e9, failed: 4, runs: 4 }] };
  expect(describeLikelihood({ ...result, certainty }, 'server').at(-1)).toBe(
    'the failure became certain at 3.214 s: 4 of 4 reruns from then on fail',
  );
});

test('a fault that makes no clear difference is not listed', () => {
  expect(neededFaults(resultOf(10, 9))).toEqual([]);
  expect(describeLikelihood(resultOf(10, 9), 'server')).toEqual([
    'no fault is needed: 10 of 10 runs with other seeds fail',
  ]);
});

test('a fault that was never left out is not called needless', () => {
  const [sentence] = describeLikelihood(resultOf(10, 9, [{ ...kill, id: 'last' }]), 'server');
  expect(sentence).toMatch(/^no single fault was found to be needed/);
});

test('only whole rounds are counted', () => {
  const plan = { seed: '1', faults: [{ id: 'f1' }, { id: 'f2' }] } as unknown as Plan;
  const known = [...likelihoods(plan, ({ faults }) => faults.some(({ id }) => id === 'f2'))];
  const [all, none] = [
    { failed: 1, runs: 1 },
    { failed: 0, runs: 1 },
  ];
  const first = { plan: all, without: { f1: all, f2: none } };
  expect(known.slice(0, 5)).toEqual([undefined, undefined, first, first, first]);
  expect(known.at(-1)?.plan).toEqual({ failed: 10, runs: 10 });
});
