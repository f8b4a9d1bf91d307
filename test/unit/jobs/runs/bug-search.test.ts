/** A run without a verdict is repeated, and never counts as a miss. */
import { expect, test } from 'vitest';
import { searchPlans } from '../../../../src/jobs/runs/bug-search.ts';
import { planOf } from '../../../../src/systems/zookeeper/scenarios/job-scenario.ts';
import { workloads } from '../../../../workloads/index.ts';
import { briefScenario } from '../../../support/harness/job-plans.ts';

const plan = planOf(briefScenario([]), { seed: '1', workloads, world: 'simulation' });

test.each([
  [['pass'], 'missed'],
  [['unknown', 'pass'], 'missed'],
  [['unknown', 'violation'], 'violation'],
  [['unknown', 'unknown'], 'undecided'],
])('a plan that ends as %j is %s', async (verdicts, outcome) => {
  const left = [...verdicts];
  const call = async () => ({ result: { verdict: left.shift(), sentence: 'Why.', checks: [] } });
  const options = { world: 'simulation', pool: { size: 1, call } };
  const found = await searchPlans([plan], options, { signal: new AbortController().signal });
  expect(found).toMatchObject({ outcome, runs: 1 });
  expect(left).toEqual([]);
});
