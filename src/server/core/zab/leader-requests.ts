/**
 * What a learner asks its leader for: the writes and syncs of its clients, and whether their sessions live. A follower asks for the
 * observers that follow it too.
 * Upstream: Learner, FollowerRequestProcessor, LearnerSessionTracker.
 */

import {
  encodeForwarded,
  encodeTouches,
  PacketType,
  type SentPacket,
} from '../../../wire/quorum.ts';
import type { Holdings } from '../context/holdings.ts';
import type { Request } from '../pipeline/request.ts';
import { Revalidations } from '../session/revalidations.ts';
import { TouchTable } from '../session/touch-table.ts';

type Send = (packet: SentPacket) => void;

export class LeaderRequests {
  readonly #send: Send;
  readonly #touches = new TouchTable();
  readonly #revalidations = new Revalidations();
  /** The leader answers syncs in their order. */
  readonly #syncs: Array<() => void> = [];
  /**
   * By session: the observer (a sid) or this server, to which its client has moved. The leader cannot distinguish them. Absent
   * if no observers follow this server.
   */
  #owners: Map<bigint, number | undefined> | undefined;

  constructor(send: Send) {
    this.#send = send;
  }

  get holdings(): Holdings {
    return { ...this.#revalidations.holdings, 'open syncs': this.#syncs.length };
  }

  /** From now on, calls name the observer whose client asks. */
  acceptObservers(): void {
    this.#owners = new Map();
  }

  sessionEnded(sessionId: bigint): void {
    this.#owners?.delete(sessionId);
  }

  forward({ sessionId, cxid, type, body: sent, authinfo }: Request, observer?: number): void {
    const hasMoved =
      this.#owners?.has(sessionId) === true && this.#owners.get(sessionId) !== observer;
    // A late request from a connection that the client has left. The leader refuses it without a body, and so answers it.
    const body = hasMoved ? new Uint8Array(0) : sent;
    const data = encodeForwarded({ sessionId, cxid, type, body });
    this.#send({ type: PacketType.request, zxid: -1n, data, authinfo });
  }

  sync(request: Request, answered: () => void): void {
    this.#syncs.push(answered);
    this.forward(request);
  }

  synced(): void {
    this.#syncs.shift()?.();
  }

  touch(sessionId: bigint, timeoutMs: number): void {
    this.#touches.touch(sessionId, timeoutMs);
  }

  /** The data of the answer to a PING: the sessions that were used since the last one. */
  takeTouches(): Uint8Array {
    return encodeTouches(
      this.#touches.take().map(({ sessionId, timeoutMs }) => [sessionId, timeoutMs] as const),
    );
  }

  revalidate(
    sessionId: bigint,
    timeoutMs: number,
    done: (isValid: boolean) => void,
    observer?: number,
  ): void {
    this.#owners?.set(sessionId, observer);
    const data = this.#revalidations.ask(sessionId, timeoutMs, (isValid) => {
      if (!isValid) this.sessionEnded(sessionId);
      done(isValid);
    });
    this.#send({ type: PacketType.revalidate, zxid: -1n, data });
  }

  /** Throws MalformedError if `data`, the leader's answer, does not parse. */
  revalidated(data: Uint8Array): void {
    this.#revalidations.answered(data);
  }
}
