/**
 * Tracks which sessions are alive, and through which server each client last came. Runs where writes are
 * ordered: only the leader (or a standalone server) expires sessions. Deadlines are rounded up to whole
 * ticks, so that many sessions share a bucket and a touch is cheap. So a session expires after its timeout,
 * at most one tick later.
 *
 * An expired session is *closing* until its closeSession transaction is applied. It can be neither touched
 * nor used, but its ephemerals still exist.
 * Upstream: SessionTrackerImpl, ExpiryQueue.
 */
import { SessionMap } from '../context/session-map.ts';

/** The server through which a session's requests come: the sid of a learner, or this server. */
export type SessionOwner = number | 'local' | 'internal';

interface Session {
  deadlineMs: number;
  owner: SessionOwner | undefined;
  isClosing: boolean;
}

export class SessionTracker {
  readonly #tickTimeMs: number;
  readonly #onShortened: (() => void) | undefined;
  readonly #sessions = new SessionMap<Session>();
  /** Sessions by deadline; their number is bounded by the longest timeout over the tick. */
  readonly #buckets = new Map<number, Set<bigint>>();

  /** `onShortened` is called when a deadline moves forward, because a session was resumed with a shorter timeout. */
  constructor(tickTimeMs: number, onShortened?: () => void) {
    this.#tickTimeMs = tickTimeMs;
    this.#onShortened = onShortened;
  }

  /** Sessions that are known, closing ones included. */
  get count(): number {
    return this.#sessions.size;
  }

  has(sessionId: bigint): boolean {
    return this.#sessions.has(sessionId);
  }

  /** Starts a session, or gives a known one that is not closing a fresh timeout. */
  add(sessionId: bigint, timeoutMs: number, now: number): void {
    if (this.#sessions.has(sessionId)) {
      this.touch(sessionId, timeoutMs, now);
      return;
    }
    const deadlineMs = this.#deadline(timeoutMs, now);
    this.#sessions.set(sessionId, { deadlineMs, owner: undefined, isClosing: false });
    this.#enter(deadlineMs, sessionId);
  }

  /** Extends the life of a session. False if it is unknown or closing; the request is then dropped. */
  touch(sessionId: bigint, timeoutMs: number, now: number): boolean {
    const session = this.#sessions.get(sessionId);
    if (session === undefined || session.isClosing) return false;
    const deadlineMs = this.#deadline(timeoutMs, now);
    if (deadlineMs === session.deadlineMs) return true;
    const isShortened = deadlineMs < session.deadlineMs;
    this.#leave(session.deadlineMs, sessionId);
    session.deadlineMs = deadlineMs;
    this.#enter(deadlineMs, sessionId);
    if (isShortened) this.#onShortened?.();
    return true;
  }

  #deadline(timeoutMs: number, now: number): number {
    return (Math.floor((now + timeoutMs) / this.#tickTimeMs) + 1) * this.#tickTimeMs;
  }

  #enter(deadlineMs: number, sessionId: bigint): void {
    const bucket = this.#buckets.get(deadlineMs);
    if (bucket === undefined) this.#buckets.set(deadlineMs, new Set([sessionId]));
    else bucket.add(sessionId);
  }

  #leave(deadlineMs: number, sessionId: bigint): void {
    const bucket = this.#buckets.get(deadlineMs);
    if (bucket?.delete(sessionId) === true && bucket.size === 0) this.#buckets.delete(deadlineMs);
  }

  /** The sessions that are alive by the time at which they expire, earliest first. */
  deadlines(): Array<readonly [deadlineMs: number, sessions: readonly bigint[]]> {
    return Array.from(this.#buckets, ([deadlineMs, ids]) => [deadlineMs, [...ids]] as const).sort(
      ([one], [other]) => one - other,
    );
  }

  /** The next time at which a session may expire. */
  nextDeadline(): number | undefined {
    let next: number | undefined;
    for (const deadlineMs of this.#buckets.keys()) {
      if (next === undefined || deadlineMs < next) next = deadlineMs;
    }
    return next;
  }

  /**
   * Returns sessions that have expired, at most `limit`, earliest deadline first, and marks them as
   * closing. Further expired sessions stay due for the next call.
   */
  expired(now: number, limit: number): bigint[] {
    const expired: bigint[] = [];
    while (expired.length < limit) {
      const deadlineMs = this.nextDeadline();
      if (deadlineMs === undefined || deadlineMs > now) break;
      for (const sessionId of this.#buckets.get(deadlineMs) ?? []) {
        if (expired.length === limit) break;
        expired.push(sessionId);
        this.setClosing(sessionId);
      }
    }
    return expired;
  }

  setClosing(sessionId: bigint): void {
    const session = this.#sessions.get(sessionId);
    if (session === undefined) return;
    session.isClosing = true;
    this.#leave(session.deadlineMs, sessionId);
  }

  /** Removes a session after its closeSession transaction was applied. */
  remove(sessionId: bigint): void {
    const session = this.#sessions.get(sessionId);
    if (session === undefined) return;
    this.#leave(session.deadlineMs, sessionId);
    this.#sessions.delete(sessionId);
  }

  /** Sets the server through which the client now comes: the session was created or revalidated there. */
  setOwner(sessionId: bigint, owner: SessionOwner): void {
    const session = this.#sessions.get(sessionId);
    if (session !== undefined) session.owner = owner;
  }

  /**
   * Whether a request may take effect. Writes may still be in flight from a server that the client has
   * left. They must not take effect: they are *moved*. If a session has no owner yet, the first request
   * sets it.
   */
  checkSession(sessionId: bigint, owner: SessionOwner): 'ok' | 'expired' | 'moved' {
    const session = this.#sessions.get(sessionId);
    if (session === undefined || session.isClosing) return 'expired';
    session.owner ??= owner;
    return session.owner === owner ? 'ok' : 'moved';
  }
}
