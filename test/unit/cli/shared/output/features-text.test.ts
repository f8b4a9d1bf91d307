import { expect, test } from 'vitest';
import type { RunResult } from '../../../../../src/api/harness.ts';
import { featuresSummary } from '../../../../../src/cli/shared/output/features-text.ts';

test('the summary shows how often a feature was used, and that another one never was', () => {
  const run = (goals: Readonly<Record<string, number>>) => ({
    goals: Object.entries(goals).map(([name, count]) => ({ name, isOwed: false, count })),
  });
  const [deleted, changed] = ['node deleted after its TTL', 'members of the ensemble changed'];
  const runs = [run({ [deleted]: 2, [changed]: 0 }), run({ [deleted]: 3 }), run({ [deleted]: 0 })];
  const lines = featuresSummary(runs as unknown as readonly RunResult[]);
  expect(lines).toContain('✓ node deleted after its TTL: 5 times, in 2 of 3 runs');
  expect(lines).toContain('○ members of the ensemble changed: 0 times, in 0 of 1 runs');
});
