/**
 * Transactions between their proposal and their commit, as a leader and as a learner keeps them.
 * Upstream: Leader.Proposal, FollowerZooKeeperServer.pendingTxns.
 */
import { assert } from '../../../base/assert.ts';
import { Queue } from '../../../base/queue.ts';
import type { Zxid } from '../../../wire/zxid.ts';
import type { DecidedTxn } from '../replica/replica.ts';
import type { LearnerHandler } from './learner-handler.ts';

export interface Proposal {
  readonly decided: DecidedTxn;
  readonly acks: Set<number>;
  /** Learners that sent a sync request while this was the newest proposal. They are answered after its commit. */
  readonly syncs: LearnerHandler[];
  /** The same for the handshakes of sessions that were resumed. */
  readonly resumptions: Array<() => void>;
}

/** The proposals of a leader. They have consecutive zxids. A map with bigints as keys would be slow. */
export class Proposals {
  readonly #queue = new Queue<Proposal>();
  sizeBytes = 0;

  get oldest(): Proposal | undefined {
    return this.#queue.at(0);
  }
  get newest(): Proposal | undefined {
    return this.#queue.at(this.#queue.length - 1);
  }

  push(proposal: Proposal): void {
    this.#queue.push(proposal);
    this.sizeBytes += proposal.decided.bytes.length;
  }

  removeOldest(): void {
    this.sizeBytes -= this.#queue.shift()?.decided.bytes.length ?? 0;
  }

  get(zxid: Zxid): Proposal | undefined {
    const first = this.oldest?.decided.zxid;
    if (first === undefined || zxid < first) return undefined;
    const proposal = this.#queue.at(zxid === first ? 0 : Number(zxid - first));
    if (proposal === undefined) return undefined;
    assert(proposal.decided.zxid === zxid, 'proposals have consecutive zxids', { zxid, first });
    return proposal;
  }

  /** A copy of the list, oldest first. */
  all(): readonly Proposal[] {
    return this.#queue.all();
  }
}

export interface ReceivedProposal {
  readonly decided: DecidedTxn;
  /** Set by the commit of a change of the members: the server that leads from then on. */
  successor?: number;
}

/** The proposals that a learner has received and not applied yet. The oldest ones may be committed. */
export class ReceivedProposals {
  readonly #queue = new Queue<ReceivedProposal>();
  #committedCount = 0;
  /** Size of the committed ones. */
  committedBytes = 0;

  get oldest(): ReceivedProposal | undefined {
    return this.#queue.at(0);
  }
  get newest(): ReceivedProposal | undefined {
    return this.#queue.at(this.#queue.length - 1);
  }
  get hasCommitted(): boolean {
    return this.#committedCount > 0;
  }

  push(decided: DecidedTxn): void {
    this.#queue.push({ decided });
  }

  /** Commits and returns the oldest proposal that is not committed. If its zxid differs, changes nothing and returns undefined. */
  commit(zxid: Zxid): ReceivedProposal | undefined {
    const proposal = this.#queue.at(this.#committedCount);
    if (proposal?.decided.zxid !== zxid) return undefined;
    this.#committedCount++;
    this.committedBytes += proposal.decided.bytes.length;
    return proposal;
  }

  /** Removes the oldest proposal, which must be committed. */
  takeCommitted(): ReceivedProposal {
    assert(this.hasCommitted, 'only a committed proposal is applied');
    this.#committedCount--;
    const proposal = this.#queue.shift() as ReceivedProposal;
    this.committedBytes -= proposal.decided.bytes.length;
    return proposal;
  }

  /** Returns the transactions of all proposals, oldest first. */
  all(): DecidedTxn[] {
    return this.#queue.all().map(({ decided }) => decided);
  }
}
