import { expect, test } from 'vitest';
import { isWorse, mergeVerdicts, verdicts } from '../../../../src/checker/verdict.ts';
import { exitCodeOf } from '../../../../src/jobs/summary/exit-code.ts';

test('the worse verdict wins, in any order', () => {
  expect(mergeVerdicts([])).toBe('pass');
  expect(mergeVerdicts(['pass', 'not-exercised', 'unknown'])).toBe('unknown');
  expect(mergeVerdicts(['unknown', 'not-exercised', 'pass'])).toBe('unknown');
  expect(mergeVerdicts(['harness-error', 'violation', 'unknown'])).toBe('violation');
  expect(mergeVerdicts(['unknown', 'harness-error'])).toBe('harness-error');
  expect(isWorse('pass', 'pass')).toBe(false);
});

test('exit codes, from the worst verdict to the best', () => {
  expect(verdicts.map((verdict) => exitCodeOf(verdict))).toEqual([1, 5, 2, 3, 0]);
  // One seed gave two traces.
  expect(verdicts.map((verdict) => exitCodeOf(verdict, true))).toEqual([1, 5, 4, 4, 4]);
});
