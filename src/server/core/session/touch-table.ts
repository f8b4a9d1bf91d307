/**
 * The sessions that a learner's clients have used since its last PING. Only the leader decides whether a
 * session lives, so the learner sends it these sessions about twice a tick.
 * Upstream: LearnerSessionTracker.
 */
export interface SessionTouch {
  readonly sessionId: bigint;
  readonly timeoutMs: number;
}

export class TouchTable {
  #touches = new Map<bigint, number>();
  /** The next request is often of the same session. A map with bigints as keys is slow. */
  #last: SessionTouch | undefined;

  touch(sessionId: bigint, timeoutMs: number): void {
    const last = this.#last;
    if (last !== undefined && last.sessionId === sessionId && last.timeoutMs === timeoutMs) return;
    this.#last = { sessionId, timeoutMs };
    this.#touches.set(sessionId, timeoutMs);
  }

  /** Empties the table. */
  take(): SessionTouch[] {
    const touches = this.#touches;
    this.#touches = new Map();
    this.#last = undefined;
    return Array.from(touches, ([sessionId, timeoutMs]) => ({ sessionId, timeoutMs }));
  }
}
