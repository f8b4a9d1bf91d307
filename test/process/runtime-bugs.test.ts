/** No simulation executes the runtime. So the main job's plans for real servers must find the zoo's entries in it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { projectRoot } from '../../src/build/installation.ts';
import { defaultRequest } from '../../src/cli/shared/stored/kill-matrix.ts';
import { whyNoMount } from '../../src/harness/world/fuse/mount.ts';
import { contextFor } from '../../src/jobs/engine/run-context.ts';
import { realPlans, searchForReal } from '../../src/main-job/list/real-search.ts';
import { testbed } from '../../src/main-job/testbeds/built-in.ts';
import { needsRealServers, readZoo } from '../../src/systems/zookeeper/zoo.ts';

const entries = [...readZoo().values()].filter(needsRealServers);
const table = readFileSync(join(projectRoot, 'evidence/detection/zoo.ndjson'), 'utf8');
const finders = new Map(
  table
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
    .map(({ bug, seed }) => [bug, seed]),
);
// Only a mounted disk can lose power.
const obstacle = whyNoMount();

test.skipIf(obstacle !== undefined).for(entries.map((entry) => [entry.id, entry] as const))(
  `real servers show the bug %s${obstacle === undefined ? '' : ` (${obstacle})`}`,
  async ([id, { seenBy }], { signal }) => {
    const context = contextFor(testbed, { signal });
    const plans = await realPlans(defaultRequest('1'), context);
    // The plan that has found the bug before comes first, because each other one would take a while to pass.
    const isFinder = ({ seed }) => Number(seed === finders.get(id));
    const ordered = plans.toSorted((a, b) => isFinder(b) - isFinder(a));
    const { outcome, checkers, sentence } = await searchForReal([id], ordered, context);
    const advice = `Correct zoo/${id}.json, or add a plan that shows it to the main job. ${sentence}`;
    expect(outcome, advice).toBe('violation');
    expect(
      checkers.filter((name) => seenBy.includes(name)),
      advice,
    ).not.toEqual([]);
  },
);
