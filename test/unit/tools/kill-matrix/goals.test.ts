import { expect, test } from 'vitest';
import { withGoals } from '../../../../tools/kill-matrix/goals.ts';

const missed = { outcome: 'missed', sentence: '' };
const resultOf = (count) => ({
  verdict: 'pass',
  workload: 'lock',
  reasons: [],
  goals: [{ name: 'leader changed', isOwed: false, count }],
});

test('a bug counts as noticed if no plan of the job reaches a goal', () => {
  expect(withGoals(missed, [0, 1].map(resultOf), ['lock'])).toBe(missed);
  expect(withGoals(missed, [0, 0].map(resultOf), ['lock'])).toEqual({
    outcome: 'not-exercised',
    sentence: 'Never reached in these runs: leader changed.',
  });
});
