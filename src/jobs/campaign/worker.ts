/** Does the runs of all campaigns in Redis that run the same code as this worker. */

import type { Job, Worker } from 'bullmq';
import { messageOf } from '../../base/thrown.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { PROGRAM_GONE } from '../engine/worker-pool.ts';
import {
  type Batch,
  CAMPAIGNS,
  type Campaign,
  type Numbered,
  PREFIX,
  pack,
  pauseFor,
  queueName,
  WORKERS_LOST_MAX,
} from './campaign.ts';
import type { CampaignRedis } from './redis.ts';
import { refusalOf } from './refusal.ts';

/** Does one run at a time. */
export interface Runner {
  run(index: number): Promise<Numbered>;
  close(): Promise<void>;
}

export interface WorkerOptions {
  /** See `codeVersion`. */
  readonly code: string;
  readonly commit: string | null;
  /** Runs at the same time. */
  readonly concurrency: number;
  /** A batch is given to another worker when this one is silent for so long. */
  readonly leaseMs: number;
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
  open(campaign: Campaign): Promise<Runner>;
  /** Returns the code that this worker has for a campaign of a user's system. Rejects with the reason if it has none. */
  codeFor?(campaign: Campaign): Promise<string | undefined>;
  /** Called after each run. */
  progress(campaign: Campaign, runs: number): void;
}

const LOOK_AROUND_MS = 1_000;
/** How often a worker looks for batches whose worker is silent. */
const SILENCE_CHECK_MS = 2_000;

/**
 * Resolves when the signal aborts. Batches under way go back to the queue. Rejects where this machine has lost the program of
 * its workers, or where Redis refuses the list of campaigns.
 */
export async function work(redis: CampaignRedis, options: WorkerOptions): Promise<void> {
  const { signal, say } = options;
  const serving = new Map<string, Serving>();
  const refused = new Set<string>();
  const lookAround = async (): Promise<void> => {
    const known = await redis.client.hgetall(CAMPAIGNS);
    for (const [key, one] of serving) {
      if (known[key] !== undefined) continue;
      serving.delete(key);
      await one.close();
      const { campaign } = one;
      // This worker may have written to the queue after its end.
      await redis.client.del(
        ...['meta', 'events'].map((name) => `${PREFIX}:${queueName(campaign)}:${name}`),
      );
      say(`campaign ${campaign.id} has ended`);
    }
    for (const [key, text] of Object.entries(known)) {
      if (serving.has(key) || refused.has(key)) continue;
      const campaign = JSON.parse(text) as Campaign;
      const refusal = await refusalToServe(campaign, options);
      if (refusal === undefined) {
        say(`campaign ${campaign.id}: taking part`);
        serving.set(key, new Serving(redis, campaign, options));
      } else {
        refused.add(key);
        say(`✕ campaign ${campaign.id}: not taking part, because ${refusal}`);
      }
    }
  };
  let broken: Error | undefined;
  while (!signal.aborted && broken === undefined) {
    try {
      await lookAround();
    } catch (error) {
      // Redis does not answer while this worker is stopped.
      if (!signal.aborted) broken = refusalOf(error, redis.shown) ?? (error as Error);
      break;
    }
    await pauseFor(LOOK_AROUND_MS, signal);
    broken = [...serving.values()].find((one) => one.broken !== undefined)?.broken;
  }
  await Promise.all([...serving.values()].map((one) => one.close()));
  if (broken !== undefined) throw broken;
}

async function refusalToServe(
  campaign: Campaign,
  options: WorkerOptions,
): Promise<string | undefined> {
  let code: string;
  try {
    code = (await options.codeFor?.(campaign)) ?? options.code;
  } catch (error) {
    return messageOf(error);
  }
  if (code === campaign.code) return undefined;
  const nameOf = (hash: string, at: string | null): string =>
    `${hash}${at === null ? '' : `, commit ${at}`}`;
  return (
    'its code differs from the code of this worker\n' +
    `  campaign: ${nameOf(campaign.code, campaign.commit)}\n` +
    `  worker:   ${nameOf(code, options.commit)}\n` +
    '  Start this worker from the same version as the campaign.'
  );
}

/** The part of this worker in one campaign. */
class Serving {
  readonly campaign: Campaign;
  readonly #options: WorkerOptions;
  readonly #worker: Worker<Batch, string>;
  readonly #idle: Runner[] = [];
  readonly #busy = new Set<Runner>();
  readonly #redis: CampaignRedis;
  /** Why this machine can do no run. */
  broken: HarnessError | undefined;
  #runs = 0;
  /** A batch that ends for this reason has not failed: Redis may only have evicted the list of campaigns. */
  #isClosed = false;

  constructor(redis: CampaignRedis, campaign: Campaign, options: WorkerOptions) {
    this.campaign = campaign;
    this.#options = options;
    this.#redis = redis;
    const { Worker: BullWorker, WaitingError } = redis.bullmq;
    this.#worker = new BullWorker(
      queueName(campaign),
      async (job: Job<Batch, string>, token?: string) => {
        try {
          return await this.#do(job.data);
        } catch (error) {
          if (error instanceof HarnessError && error.code === PROGRAM_GONE) {
            this.broken = error;
            await this.#worker.pause(true);
          } else if (!options.signal.aborted && !this.#isClosed) throw error;
          await job.moveToWait(token);
          throw new WaitingError();
        }
      },
      {
        connection: redis.client,
        prefix: PREFIX,
        concurrency: options.concurrency,
        lockDuration: options.leaseMs,
        stalledInterval: SILENCE_CHECK_MS,
        maxStalledCount: WORKERS_LOST_MAX - 1,
      },
    );
    const reported = new Set<string>();
    this.#worker.on('error', (error) => {
      const refusal = refusalOf(error, redis.shown);
      // Other errors are lost connections, and batches that others have taken over.
      if (refusal === undefined || reported.has(refusal.advice)) return;
      reported.add(refusal.advice);
      options.say(`✕ ${refusal.message} ${refusal.why}\n  ${refusal.advice}`);
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    // Ends the runs under way, which nothing waits for any more.
    await Promise.all([...this.#busy, ...this.#idle].map((runner) => runner.close()));
    await this.#worker.close(this.#redis.client.status !== 'ready');
  }

  async #do({ indexes }: Batch): Promise<string> {
    const runner = this.#idle.pop() ?? (await this.#options.open(this.campaign));
    this.#busy.add(runner);
    const results: Numbered[] = [];
    try {
      for (const index of indexes) {
        results.push(await runner.run(index));
        this.#options.progress(this.campaign, ++this.#runs);
      }
      this.#idle.push(runner);
      return pack(results);
    } catch (error) {
      await runner.close();
      throw error;
    } finally {
      this.#busy.delete(runner);
    }
  }
}
