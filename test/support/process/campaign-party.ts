/**
 * A worker or a coordinator of a campaign that kills itself at the worst moment: the worker in the middle of a batch, the
 * coordinator after it has saved the first results.
 */

import { createCampaign } from '../../../src/jobs/campaign/files.ts';
import { openRedis } from '../../../src/jobs/campaign/redis.ts';
import { assist, conduct } from '../../../src/jobs/campaign/simulate.ts';
import { contextFor } from '../../../src/jobs/engine/run-context.ts';
import { simulationTestbed } from '../../../src/jobs/engine/testbed.ts';
import { campaignOf, openIn, runsIn } from '../cli/campaign.ts';

const [role, url = '', engineFile = '', store = ''] = process.argv.slice(2);
const die = (): void => void process.kill(process.pid, 'SIGKILL');
const testbed = simulationTestbed(engineFile);
const redis = await openRedis(url, () => {}, new AbortController().signal);
if (role === 'worker') {
  // The first progress is that of the first run.
  const context = contextFor(testbed, { progress: { line() {}, update: die } });
  await assist(redis, { concurrency: 1, leaseMs: 2_000, open: openIn(context) }, context);
} else {
  const context = contextFor(testbed);
  const campaign = await campaignOf(context);
  const add = (runs: readonly unknown[]): void => {
    if (runs.length > 0) die();
  };
  const files = createCampaign(store, campaign);
  await conduct(files, await runsIn(context)(campaign), 2, redis, { add, show() {} }, context);
}
