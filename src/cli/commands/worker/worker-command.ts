/** `umpire worker` does runs of the campaigns in a Redis until it is interrupted. */

import { statSync } from 'node:fs';
import { printable } from '../../../base/plain-text.ts';
import { commandLine } from '../../../build/installation.ts';
import type { Campaign } from '../../../jobs/campaign/campaign.ts';
import { closeRedis, openRedis } from '../../../jobs/campaign/redis.ts';
import { assist, openRuns } from '../../../jobs/campaign/simulate.ts';
import type { Runner } from '../../../jobs/campaign/worker.ts';
import { cores } from '../../../jobs/engine/run-context.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { parseDuration } from '../../shared/arguments.ts';
import { moduleOf } from '../../shared/jobs/stored-job.ts';
import type { Shell } from '../../shared/shell.ts';
import { withOwnServers } from '../../shared/systems.ts';
import { redisUrl } from '../campaign/campaign-command.ts';
import { campaignRuns } from '../campaign/campaign-runs.ts';
import { openWalks, walkPlan } from '../campaign/walk-campaign.ts';

export interface WorkerCommandOptions {
  readonly redis?: string;
  readonly lease: string;
}

/** The worker loads no file but `file`, whatever a campaign in Redis names. */
export async function workerCommand(
  file: string | undefined,
  options: WorkerCommandOptions,
  shell: Shell,
): Promise<number> {
  const { progress } = shell;
  const leaseMs = parseDuration(options.lease, '--lease');
  if (file !== undefined && statSync(file, { throwIfNoEntry: false })?.isFile() !== true) {
    throw new UsageError({
      code: 'no-system-file',
      what: `${file} is not a file.`,
      next: 'Name your copy of the test file or the node that the campaign tests.',
    });
  }
  const say = (line: string): void => progress.line(line);
  const redis = await openRedis(redisUrl(options), say, shell.signal);
  try {
    say(`Worker with ${cores} threads at ${redis.shown}, until Ctrl-C`);
    const context = await withOwnServers(shell);
    const open = async ({ options: run }: Campaign): Promise<Runner> =>
      run.model === undefined
        ? openRuns(await campaignRuns(run, shell, file), context)
        : openWalks(walkPlan(run), shell.signal);
    const codeFor = async ({ options: run }: Campaign): Promise<string | undefined> => {
      const module = moduleOf(run);
      if (module === undefined) return undefined;
      if (file !== undefined) return await (await campaignRuns(run, shell, file)).code();
      const start = commandLine('worker', 'FILE');
      throw new Error(
        `it tests ${printable(module)}. Start the worker with your copy of that file: ${start}`,
      );
    };
    await assist(redis, { concurrency: cores, leaseMs, open, codeFor }, context);
    return 0;
  } finally {
    closeRedis(redis);
  }
}
