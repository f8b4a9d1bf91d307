/** The line about conformance, also for portfolios that store most of their runs without details. */
import { expect, test } from 'vitest';
import type { RunResult } from '../../../../../src/api/harness.ts';
import { conformanceSummary } from '../../../../../src/cli/shared/output/conformance-text.ts';
import type { SimulationRun } from '../../../../../src/jobs/engine/engine.ts';
import { portfolioRun } from '../../../../../src/jobs/runs/tally.ts';

const checked = {
  verdict: 'pass',
  faults: [],
  goals: [],
  durationMs: 100,
  checkMs: { conformance: 10 },
  checks: [{ checker: 'conformance', verdict: 'pass', looked: 7, summary: '' }],
} as unknown as RunResult;

test('counts the runs whose details were not kept', () => {
  const runAt = (index: number): RunResult =>
    portfolioRun(index, { result: checked } as SimulationRun).result;
  const results = Array.from({ length: 1_500 }, (_, index) => runAt(index));
  expect(conformanceSummary(results)).toEqual([
    '✓ conformance: 1,000 of 1,000 runs are behaviours of the model of ZAB, 7,000 events and messages, ' +
      '10.0 % of their time; 500 more runs passed all checks',
  ]);
});

test('says nothing where no run was checked', () => {
  expect(conformanceSummary([{ ...checked, checks: [] }])).toEqual([]);
});

test('says how many runs were followed only in part', () => {
  const excused = { 'the event follows a step that the model lacks': 7 };
  const partial = { ...checked, checks: [{ ...checked.checks[0], excused }] };
  expect(conformanceSummary([checked, partial])[0]).toContain('; 1 of them only up to a step');
});
