/** Calls `runDefaultJob` as a program for the release ca8249e8 does. */
import { expect, test } from 'vitest';
import { contextFor, runDefaultJob } from '../../src/entry/harness.ts';
import { testbed } from '../../src/main-job/testbeds/built-in.ts';

test('it does the self-check, simulated runs, and one run on real servers', async () => {
  const request = {
    ...{ seed: '5eed', workloads: ['counter'], nemesis: ['none'], isNemesisOwed: true },
    ...{ nodes: 1, concurrency: 2, timeLimitMs: 1000, budgetMs: 0 },
  };
  const checks = { bugs: [], inertWorkload: 'counter', tracedWorkload: 'lock' };
  const context = contextFor({ ...testbed, whyNoContainers: async () => 'not wanted' });
  const { selfCheck, results, kept } = await runDefaultJob(request, checks, context);
  expect(selfCheck.map(({ passed }) => passed)).toEqual([true, true]);
  expect(results.map(({ world }) => world)).toEqual(['simulation', 'process']);
  expect(kept.at(-1).result.counts.increment.ok).toBeGreaterThan(0);
});
