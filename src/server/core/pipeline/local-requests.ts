/**
 * Requests of this server's own clients, kept in the order in which each session sent them. A request
 * that must be committed waits for its transaction; reads behind it wait too, reads with nothing before
 * them are answered at once. Entries of a connection that is gone stay until their commit comes, so that
 * a session that reconnects is never answered with an older request's result.
 * Upstream: CommitProcessor.
 */

import type { ConnectionId } from '../../../base/core.ts';
import type { ThrottlingSettings } from '../context/config.ts';
import type { Holdings } from '../context/holdings.ts';
import { SessionMap } from '../context/session-map.ts';
import type { Thresholds } from '../context/thresholds.ts';
import { isListRead, type Request } from './request.ts';

export interface LocalRequest {
  readonly request: Request;
  readonly connection: ConnectionId;
  /** When the request arrived. */
  readonly arrivedMs: number;
}

interface Entry {
  readonly local: LocalRequest;
  /** Waits for a commit (or, for a learner's sync, for the leader's answer). */
  readonly needsCommit: boolean;
  /** Error known before any commit; it is still answered in order. */
  readonly err: number | undefined;
}

export interface LocalRequestHandlers {
  /** Answers a request that needs no commit. */
  answer(local: LocalRequest): void;
  refuse(local: LocalRequest, err: number): void;
}

export class LocalRequests {
  readonly #handlers: LocalRequestHandlers;
  readonly #thresholds: Thresholds;
  readonly #limit: number;
  readonly #maxCount: number;
  readonly #sessions = new SessionMap<Entry[]>();
  /** Number of waiting reads of lists, by session. */
  readonly #lists = new Map<bigint, number>();
  #count = 0;
  #sizeBytes = 0;
  /** True from four times `waitingBytes` until the queue is half empty. Then the connections get their turns in order. */
  #isDraining = false;

  constructor(
    handlers: LocalRequestHandlers,
    settings: ThrottlingSettings,
    thresholds: Thresholds,
  ) {
    this.#thresholds = thresholds;
    this.#handlers = handlers;
    this.#limit = settings.outstandingLimit;
    this.#maxCount = settings.maxRequests === 0 ? Infinity : settings.maxRequests;
  }

  /** Requests that wait. */
  get waitingCount(): number {
    return this.#count;
  }
  get isFull(): boolean {
    return this.#count >= this.#limit || this.#sizeBytes >= this.#thresholds.waitingBytes;
  }
  /** True if no session may add a request. */
  get isClosed(): boolean {
    return this.#count >= this.#maxCount || this.#isDraining;
  }
  get isHalfEmpty(): boolean {
    return this.#count <= this.#limit / 2 && this.#sizeBytes <= this.#thresholds.waitingBytes / 2;
  }
  isWaiting(sessionId: bigint): boolean {
    return this.#sessions.has(sessionId);
  }
  /** True if too many reads of lists wait. They are all answered at once, and each answer needs memory of its own. */
  hasManyLists(sessionId: bigint): boolean {
    return (
      this.#lists.size > 0 && (this.#lists.get(sessionId) ?? 0) >= this.#thresholds.waitingLists
    );
  }

  get holdings(): Holdings {
    return {
      'waiting requests': this.#count,
      'bytes of waiting requests': this.#sizeBytes,
      'queues of sessions': this.#sessions.size,
      'sessions with waiting lists': this.#lists.size,
    };
  }

  /** Bytes of the waiting requests that are larger than this. */
  bytesAbove(sizeBytes: number): number {
    let sum = 0;
    for (const queue of this.#sessions.values()) {
      for (const { local } of queue) {
        const { length } = local.request.body;
        if (length > sizeBytes) sum += length;
      }
    }
    return sum;
  }

  /** A request with an error, which was found before any commit, is refused when it is its turn. */
  add(local: LocalRequest, needsCommit: boolean, err?: number): void {
    const queue = this.#sessions.get(local.request.sessionId);
    if (queue === undefined && !needsCommit) {
      this.#finish(local, err);
      return;
    }
    const entry: Entry = { local, needsCommit, err };
    this.#count++;
    this.#sizeBytes += local.request.body.length;
    if (this.#sizeBytes >= 4 * this.#thresholds.waitingBytes) this.#isDraining = true;
    this.#countList(local.request, 1);
    if (queue === undefined) this.#sessions.set(local.request.sessionId, [entry]);
    else queue.push(entry);
  }

  /**
   * Takes the request that a committed transaction belongs to: the first waiting one of the session, if it
   * carries that cxid. The caller answers it, then calls `release`.
   */
  takeCommitted(sessionId: bigint, cxid: number): LocalRequest | undefined {
    const queue = this.#sessions.get(sessionId);
    const head = queue?.[0];
    if (queue === undefined || head === undefined) return undefined;
    if (!head.needsCommit || head.local.request.cxid !== cxid) return undefined;
    this.#remove(queue, head);
    return head.local;
  }

  /** Answers the requests that waited behind one that has just been answered. */
  release(sessionId: bigint): void {
    const queue = this.#sessions.get(sessionId);
    if (queue === undefined) return;
    for (;;) {
      const head = queue[0];
      if (head === undefined) {
        this.#sessions.delete(sessionId);
        return;
      }
      if (head.needsCommit) return;
      this.#remove(queue, head);
      this.#finish(head.local, head.err);
    }
  }

  #remove(queue: Entry[], { local }: Entry): void {
    queue.shift();
    this.#count--;
    this.#sizeBytes -= local.request.body.length;
    if (this.isHalfEmpty) this.#isDraining = false;
    this.#countList(local.request, -1);
  }

  #countList({ type, sessionId }: Request, change: 1 | -1): void {
    if (!isListRead(type)) return;
    const count = (this.#lists.get(sessionId) ?? 0) + change;
    if (count === 0) this.#lists.delete(sessionId);
    else this.#lists.set(sessionId, count);
  }

  #finish(local: LocalRequest, err: number | undefined): void {
    if (err === undefined) this.#handlers.answer(local);
    else this.#handlers.refuse(local, err);
  }

  clear(): void {
    this.#sessions.clear();
    this.#lists.clear();
    this.#count = 0;
    this.#sizeBytes = 0;
    this.#isDraining = false;
  }
}
