/** Planted bugs that no client notices in a short run. */

import { expect, test } from 'vitest';
import { testbed } from '../../src/main-job/testbeds/built-in.ts';
import { planOf } from '../../src/systems/zookeeper/scenarios/job-scenario.ts';
import { workloads } from '../../workloads/index.ts';
import { briefScenario } from '../support/harness/job-plans.ts';

const plan = planOf(briefScenario([]), { seed: '1', workloads, world: 'simulation' });

test.each([
  [[], []],
  [['applied-changes-stay-pending'], ['idle-servers']],
])('the bugs %j are reported by %j', async (zoo, expected) => {
  const { checks } = (await testbed.importEngine(zoo)).simulate({ plan, keep: 'never' }).result;
  const named = (isChosen) => checks.filter(isChosen).map(({ checker }) => checker);
  expect(named(({ verdict }) => verdict !== 'pass')).toEqual(expected);
  expect(named(({ looked }) => looked > 0)).toContain('idle-servers');
});
