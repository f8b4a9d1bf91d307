/** Random plans on the unpatched server: no violation, and no seed with two traces. Each run is checked against the model of ZAB too. */

import { expect, test } from 'vitest';
import { usualFaults } from '../../src/harness/generate/phase-table.ts';
import { contextFor } from '../../src/jobs/engine/run-context.ts';
import { runMany } from '../../src/jobs/runs/run-series.ts';
import { testbed } from '../../src/main-job/testbeds/built-in.ts';
import { workloads } from '../../workloads/index.ts';
import { sized } from '../support/setup/size.ts';

test('the unpatched server passes random plans, with one trace for each seed', async () => {
  const context = contextFor(testbed);
  const request = {
    seed: '1a57',
    workloads: [...workloads.keys()],
    nemesis: usualFaults,
    concurrency: 4,
    timeLimitMs: 8000,
    budgetMs: Number.POSITIVE_INFINITY,
    maxRuns: sized(4, 5000),
    twicePerMille: 1000,
  };
  const outcome = await runMany(request, 'simulation', context);
  const { results, portfolio } = outcome;
  const runs = request.maxRuns;
  const problems = results
    .filter(({ verdict }) => verdict !== 'pass' && verdict !== 'not-exercised')
    .map(({ seed, workload, verdict, sentence }) => `${seed} ${workload} ${verdict}: ${sentence}`);
  expect(problems).toEqual([]);
  expect(outcome.nondeterministic).toEqual([]);
  expect(portfolio.filter(({ secondTraceHash }) => secondTraceHash)).toHaveLength(runs);
  // A few runs cannot reach every goal. The main job requires them all of its plans.
  expect(outcome.goals.filter(({ count }) => count < sized(0, 1))).toEqual([]);
  expect(results.filter(({ verdict }) => verdict === 'pass').length).toBeGreaterThan(0.95 * runs);
});
