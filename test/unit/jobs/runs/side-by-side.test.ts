/** Runs that share something must not make a plan look guilty. */
import { expect, test } from 'vitest';
import { SideBySide } from '../../../../src/jobs/runs/side-by-side.ts';

const [quiet, killing] = [{ faults: [] }, { faults: ['kill'] }];

/** `fails` gets a plan, and whether other runs are under way beside it. */
async function firstFailure(fails) {
  const nodes = new SideBySide(
    'process',
    { verdict: 'violation', checks: [] },
    { progress: { line() {} } },
  );
  nodes.run = async function* (plans) {
    const isBeside = nodes.width > 1 && plans.length > 1;
    for (const plan of plans)
      yield { plan, result: { verdict: fails(plan, isBeside) ? 'violation' : 'pass', checks: [] } };
  };
  return [(await nodes.firstFailure([quiet, killing]))?.plan, nodes.width > 1];
}

test.each([
  ['needs the kill', (plan) => plan === killing, [killing, true]],
  ['needs no fault', () => true, [quiet, true]],
  ['comes from another run', (plan, isBeside) => isBeside || plan === killing, [killing, false]],
])('a failure that %s', async (_, fails, expected) => {
  expect(await firstFailure(fails)).toEqual(expected);
});
