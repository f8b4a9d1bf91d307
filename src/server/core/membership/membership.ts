/**
 * The members of the ensemble as this server knows them. They may change while the ensemble runs (dynamic
 * reconfiguration), one change at a time:
 *
 *   active    members in force. A change to them was committed.
 *   proposed  members after a change that this server has seen proposed, but not committed
 *
 * While there are proposed members, a decision needs a quorum of the active and one of the proposed members. So a leader of
 * the old members and one of the new members cannot both decide.
 *
 * Such a change is a transaction in the log. What a server needs to know after a crash is durable in this order:
 * 1. The active members are in their file before a later change is in the log or in a snapshot.
 * 2. The proposed members are in their file, or in the data of /zookeeper/config, when this server acknowledges them.
 * Recovery takes the newest members of both places. It forgets proposed members whose transaction is not in the log.
 *
 * If the members cannot change, only the version of their list can: see `renewVersion`.
 * Upstream: QuorumPeer (quorumVerifier, lastSeenQuorumVerifier).
 */
import { assert } from '../../../base/assert.ts';
import type { Zxid } from '../../../wire/zxid.ts';
import type { ServerAddress } from '../context/config.ts';
import type { QuorumVerifier } from '../quorum/quorum-verifier.ts';
import type { MembershipFiles } from './membership-files.ts';

interface History {
  readonly database: { members(): QuorumVerifier | undefined };
  /** The tree may lack the end of the log. */
  readonly lastProcessed: Zxid;
  readonly storage: { readonly lastLogged: Zxid };
}

export class Membership {
  readonly #sid: number;
  readonly #files: MembershipFiles | undefined;
  #active: QuorumVerifier;
  #activeText: string;
  #proposed: QuorumVerifier | undefined;
  #own: ServerAddress;
  #voters: readonly number[];
  /** Called after the addresses of this server have changed. */
  onMoved: ((from: ServerAddress) => void) | undefined;

  /** `members` are those of the configuration, with this server. Without `files` they stay as they are. */
  constructor(sid: number, members: QuorumVerifier, files?: MembershipFiles) {
    const own = members.members.get(sid);
    assert(own !== undefined, 'a server is a member of its own ensemble', { sid });
    this.#sid = sid;
    this.#files = files;
    this.#active = members;
    this.#activeText = members.toText();
    this.#own = own;
    this.#voters = members.voters;
  }

  get active(): QuorumVerifier {
    return this.#active;
  }
  /** Text of the active members, for notifications. */
  get activeText(): string {
    return this.#activeText;
  }
  get proposed(): QuorumVerifier | undefined {
    return this.#proposed;
  }
  get latest(): QuorumVerifier {
    return this.#proposed ?? this.#active;
  }
  /** The members may change while the ensemble runs. */
  get isChangeable(): boolean {
    return this.#files !== undefined;
  }
  /** A change is not durable yet. */
  get isSaving(): boolean {
    return this.#files?.isSaving === true;
  }

  /** The addresses of this server. A server that was removed keeps its last ones. */
  get own(): ServerAddress {
    return this.#own;
  }
  /** A server that is not a member follows like a participant, so that it can become one. */
  get isObserver(): boolean {
    return this.#active.members.get(this.#sid)?.role === 'observer';
  }
  get isVoter(): boolean {
    return this.#active.isVoter(this.#sid);
  }

  /** Sids of the participants, active or proposed, ascending. */
  get voters(): readonly number[] {
    return this.#voters;
  }
  hasVoter(sid: number): boolean {
    return this.#active.isVoter(sid) || this.#proposed?.isVoter(sid) === true;
  }
  find(sid: number): ServerAddress | undefined {
    return this.#active.members.get(sid) ?? this.#proposed?.members.get(sid);
  }

  /** True if `sids` contains a quorum of the active members, and one of the proposed ones if there are any. */
  containsQuorum(sids: Iterable<number>): boolean {
    if (this.#proposed === undefined) return this.#active.containsQuorum(sids);
    const counted = new Set(sids);
    return this.#active.containsQuorum(counted) && this.#proposed.containsQuorum(counted);
  }

  /** Reads back what was saved. Then this server knows the members as they were when it stopped. */
  load(done: () => void): void {
    if (this.#files === undefined) {
      done();
      return;
    }
    this.#files.load(({ active, proposed }) => {
      if (active !== undefined && active.version >= this.#active.version) this.#set(active);
      this.#found(proposed);
      done();
    });
  }

  /**
   * Takes over the members that the history of this server has, committed or not. It ignores them if zoo.cfg lists the
   * members itself. Only an operator writes such a list: the server replaces it before the first change.
   */
  #found(members: QuorumVerifier | undefined): void {
    if (members === undefined) return;
    if (this.#active.version > 0n && members.version > this.latest.version) {
      this.#set(this.#active, members);
    }
  }

  /**
   * Makes the proposed members those of the history. Their file may be left from a change that was never logged here, or that a
   * later leader has dropped. A leader that went by the file would activate members that no transaction has.
   */
  alignWith({ database, lastProcessed, storage }: History): void {
    if (!this.isChangeable) return;
    const shown = database.members();
    const version = this.#proposed?.version;
    if (version !== undefined) {
      // The first members get their version without a transaction.
      const isDropped =
        this.#active.version > 0n && version <= lastProcessed && version !== shown?.version;
      if (isDropped || version > storage.lastLogged) this.#set(this.#active);
    }
    this.#found(shown);
  }

  /** Saves proposed members, those of a transaction or of a leader's NEWLEADER. Calls `done` when they are durable. */
  propose(members: QuorumVerifier, done: () => void): void {
    if (this.#files === undefined || members.version < this.#active.version) {
      done();
      return;
    }
    if (members.version > this.#active.version) {
      this.#set(this.#active, members);
      this.#files.saveProposed(members, done);
      return;
    }
    // The leader's history does not contain the change that this server has seen.
    this.#drop();
    this.whenSaved(done);
  }

  #drop(): void {
    if (this.#proposed === undefined) return;
    this.#set(this.#active);
    this.#files?.removeProposed();
  }

  /** The change to these members is committed. Returns false if they, or later ones, are active already. */
  activate(members: QuorumVerifier): boolean {
    if (this.#files === undefined || members.version <= this.#active.version) return false;
    const later = this.#proposed;
    const isLast = later === undefined || later.version <= members.version;
    this.#set(members, isLast ? undefined : later);
    const hasClientAddress = members.members.get(this.#sid)?.clientPort !== undefined;
    this.#files.saveActive(members, hasClientAddress, () => undefined);
    if (isLast) this.#files.removeProposed();
    return true;
  }

  /** Calls `done` when all changes up to now are durable. */
  whenSaved(done: () => void): void {
    if (this.#files === undefined) done();
    else this.#files.whenSaved(done);
  }

  /** Adopts a newer version of the same list of members, where they cannot change. */
  renewVersion(version: bigint): void {
    this.#set(this.#active.withVersion(version));
  }

  #set(active: QuorumVerifier, proposed?: QuorumVerifier): void {
    if (active !== this.#active) {
      this.#active = active;
      this.#activeText = active.toText();
    }
    this.#proposed = proposed;
    const voters = new Set([...active.voters, ...(proposed?.voters ?? [])]);
    this.#voters = [...voters].sort((a, b) => a - b);
    const from = this.#own;
    this.#own = active.members.get(this.#sid) ?? from;
    if (this.#own !== from) this.onMoved?.(from);
  }
}
