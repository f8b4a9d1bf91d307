/** No simulation executes the runtime. So the main job's plans for real servers must find the zoo's entries in it. */
import { expect, test } from 'vitest';
import { defaultRequest } from '../../src/cli/shared/stored/kill-matrix.ts';
import { contextFor } from '../../src/harness/runner/context.ts';
import { whyNoMount } from '../../src/harness/world/fuse/mount.ts';
import { testbed } from '../../src/pipeline/systems/testbed.ts';
import { realPlans, searchForReal } from '../../src/systems/zookeeper/job/real-search.ts';
import { needsRealServers, readZoo } from '../../src/systems/zookeeper/zoo.ts';

const entries = [...readZoo().values()].filter(needsRealServers);
// Only a mounted disk can lose power.
const obstacle = whyNoMount();

test.skipIf(obstacle !== undefined).for(entries.map((entry) => [entry.id, entry] as const))(
  `real servers show the bug %s${obstacle === undefined ? '' : ` (${obstacle})`}`,
  async ([id, { seenBy }], { signal }) => {
    const context = contextFor(testbed, { signal });
    const plans = await realPlans(defaultRequest('1'), context);
    const { outcome, checkers, sentence } = await searchForReal([id], plans, context);
    const advice = `Correct zoo/${id}.json, or add a plan that shows it to the main job. ${sentence}`;
    expect(outcome, advice).toBe('violation');
    expect(
      checkers.filter((name) => seenBy.includes(name)),
      advice,
    ).not.toEqual([]);
  },
);
