/**
 * A campaign is a list of numbered runs that workers on many machines do in small batches. Redis holds only the queue of
 * batches, and results until the coordinator has saved them. So everything in Redis can be lost and made again.
 */
import { gunzipSync, gzipSync } from 'node:zlib';

export interface Campaign {
  readonly id: string;
  /** See `codeVersion`. Workers with other code do not take part. */
  readonly code: string;
  readonly commit: string | null;
  readonly startedMs: number;
  /** From these every worker makes the same runs. */
  readonly options: Readonly<Record<string, string>>;
}

export interface Numbered {
  /** The number of the run, from 0. */
  readonly index: number;
}

/** The job of the queue. */
export interface Batch {
  readonly indexes: readonly number[];
}

/** A hash: `keyOf` → `Campaign` as JSON. */
export const CAMPAIGNS = 'umpire:campaigns';
/** Before all keys of queues. */
export const PREFIX = 'umpire';

/** A batch has failed after so many workers died or went silent while they did it. */
export const WORKERS_LOST_MAX = 2;

/** Two campaigns may have the same id, in two stores. */
export const keyOf = ({ id, startedMs }: Campaign): string => `${id}-${startedMs}`;

export const queueName = (campaign: Campaign): string => `campaign-${keyOf(campaign)}`;

/** Results of a batch, as text that Redis stores. */
export function pack(results: readonly Numbered[]): string {
  return gzipSync(JSON.stringify(results)).toString('base64');
}

export function unpack<R extends Numbered>(text: string): R[] {
  return JSON.parse(gunzipSync(Buffer.from(text, 'base64')).toString('utf8')) as R[];
}

/** Resolves after this time, or at once when the signal aborts. */
export function pauseFor(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', end);
      resolve();
    };
    const timer = setTimeout(end, ms);
    signal.addEventListener('abort', end, { once: true });
    if (signal.aborted) end();
  });
}
