/** Campaigns on Redis: what kill -9 leaves of a campaign is enough to go on. */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { bundleServer } from '../../src/build/bundle.ts';
import { findCampaign, readRuns } from '../../src/jobs/campaign/files.ts';
import { closeRedis, openRedis } from '../../src/jobs/campaign/redis.ts';
import { assist, conduct, portfolioRuns } from '../../src/jobs/campaign/simulate.ts';
import { contextFor } from '../../src/jobs/engine/run-context.ts';
import { simulationTestbed } from '../../src/jobs/engine/testbed.ts';
import { runMany } from '../../src/jobs/runs/run-series.ts';
import { openIn, request, startRedis } from '../support/cli/campaign.ts';
import { typeScriptArguments } from '../support/cli/programs.ts';
import { timeless } from '../support/harness/timeless.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-campaign-'));
const started: ChildProcess[] = [];
afterAll(() => {
  for (const child of started) child.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true });
});

const hasRedis = spawnSync('redis-server', ['--version']).status === 0;
if (!hasRedis) console.warn('campaigns are not tested: redis-server is missing');

test.skipIf(!hasRedis)(
  'a campaign survives kill -9 of a worker and its coordinator',
  async () => {
    const store = mkdtempSync(join(folder, 'store-'));
    const engineFile = await bundleServer({ entryPoint: 'test/support/harness/own-engine.ts' });
    const server = await startRedis(folder);
    started.push(server.child);
    /** Resolves to the signal that ended it. */
    const killed = async (role: string): Promise<unknown> => {
      const program = 'test/support/process/campaign-party.ts';
      const argv = [...typeScriptArguments, program, role, server.url, engineFile, store];
      const child = spawn(process.execPath, argv, { stdio: 'inherit' });
      started.push(child);
      const [, signal] = await once(child, 'exit');
      return signal;
    };
    const coordinator = killed('coordinator');
    expect(await killed('worker')).toBe('SIGKILL');

    // The other worker.
    const leaving = new AbortController();
    const testbed = simulationTestbed(engineFile);
    const redis = await openRedis(server.url, () => {}, new AbortController().signal);
    let assisting = Promise.resolve();
    const ended = new Promise<void>((resolve) => {
      const line = (text: string): void => {
        if (text === 'campaign test has ended') resolve();
      };
      const context = contextFor(testbed, {
        signal: leaving.signal,
        progress: { line, update() {} },
      });
      assisting = assist(
        redis,
        { concurrency: 1, leaseMs: 60_000, open: openIn(context) },
        context,
      );
    });
    // Meanwhile, all runs in one process.
    const alone = runMany(request, 'simulation', contextFor(testbed));
    expect(await coordinator).toBe('SIGKILL');

    const files = findCampaign(store, 'test');
    if (files === undefined) throw new Error('the campaign is not stored');
    expect(readRuns(files.directory)).toHaveLength(2);
    const saved: number[] = [];
    const watcher = { add: (runs: readonly unknown[]) => saved.push(runs.length), show() {} };
    const context = contextFor(testbed);
    const runs = await portfolioRuns(request, context);
    const { many, failed } = await conduct(files, runs, 2, redis, watcher, context);
    await ended;
    leaving.abort();
    await assisting;
    // BullMQ's note that somebody looks for silent workers lives a few seconds longer.
    await expect.poll(() => redis.client.keys('*')).toEqual([]);
    closeRedis(redis);

    expect(failed.size).toBe(0);
    expect(saved[0]).toBe(2);
    expect(saved.reduce((sum, count) => sum + count, 0)).toBe(request.maxRuns);
    expect(timeless(many)).toEqual(timeless(await alone));
  },
  300_000,
);
