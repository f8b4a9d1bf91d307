/** Behaviours of the models as plans, on server cores. */

import { expect, test } from 'vitest';
import { checkRunnable } from '../../src/harness/run/plan-mistakes.ts';
import { formatPlan, parsePlan } from '../../src/harness/store/plan-file.ts';
import { makeEngine } from '../../src/jobs/engine/engine.ts';
import { renderReport } from '../../src/report/render.ts';
import { lockstep } from '../../src/systems/zookeeper/lockstep/workload.ts';
import { protocolView } from '../../src/systems/zookeeper/protocol-view.ts';
import { lockstepWith, serverBugs } from '../support/schedule/bugs.ts';
import { failuresOf, jobBehaviours, oneCommit, runOnCores, step } from '../support/schedule/run.ts';
import { sized } from '../support/setup/size.ts';

test('the cores follow the behaviours of the job, also those for real servers', () => {
  const plans = [
    ...jobBehaviours('simulation', sized(14, 3000)),
    ...jobBehaviours('process', sized(3, 300)),
  ];
  expect(failuresOf(plans)).toEqual([]);
  expect(plans.filter(({ behaviour }) => behaviour.mutant)).toHaveLength(25);
});

test('in the duel, two servers overtake each other until the last ballot wins', () => {
  const { events } = runOnCores(jobBehaviours('process', 0)[0]).recording;
  const epochsOf = (node, wanted) =>
    events.get(node).flatMap(({ act, args }) => (act === wanted ? args.epoch : []));
  expect([4, 5].map((node) => epochsOf(node, 'EpochProposed'))).toEqual([
    [1, 3, 5],
    [2, 4],
  ]);
  expect([4, 5].map((node) => epochsOf(node, 'LeaderEstablished'))).toEqual([[5], []]);
});

test('a stored behaviour gives the same trace, and another behaviour another one', () => {
  const [plan, other] = jobBehaviours('simulation', 2);
  const stored = parsePlan(formatPlan(plan, null), 'plan.json');
  const [first, again, third] = [plan, stored, other].map(
    (one) => runOnCores(one).result.traceHash,
  );
  expect(again).toBe(first);
  expect(third).not.toBe(first);
});

test('a difference shrinks to a few steps, and the report marks the last', () => {
  const wrong = lockstepWith(serverBugs.ackBeforeFlush);
  const long = jobBehaviours('simulation', 20).find(
    (one) => runOnCores(one, wrong).result.verdict === 'violation',
  );
  const { plan, first } = makeEngine(new Map([['lockstep', wrong]])).shrink({
    plan: long,
    budgetMs: 600_000,
  });
  const { length } = plan.behaviour.steps;
  expect(length).toBeLessThan(first.driven[0].followed);
  const { result, recording } = runOnCores(plan, wrong);
  expect(result.sentence).toContain(`Differs from the model: at step ${length}, `);
  const page = renderReport({ plan, result, ...recording, protocol: protocolView });
  expect(page.match(/<tr class="differs"><td class="place">\d+/g)).toEqual([
    `<tr class="differs"><td class="place">${length}`,
  ]);
  expect(page).toMatch(/title="s\d to s\d">ACK \d\.\d</);
});

test.each([
  [{ steps: [] }, 'It has no steps.'],
  [
    { steps: [step('Connected', 's1')] },
    'Step 1, Connected(i=s1): the guard “i dials its leader” is false.',
  ],
  [{ steps: [step('toString', 's1')] }, 'no such action'],
  [{ steps: [step('Crash', 's7')] }, 'needs exactly i,'],
  [{ steps: [{ ...step('Crash', 's1'), isForbidden: true }] }, 'does not forbid it'],
  [{ start: 'full' }, 'There is no start full.'],
  [{ scope: { servers: 3, window: 1, txn: 1 } }, 'cannot have txn: 1'],
  [{ scope: { servers: 4, window: 1 } }, 'needs cluster.nodes 4'],
])('an edited behaviour with %j is refused', (change, why) => {
  const plan = { ...oneCommit, behaviour: { ...oneCommit.behaviour, ...change } };
  expect(() => checkRunnable(plan, lockstep)).toThrow(
    expect.objectContaining({ why: expect.stringContaining(why) }),
  );
});
