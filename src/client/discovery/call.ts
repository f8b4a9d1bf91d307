/** Calls a provider, and another one if that is safe or the caller has asked for it. */
import { isIP } from 'node:net';
import { unlessAborted, withinMs } from '../time-limit.ts';
import type { Balancer } from './balance.ts';
import type { Endpoint } from './layout.ts';

/** A provider, with counters of the calls from this process. */
export interface Provider extends Required<Endpoint> {
  /** `host:port` */
  readonly address: string;
  /** Calls that have not ended yet. */
  readonly active: number;
  /** Calls that have ended. */
  readonly calls: number;
  /** Of these, the calls that failed or did not end in time. */
  readonly failures: number;
  /** Milliseconds of all calls that have ended. */
  readonly totalMs: number;
}

/** The counters change in place, so that a provider stays the same object. */
export type CountedProvider = { -readonly [K in keyof Provider]: Provider[K] };

/** The options of a directory's `call`. */
export interface CallOptions {
  /** For each attempt; 1,000 by default. */
  readonly timeoutMs?: number;
  /**
   * How many other providers to try after any error or timeout. Such an attempt may have taken effect, so give it only to a call
   * that may happen twice. By default, up to two others are tried, and only if no connection to the provider could be opened.
   */
  readonly retries?: number;
  /** For `consistentHash`: calls with the same key go to the same provider. */
  readonly key?: string;
  /** Gives up the call. */
  readonly signal?: AbortSignal;
}

/** Sends one request. Pass `signal` on: it aborts at the time limit. Any error counts as a failure. */
export type Attempt<T> = (provider: Provider, signal: AbortSignal) => T | Promise<T>;

/** An attempt to call one provider that failed. */
export interface FailedAttempt {
  readonly address: string;
  readonly error: unknown;
}

/** No provider answered. `attempts` is empty if there was none to call. */
export class CallError extends Error {
  override readonly name = 'CallError';
  readonly attempts: readonly FailedAttempt[];
  constructor(service: string, attempts: readonly FailedAttempt[]) {
    const reasons = attempts.map(({ address, error }) => `${address}: ${reasonOf(error)}`);
    super(
      attempts.length === 0
        ? `${service} has no provider that takes calls`
        : `no provider of ${service} answered: ${reasons.join('; ')}`,
      { cause: attempts.at(-1)?.error },
    );
    this.attempts = attempts;
  }
}

/** `fetch` hides the reason, such as a refused connection, in the cause. */
function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause instanceof Error ? reasonOf(error.cause) : error.message;
}

/** True if Node.js could not resolve or reach this provider, so nothing was sent. After a redirect the address is another one. */
function neverConnected(error: unknown, provider: Provider): boolean {
  if (typeof error !== 'object' || error === null) return false;
  const { syscall, hostname, address, port, errors, cause } = error as Record<string, unknown>;
  if (syscall === 'getaddrinfo') return hostname === provider.host;
  if (syscall === 'connect') {
    return port === provider.port && (address === provider.host || isIP(provider.host) === 0);
  }
  // Node.js has tried several addresses of one name.
  if (Array.isArray(errors) && errors.length > 0) {
    return errors.every((one) => neverConnected(one, provider));
  }
  return neverConnected(cause, provider);
}

export async function callOne<T>(
  service: string,
  providers: readonly CountedProvider[],
  balance: Balancer,
  attempt: Attempt<T>,
  { timeoutMs = 1000, retries, key, signal }: CallOptions,
): Promise<T> {
  const failed: FailedAttempt[] = [];
  let left = providers.filter(({ weight }) => weight > 0);
  while (left.length > 0 && failed.length <= (retries ?? 2)) {
    signal?.throwIfAborted();
    const provider = balance(left, { key, random: Math.random });
    try {
      return await counted(provider, () => limited(provider, attempt, timeoutMs, signal));
    } catch (error) {
      if (signal?.aborted === true) throw error;
      failed.push({ address: provider.address, error });
      if (retries === undefined && !neverConnected(error, provider)) break;
      left = left.filter((other) => other !== provider);
    }
  }
  throw new CallError(service, failed);
}

async function counted<T>(provider: CountedProvider, call: () => Promise<T>): Promise<T> {
  const startMs = performance.now();
  provider.active++;
  try {
    return await call();
  } catch (error) {
    provider.failures++;
    throw error;
  } finally {
    provider.active--;
    provider.calls++;
    provider.totalMs += performance.now() - startMs;
  }
}

/** The time limit also holds if the attempt ignores its signal. */
function limited<T>(
  provider: Provider,
  attempt: Attempt<T>,
  timeoutMs: number,
  signal: AbortSignal | undefined,
): Promise<T> {
  const call = (ending: AbortSignal): Promise<T> =>
    unlessAborted(ending, async () => attempt(provider, ending));
  return withinMs(timeoutMs, signal, call, () => {
    throw new Error(`no answer within ${timeoutMs} ms`);
  });
}
