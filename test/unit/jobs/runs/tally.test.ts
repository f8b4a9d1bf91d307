/** The tally of a portfolio: many runs of many machines, in any order. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { RunResult } from '../../../../src/api/harness.ts';
import type { Verdict } from '../../../../src/checker/verdict.ts';
import { type KeptRun, type PortfolioRun, Tally } from '../../../../src/jobs/runs/tally.ts';

const verdicts: readonly Verdict[] = ['pass', 'violation', 'not-exercised', 'harness-error'];

function runAt(index: number): PortfolioRun {
  const result = {
    workload: index % 2 === 0 ? 'lock' : 'queue',
    verdict: verdicts[index % 4],
    seed: `5eed-${index}`,
    checks: [{ checker: index === 37 ? 'rare' : 'usual', verdict: 'violation', anomalies: [] }],
    traceHash: `t${index}`,
    goals: [{ name: `goal ${index % 3}`, isOwed: false, count: index % 5 }],
  } as unknown as RunResult;
  // Of the runs that ran twice, the one with number 9 gave another trace.
  const secondTraceHash = index === 9 ? 'other' : `t${index}`;
  return {
    index,
    result,
    operations: index,
    simulatedMs: 1000,
    ...(index % 3 === 0 ? { secondTraceHash } : {}),
  };
}

function tallyOf(runs: readonly PortfolioRun[]) {
  const tally = new Tally(['lock', 'queue']);
  for (const run of runs) {
    tally.add(run);
    tally.keep({ index: run.index, result: run.result } as KeptRun);
  }
  return tally.close({ coverage: 0, planned: runs.length });
}

const runs = Array.from({ length: 40 }, (_, index) => runAt(index));

test('the same runs give the same tally in any order', async () => {
  const expected = tallyOf(runs);
  expect(expected).toMatchObject({
    runs: 40,
    operations: 780,
    ranTwice: 14,
    nondeterministic: ['5eed-9'],
  });
  // Eight violations are kept, and so is the first failure of each other property.
  expect(expected.kept.map(({ index }) => index)).toEqual([1, 3, 5, 9, 13, 17, 21, 25, 29, 37]);
  const orders = fc.shuffledSubarray(runs, { minLength: runs.length });
  await fc.assert(
    fc.property(orders, (order) => {
      expect(tallyOf(order)).toEqual(expected);
    }),
  );
});

test('a run that comes twice counts once', () => {
  const { kept: _, ...once } = tallyOf(runs);
  expect(tallyOf([...runs, ...runs])).toMatchObject(once);
});
