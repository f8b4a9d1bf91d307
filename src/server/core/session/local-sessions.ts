/**
 * Sessions that only this server knows. No transaction creates or ends them, so they cost no write, and they cease with the
 * server's role. Upstream: LocalSessionTracker.
 */

import type { CoreContext } from '../context/context.ts';
import { thresholdsOf } from '../context/thresholds.ts';
import { SessionTracker } from './session-tracker.ts';

const TIMER = 'local-sessions/expiry';

export class LocalSessions {
  readonly tracker: SessionTracker;
  readonly #context: CoreContext;
  readonly #onExpired: (sessionId: bigint) => void;

  constructor(context: CoreContext, onExpired: (sessionId: bigint) => void) {
    this.#context = context;
    this.#onExpired = onExpired;
    this.tracker = new SessionTracker(context.config.tickTimeMs, () => this.#scheduleExpiry());
  }

  add(sessionId: bigint, timeoutMs: number): void {
    this.tracker.add(sessionId, timeoutMs, this.#context.now());
    this.#scheduleExpiry();
  }

  /** Keeps the session alive. False if it is not one of these. */
  touch(sessionId: bigint, timeoutMs: number): boolean {
    return this.tracker.touch(sessionId, timeoutMs, this.#context.now());
  }

  remove(sessionId: bigint): void {
    this.tracker.remove(sessionId);
  }

  stop(): void {
    this.#context.cancelTimer(TIMER);
  }

  #scheduleExpiry(): void {
    const deadlineMs = this.tracker.nextDeadline();
    if (deadlineMs === undefined) return;
    this.#context.setTimer(TIMER, deadlineMs - this.#context.now(), () => {
      const { expiryBatch } = thresholdsOf(this.#context.config);
      for (const sessionId of this.tracker.expired(this.#context.now(), expiryBatch)) {
        this.tracker.remove(sessionId);
        this.#onExpired(sessionId);
      }
      this.#scheduleExpiry();
    });
  }
}
