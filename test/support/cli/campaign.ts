/** A small campaign, and a Redis for it that persists nothing. */

import { type ChildProcess, spawn } from 'node:child_process';
import { createServer } from 'node:net';
import type { Campaign } from '../../../src/jobs/campaign/campaign.ts';
import { type CampaignRuns, openRuns, portfolioRuns } from '../../../src/jobs/campaign/simulate.ts';
import type { Runner } from '../../../src/jobs/campaign/worker.ts';
import type { RunContext } from '../../../src/jobs/engine/run-context.ts';
import type { RunRequest } from '../../../src/jobs/plans/plan-run.ts';
import { codeVersion } from '../../../src/jobs/runs/code-version.ts';

export const request: RunRequest = {
  seed: '5eed',
  workloads: ['own-counter'],
  nemesis: ['kill'],
  namedFaults: ['kill'],
  concurrency: 3,
  timeLimitMs: 300,
  maxRuns: 4,
  twicePerMille: 0,
};

export async function campaignOf(context: RunContext) {
  const options = { request: JSON.stringify(request) };
  const code = await codeVersion(context);
  return { id: 'test', code, commit: null, options, startedMs: 0 };
}

export function runsIn(context: RunContext) {
  return ({ options }: Pick<Campaign, 'options'>): Promise<CampaignRuns> =>
    portfolioRuns(JSON.parse(options.request ?? '') as RunRequest, context);
}

export function openIn(context: RunContext) {
  return async (campaign: Campaign): Promise<Runner> =>
    openRuns(await runsIn(context)(campaign), context);
}

export interface RedisServer {
  readonly url: string;
  readonly child: ChildProcess;
}

/** Tries other ports if one was taken in the meantime. */
export async function startRedis(folder: string): Promise<RedisServer> {
  for (;;) {
    const port = await freePort();
    const options = ['--port', String(port), '--bind', '127.0.0.1', '--save', '', '--dir', folder];
    const child = spawn('redis-server', options, { stdio: ['ignore', 'pipe', 'inherit'] });
    if (await printed(child, 'Ready to accept connections')) {
      return { url: `redis://127.0.0.1:${port}`, child };
    }
  }
}

function freePort(): Promise<number> {
  return new Promise((resolve) => {
    const server = createServer().listen(0, '127.0.0.1', () => {
      const address = server.address();
      server.close(() => resolve(typeof address === 'object' ? (address?.port ?? 0) : 0));
    });
  });
}

/** Resolves to false if the process ends without printing the text. */
function printed(child: ChildProcess, text: string): Promise<boolean> {
  return new Promise((resolve) => {
    let output = '';
    child.stdout?.on('data', (chunk) => {
      output += String(chunk);
      if (output.includes(text)) resolve(true);
    });
    child.on('close', () => resolve(false));
  });
}
