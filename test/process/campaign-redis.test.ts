/** A campaign survives a Redis that evicts keys, and explains one that refuses commands. */
import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { describe, expect, type TestContext, test } from 'vitest';
import { coordinate } from '../../src/jobs/campaign/coordinator.ts';
import { closeRedis, openRedis } from '../../src/jobs/campaign/redis.ts';
import { work } from '../../src/jobs/campaign/worker.ts';
import { startRedis } from '../support/cli/campaign.ts';

const hasRedis = spawnSync('redis-server', ['--version']).status === 0;
if (!hasRedis) console.warn('campaigns are not tested: redis-server is missing');

const say = (): void => {};
const campaign = { id: 'a', code: 'code', commit: null, startedMs: 1, options: {} };
const QUEUE = 'umpire:campaign-a-1';

async function open({ onTestFinished, signal }: TestContext, path = '') {
  const { url, child } = await startRedis(tmpdir());
  onTestFinished(() => void child.kill('SIGKILL'));
  const redis = await openRedis(url + path, say, signal);
  onTestFinished(() => closeRedis(redis));
  return redis;
}

/** Sends the command when the runs are queued, or in the first run. Returns the numbers of the saved runs. */
async function campaignAfter(
  command: string,
  when: string,
  context: TestContext,
): Promise<number[]> {
  const redis = await open(context);
  const stop = new AbortController();
  const common = { signal: stop.signal, say };
  const [name = '', ...words] = command.split(' ');
  let sent: Promise<unknown> | undefined;
  const send = () => (sent ??= redis.client.call(name, words));
  const runner = { run: (index: number) => send().then(() => ({ index })), async close() {} };
  const worker = { ...campaign, ...common, concurrency: 1, leaseMs: 1000, progress() {} };
  let working: Promise<void> | undefined;
  const saved: number[] = [];
  try {
    await coordinate(redis, {
      ...{ ...common, campaign, missing: [0, 1, 2], batchSize: 1 },
      save: (results) => void saved.push(...results.map(({ index }) => index)),
      progress() {
        if (when === 'queued') void send();
        working ??= work(redis, { ...worker, open: async () => runner });
      },
    });
    expect(await sent).toBeTruthy();
    return saved.sort();
  } finally {
    stop.abort();
    await working;
  }
}

describe.skipIf(!hasRedis).concurrent('a campaign', () => {
  test.for([
    ['del umpire:campaigns', 'queued'],
    [`del ${QUEUE}:runs-1-1`, 'queued'],
    [`del ${QUEUE}:wait`, 'queued'],
    [`del ${QUEUE}:runs-0-1`, 'running'],
    [`del ${QUEUE}:active`, 'running'],
    ['flushall', 'running'],
    ['acl setuser default -@admin', 'queued'],
  ])('has every result once after "%s" while %s', async ([command = '', when = ''], context) => {
    expect(await campaignAfter(command, when, context)).toEqual([0, 1, 2]);
  });

  test.for([
    ['config set maxmemory 1', 'Raise maxmemory'],
    ['acl setuser default -@scripting', 'Allow the user'],
  ])('says what to do after "%s"', async ([command = '', advice = ''], context) => {
    await expect(campaignAfter(command, 'queued', context)).rejects.toMatchObject({
      advice: expect.stringContaining(advice),
    });
  });

  test.for([
    ['/99', 'no-database'],
    ['/tests', 'bad-redis-url'],
  ])('refuses the database %s', async ([path, code], context) => {
    await expect(open(context, path)).rejects.toMatchObject({ code });
  });
});
