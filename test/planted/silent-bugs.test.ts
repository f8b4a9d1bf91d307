/** Planted bugs that no client notices in a short run. */

import { expect, test } from 'vitest';
import { planOf } from '../../src/systems/zookeeper/scenarios/job-scenario.ts';
import { patchesOf, zooEntries } from '../../src/systems/zookeeper/zoo.ts';
import { briefScenario } from '../support/harness/job-plans.ts';
import { simulatorWith, workloads } from '../support/planted/patched-engine.ts';

const plan = planOf(briefScenario([]), { seed: '1', workloads, world: 'simulation' });

test.each([
  [[], []],
  [['applied-changes-stay-pending'], ['idle-servers']],
])('the bugs %j are reported by %j', (zoo, expected) => {
  const { checks } = simulatorWith(patchesOf(zooEntries(zoo)))(plan, true).result;
  const named = (isChosen) => checks.filter(isChosen).map(({ checker }) => checker);
  expect(named(({ verdict }) => verdict !== 'pass')).toEqual(expected);
  expect(named(({ looked }) => looked > 0)).toContain('idle-servers');
});
