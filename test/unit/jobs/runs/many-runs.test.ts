import { expect, test } from 'vitest';
import type { RunResult } from '../../../../src/harness/interfaces/result.ts';
import { judgeMany } from '../../../../src/jobs/runs/many-runs.ts';

const run = (workload: string, goals: Readonly<Record<string, number>>): RunResult => {
  const owed = Object.entries(goals).map(([name, count]) => ({ name, count, isOwed: true }));
  const verdict = owed.every(({ count }) => count > 0) ? 'pass' : 'not-exercised';
  return {
    workload,
    verdict,
    goals: owed,
    planHash: '',
    reasons: [],
    sentence: '',
  } as unknown as RunResult;
};
const verdictOf = (...results: readonly RunResult[]) =>
  judgeMany({ results, selfCheck: [], goals: [], nondeterministic: [], otherReasons: [] } as never)
    .verdict;

test('a fault that met no operations is made up for by a run of any workload, an operation by the same one', () => {
  const fault = 'fault kill verified and met operations';
  const late = run('lock', { [fault]: 0 });
  expect(verdictOf(late)).toBe('not-exercised');
  expect(verdictOf(late, run('queue', { [fault]: 1 }))).toBe('pass');
  const idle = run('lock', { 'operation read succeeded': 0 });
  expect(verdictOf(idle, run('queue', { 'operation read succeeded': 1 }))).toBe('not-exercised');
  expect(verdictOf(idle, run('lock', { 'operation read succeeded': 1 }))).toBe('pass');
});

test('a note names its first run, unless all runs have it', () => {
  const results = [
    { ...run('lock', {}), seed: '1', faults: [], reasons: ['in all'] },
    { ...run('lock', {}), seed: '2', faults: [], reasons: ['in all', 'in one'] },
  ];
  const many = { results, selfCheck: [], goals: [], nondeterministic: [], otherReasons: [] };
  expect(judgeMany(many).remarks).toEqual(['in all', 'in one (lock, seed 2)']);
});
