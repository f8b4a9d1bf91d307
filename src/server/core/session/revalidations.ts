/**
 * The sessions of reconnecting clients, for which a learner asks the leader whether they still live.
 * Upstream: Learner.validateSession, LearnerZooKeeperServer.
 */

import { encode, JuteReader } from '../../../wire/jute.ts';
import { RevalidateRequest } from '../../../wire/quorum.ts';
import type { Holdings } from '../context/holdings.ts';

export class Revalidations {
  readonly #waiting = new Map<bigint, Array<(isValid: boolean) => void>>();

  get holdings(): Holdings {
    return { 'open revalidations': this.#waiting.size };
  }

  /** Returns the data of the REVALIDATE packet to send. `done` gets the leader's answer. */
  ask(sessionId: bigint, timeoutMs: number, done: (isValid: boolean) => void): Uint8Array {
    const waiting = this.#waiting.get(sessionId);
    if (waiting === undefined) this.#waiting.set(sessionId, [done]);
    else waiting.push(done);
    return encode(RevalidateRequest, { sessionId, timeoutMs });
  }

  /** Throws MalformedError if `data`, the leader's answer, does not parse. */
  answered(data: Uint8Array): void {
    const reader = new JuteReader(data);
    const sessionId = reader.long();
    const isValid = reader.bool();
    const waiting = this.#waiting.get(sessionId);
    const done = waiting?.shift();
    if (waiting?.length === 0) this.#waiting.delete(sessionId);
    done?.(isValid);
  }
}
