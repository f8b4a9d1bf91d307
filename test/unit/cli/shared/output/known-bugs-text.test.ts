import { expect, test } from 'vitest';
import type { RunResult } from '../../../../../src/api/harness.ts';
import { knownBugsSummary } from '../../../../../src/cli/shared/output/known-bugs-text.ts';

const run = (...messages: readonly string[]): RunResult =>
  ({ checks: [{ anomalies: messages.map((message) => ({ message })) }] }) as unknown as RunResult;

test('known bugs are counted by run, and nothing is said where there are none', () => {
  const early = 'it sent UPTODATE (ZOOKEEPER-4685)';
  const lost = 'it came back with less (ZOOKEEPER-4646, fixed in 3.9.2)';
  expect(knownBugsSummary([run(early, lost, lost), run(), run(lost)])).toEqual([
    '✕ known bugs of the servers: ZOOKEEPER-4646 in 2, ZOOKEEPER-4685 in 1 of 3 runs',
  ]);
  expect(knownBugsSummary([run('another mistake')])).toEqual([]);
});
