/**
 * Changes of the members of the ensemble, as a learner gets them from its leader. The learner saves them before it
 * acknowledges them, and leaves the leader if another server has to lead, or if it has another role itself.
 * Upstream: QuorumPeer.processReconfig.
 */

import { OpCode } from '../../../wire/client.ts';
import type { Txn } from '../../../wire/txn.ts';
import type { CoreContext } from '../context/context.ts';
import type { Membership } from '../membership/membership.ts';
import { membersOf } from '../pipeline/reconfig.ts';
import { parseQuorumVerifier, type QuorumVerifier } from '../quorum/quorum-verifier.ts';
import type { DecidedTxn } from '../replica/replica.ts';
import type { EndRole } from './role.ts';

/** Ends the role. `successor` leads from then on; undefined: an election decides. */

export class FollowedMembers {
  readonly #context: CoreContext;
  readonly #membership: Membership;
  readonly #leader: number;
  readonly #leave: EndRole;
  readonly #isObserver: boolean;
  /** They came with NEWLEADER, and are active from UPTODATE on. */
  #announced: QuorumVerifier | undefined;

  constructor(options: {
    readonly context: CoreContext;
    readonly membership: Membership;
    readonly leader: number;
    readonly leave: EndRole;
  }) {
    this.#context = options.context;
    this.#membership = options.membership;
    this.#leader = options.leader;
    this.#leave = options.leave;
    this.#isObserver = options.membership.isObserver;
  }

  /** Saves the members of NEWLEADER. */
  announce(data: Uint8Array | null, done: () => void): void {
    if (!this.#membership.isChangeable || data === null || data.length === 0) {
      done();
      return;
    }
    this.#announced = parseQuorumVerifier(new TextDecoder().decode(data));
    this.#membership.propose(this.#announced, done);
  }

  isChange({ header }: Txn): boolean {
    return header.type === OpCode.reconfig && this.#membership.isChangeable;
  }

  /** Saves the members of a proposal. */
  propose(txn: Txn, done: () => void): void {
    this.#membership.propose(membersOf(txn), done);
  }

  /**
   * The leader has sent UPTODATE, so its members are committed, unless their own transaction is among those that still wait
   * for their commit.
   */
  activateAnnounced(pending: readonly DecidedTxn[]): void {
    const members = this.#announced;
    if (members === undefined) return;
    if (pending.every(({ zxid }) => zxid !== members.version)) this.#change(members);
  }

  /** A change is committed. `successor` is the server that leads from then on. */
  commit(txn: Txn, successor: number): void {
    if (this.#membership.isChangeable) this.#change(membersOf(txn), successor);
  }

  #change(members: QuorumVerifier, successor = this.#leader): void {
    if (!this.#membership.activate(members)) return;
    const { version, voters } = members;
    this.#context.trace('MembersActivated', { version, voters: [...voters] });
    if (successor !== this.#leader) {
      this.#leave('handed-over', 'the members have changed, and another server leads', {
        successor,
      });
    } else if (!members.isVoter(successor)) {
      this.#leave(
        'leader-not-member',
        'the members have changed, and the leader is not a voter any more',
      );
    } else if (this.#membership.isObserver !== this.#isObserver) {
      this.#leave('role-changed', 'the members have changed, and this server has another role', {
        successor,
      });
    }
  }
}
