/** Queues the runs of a campaign, and collects their results until none is missing. */

import type { Job, Queue } from 'bullmq';
import { formatCount } from '../../base/counted.ts';
import { messageOf } from '../../base/thrown.ts';
import { toJson } from '../../harness/plan/plan-hash.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import {
  type Batch,
  CAMPAIGNS,
  type Campaign,
  keyOf,
  type Numbered,
  PREFIX,
  pauseFor,
  queueName,
  unpack,
  WORKERS_LOST_MAX,
} from './campaign.ts';
import type { CampaignRedis } from './redis.ts';
import { refusalOf } from './refusal.ts';

export interface CoordinatorOptions<R extends Numbered> {
  readonly campaign: Campaign;
  /** The numbers of the runs that have no result yet. */
  readonly missing: Iterable<number>;
  readonly batchSize: number;
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
  /** Gets each result once, and must save it: Redis forgets it afterwards. */
  save(results: readonly R[]): void;
  /** Called about twice a second. `workers` is undefined if Redis does not count them. */
  progress(state: { readonly missing: number; readonly workers: number | undefined }): void;
}

const LOSSES_MAX = 10;
const POLL_MS = 500;
const JOBS_PER_CALL = 500;
const RESULTS_PER_CALL = 20;
/** Redis keeps the results of the last events too. This many are enough, as nothing reads them. */
const EVENTS_MAX = 10;

/**
 * Returns the runs that could not be done, each with the reason, because they failed or ended their workers again and
 * again. When the signal aborts, it returns early. The queue is removed from Redis in both cases.
 */
export async function coordinate<R extends Numbered>(
  redis: CampaignRedis,
  options: CoordinatorOptions<R>,
): Promise<ReadonlyMap<number, string>> {
  const { campaign, signal, say } = options;
  const failed = new Map<number, string>();
  const queue = openQueue(redis, campaign);
  try {
    await queue.waitUntilReady();
    await supervise(redis, queue, failed, options);
  } catch (error) {
    // Redis does not answer while the campaign is stopped. It will go on from its files.
    if (!signal.aborted) throw refusalOf(error, redis.shown) ?? error;
  } finally {
    await remove(queue, campaign, redis).catch((error) => {
      if (!signal.aborted)
        say(`Keys ${queue.toKey('*')} may be left in Redis: ${messageOf(error)}`);
    });
  }
  return failed;
}

async function supervise<R extends Numbered>(
  redis: CampaignRedis,
  queue: BatchQueue,
  failed: Map<number, string>,
  options: CoordinatorOptions<R>,
): Promise<void> {
  const { campaign, batchSize, signal, say } = options;
  const missing = new Set(options.missing);
  let losses = 0;
  let workers: number | undefined = 0;
  await enqueue(queue, batchesOf(missing, batchSize));
  while (missing.size > 0 && !signal.aborted) {
    // Redis may have evicted these since the last turn.
    await redis.client.hsetnx(CAMPAIGNS, keyOf(campaign), toJson(campaign));
    await redis.client.hsetnx(queue.toKey('meta'), 'opts.maxLenEvents', EVENTS_MAX);
    const count = await collect(queue, missing, options);
    await splitFailed(queue, missing, failed, say);
    // The count needs CLIENT LIST, which many hosted servers forbid.
    if (workers !== undefined) workers = await queue.getWorkersCount().catch(() => undefined);
    options.progress({ missing: missing.size, workers });
    if (count > 0) {
      losses = 0;
      continue;
    }
    if (missing.size > 0 && (await isEmpty(queue))) {
      if (++losses > LOSSES_MAX) throw keepsLosing(redis);
      say(
        '✕ Redis has lost batches, by eviction or a restart without persistence. Saved results are safe.',
      );
      say(`  ${formatCount(missing.size)} runs are queued again`);
      await forgetJobs(redis, queue);
      await enqueue(queue, batchesOf(missing, batchSize));
    }
    await pauseFor(POLL_MS, signal);
  }
}

function keepsLosing({ shown }: CampaignRedis): HarnessError {
  return new HarnessError(
    'redis-evicts',
    `Redis at ${shown} lost the queue more than ${formatCount(LOSSES_MAX)} times without a result in between.`,
    'Give it more memory and maxmemory-policy noeviction. Saved results are safe: campaign --id ID continues from them.',
  );
}

/** Removes jobs whose list was evicted. BullMQ would take new jobs with their ids for duplicates. */
async function forgetJobs({ client }: CampaignRedis, queue: BatchQueue): Promise<void> {
  for await (const keys of client.scanStream({
    match: queue.toKey('runs-*'),
    count: JOBS_PER_CALL,
  })) {
    if (keys.length > 0) await client.del(keys);
  }
}

async function remove(queue: BatchQueue, campaign: Campaign, redis: CampaignRedis): Promise<void> {
  try {
    await queue.obliterate({ force: true });
  } finally {
    await queue.close();
    // The last step: workers then remove what they wrote to the queue after its end.
    await redis.client.hdel(CAMPAIGNS, keyOf(campaign));
  }
}

type BatchQueue = Queue<Batch, string>;

function openQueue(redis: CampaignRedis, campaign: Campaign): BatchQueue {
  const queue: BatchQueue = new redis.bullmq.Queue(queueName(campaign), {
    connection: redis.client,
    prefix: PREFIX,
    streams: { events: { maxLen: EVENTS_MAX } },
  });
  // The queue repeats the errors of its connection, which `openRedis` reports.
  queue.on('error', () => {});
  return queue;
}

/** Runs that belong together keep their batch, however many of them are missing. */
export function batchesOf(missing: Iterable<number>, batchSize: number): Batch[] {
  const batches = new Map<number, number[]>();
  for (const index of missing) {
    const at = Math.floor(index / batchSize);
    const batch = batches.get(at);
    if (batch === undefined) batches.set(at, [index]);
    else batch.push(index);
  }
  return [...batches.values()].map((indexes) => ({ indexes }));
}

/** A batch that is queued, under way or finished is not queued twice: BullMQ ignores a job whose id it knows. */
async function enqueue(queue: BatchQueue, batches: readonly Batch[]): Promise<void> {
  for (let at = 0; at < batches.length; at += JOBS_PER_CALL) {
    await queue.addBulk(
      batches.slice(at, at + JOBS_PER_CALL).map((data) => ({
        name: 'batch',
        data,
        opts: { jobId: `runs-${data.indexes[0]}-${data.indexes.length}` },
      })),
    );
  }
}

/** Drops the jobs whose data was evicted. Their runs stay missing, and are queued again when the queue is empty. */
async function finishedJobs(
  queue: BatchQueue,
  state: 'completed' | 'failed',
): Promise<Job<Batch, string>[]> {
  const jobs: Job<Batch, string>[] = [];
  for (const id of await queue.getRanges([state], 0, RESULTS_PER_CALL - 1)) {
    const job = await queue.getJob(id);
    if (job?.data.indexes === undefined) await queue.remove(id);
    else jobs.push(job);
  }
  return jobs;
}

async function collect<R extends Numbered>(
  queue: BatchQueue,
  missing: Set<number>,
  { save }: CoordinatorOptions<R>,
): Promise<number> {
  const jobs = await finishedJobs(queue, 'completed');
  for (const job of jobs) {
    const results = unpack<R>(job.returnvalue as string);
    const fresh = results.filter(({ index }) => missing.delete(index));
    if (fresh.length > 0) save(fresh);
    await job.remove();
  }
  return jobs.length;
}

/** The runs of a batch that failed are tried one by one, to find the one to blame. */
async function splitFailed(
  queue: BatchQueue,
  missing: Set<number>,
  failed: Map<number, string>,
  say: (line: string) => void,
): Promise<void> {
  for (const job of await finishedJobs(queue, 'failed')) {
    const { indexes } = job.data as Batch;
    const reason = reasonOf(job.failedReason);
    await job.remove();
    const [index = 0] = indexes;
    if (indexes.length > 1) {
      say(
        `✕ runs ${index} to ${indexes.at(-1)} failed together, and are tried one by one: ${reason}`,
      );
      await enqueue(queue, batchesOf(indexes, 1));
    } else if (missing.delete(index)) failed.set(index, reason);
  }
}

function reasonOf(text = 'unknown reason'): string {
  return text.includes('stalled')
    ? `${WORKERS_LOST_MAX} workers exited or stopped responding during it`
    : text;
}

async function isEmpty(queue: BatchQueue): Promise<boolean> {
  const counts = await queue.getJobCounts();
  return Object.values(counts).every((count) => count === 0);
}
