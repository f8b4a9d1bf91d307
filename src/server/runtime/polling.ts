/**
 * Whether to look for the next request at once, instead of sleeping until it comes. A client on the same machine that waits
 * for each answer sends its next request within microseconds. To sleep and to be woken takes longer than that.
 * A server with clients on other machines, with many clients at once, or with one processor does not poll.
 */
import { availableParallelism } from 'node:os';

/** The longest time of polling. A request that comes within it after the last answer is quick. */
const QUICK_MS = 0.1;
/** A quick request adds 1 to the credit, and any other work takes `MISS` away. Polling needs half of the most. */
const CREDIT_MAX = 16;
const MISS = 4;
/** The most looks in a row. A faked clock may stand still. */
const LOOKS_MAX = 500;

export class Polling {
  readonly #isPossible: boolean;
  #credit = 0;
  /** When the last work ended, and when the last look after it found nothing. */
  #workedMs = Number.NEGATIVE_INFINITY;
  #lookedMs = 0;
  #lookCount = 0;

  constructor(processorCount = availableParallelism()) {
    this.#isPossible = processorCount > 1;
  }

  /** Work was done between these times. `isOneRequest` is true if it began with one input of a client, and nothing else. */
  worked(fromMs: number, toMs: number, isOneRequest: boolean): void {
    const isQuick = isOneRequest && fromMs - this.#workedMs < QUICK_MS;
    this.#credit = Math.max(0, Math.min(this.#credit + (isQuick ? 1 : -MISS), CREDIT_MAX));
    this.#workedMs = toMs;
    this.#lookedMs = toMs;
    this.#lookCount = 0;
  }

  /** A look has found nothing. Returns the milliseconds that it took. */
  looked(nowMs: number): number {
    const tookMs = nowMs - this.#lookedMs;
    this.#lookedMs = nowMs;
    this.#lookCount++;
    return tookMs;
  }

  get goesOn(): boolean {
    const hasCredit = this.#isPossible && 2 * this.#credit >= CREDIT_MAX;
    return hasCredit && this.#lookCount < LOOKS_MAX && this.#lookedMs - this.#workedMs < QUICK_MS;
  }
}
