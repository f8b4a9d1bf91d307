/** A transaction that the leader has proposed and not committed yet. Upstream: Leader.Proposal. */
import { assert } from '../../base/assert.ts';
import type { Zxid } from '../../base/zxid.ts';
import type { LearnerHandler } from './learner-handler.ts';
import type { DecidedTxn } from './replica.ts';

export interface Proposal {
  readonly decided: DecidedTxn;
  readonly acks: Set<number>;
  /** Learners that sent a sync request while this was the newest proposal. They are answered after its commit. */
  readonly syncs: LearnerHandler[];
}

/**
 * Proposals with consecutive zxids, oldest first. A map with bigints as keys is slow, and `shift` of an array copies all other
 * entries once there are more than about 10,000.
 */
export class Proposals {
  #queue: Proposal[] = [];
  /** Proposals before this index are removed; cut off now and then. */
  #head = 0;

  get oldest(): Proposal | undefined {
    return this.#queue.at(this.#head);
  }
  get newest(): Proposal | undefined {
    return this.#queue.at(-1);
  }

  push(proposal: Proposal): void {
    this.#queue.push(proposal);
  }

  removeOldest(): void {
    this.#head++;
    if (2 * this.#head < this.#queue.length) return;
    this.#queue = this.#queue.slice(this.#head);
    this.#head = 0;
  }

  get(zxid: Zxid): Proposal | undefined {
    const first = this.oldest?.decided.zxid;
    if (first === undefined || zxid < first) return undefined;
    const proposal = this.#queue.at(this.#head + (zxid === first ? 0 : Number(zxid - first)));
    if (proposal === undefined) return undefined;
    assert(proposal.decided.zxid === zxid, 'proposals have consecutive zxids', { zxid, first });
    return proposal;
  }

  /** A copy of the list. */
  all(): readonly Proposal[] {
    return this.#queue.slice(this.#head);
  }
}
