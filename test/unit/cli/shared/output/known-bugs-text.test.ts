import { expect, test } from 'vitest';
import type { RunResult } from '../../../../../src/api/harness.ts';
import { knownBugsSummary } from '../../../../../src/cli/shared/output/known-bugs-text.ts';

const run = (...anomalies: readonly object[]): RunResult =>
  ({ checks: [{ anomalies }] }) as unknown as RunResult;

test('known bugs are counted by run, and nothing is said where there are none', () => {
  const early = { knownBugs: ['ZOOKEEPER-4685'] };
  const lost = { knownBugs: ['ZOOKEEPER-4646'] };
  expect(knownBugsSummary([run(early, lost, lost), run(), run(lost)])).toEqual([
    '✕ known bugs of the servers: ZOOKEEPER-4646 in 2, ZOOKEEPER-4685 in 1 of 3 runs',
  ]);
  expect(knownBugsSummary([run({ message: 'another mistake' })])).toEqual([]);
});
