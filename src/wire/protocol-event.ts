/**
 * Protocol events: one typed line per protocol step, emitted by the core in the same tick as the
 * change. They feed the white-box checks, the timeline of the report and `spec/conform`. *Proposal
 * received*, *flushed* and *acknowledged* are three events on purpose. Zxids and session ids are hex.
 *
 * What happened before what, across servers: a message is known by what it carries. An epoch has one leader
 * and a zxid one proposal, so ProposalSent(zxid) → ProposalReceived(zxid), ProposalAcked(zxid) →
 * AckReceived(zxid, from), ProposalCommitted(zxid) → CommitReceived(zxid), EpochProposed(epoch) →
 * AcceptedEpochSaved(epoch), NewLeaderAcked(epoch) → LeaderEstablished(epoch) → LearnerActivated(epoch).
 * Within one connection what was sent first is received first.
 *
 * In version 2 a leader sends its outstanding proposals after NEWLEADER. In version 1 they may also come before it.
 */
import type { Members } from '../base/quorum-rule.ts';
import { TRACED_EVENT_VERSION } from '../base/server-core.ts';

export const PROTOCOL_EVENT_VERSION = TRACED_EVENT_VERSION;

export type SyncMode = 'DIFF' | 'TRUNC' | 'SNAP';
export type RoleName = 'looking' | 'leading' | 'following' | 'observing' | 'standalone' | 'stopped';

/** Why a role ended. Programs branch on this code. The `reason` beside it is a sentence for people, and may be reworded. */
export type RoleEndCode =
  /** Learner: the leader sent a message that the protocol does not allow. */
  | 'protocol-broken'
  | 'connection-lost'
  | 'leader-silent'
  /** Learner: the leader does not read its packets. */
  | 'queue-full'
  /** Learner: the leader proposed an epoch before the learner's own. */
  | 'earlier-epoch'
  | 'truncation-failed'
  /** Learner: its tree differs from the leader's. */
  | 'diverged'
  /** Learner: it has the data again that its disk had lost. */
  | 'healed'
  /** Learner: a change of the members made a voter an observer, or the reverse. */
  | 'role-changed'
  /** A change of the members named another leader. */
  | 'handed-over'
  /** The leader is not among the members, or does not vote. */
  | 'leader-not-member'
  /** Leader: no quorum joined within `initLimit`. */
  | 'no-quorum'
  | 'quorum-lost'
  /** Leader: a voter has accepted an epoch after the leader's own. */
  | 'later-epoch'
  | 'zxids-used-up'
  | 'epochs-used-up'
  | 'listen-failed'
  | 'disk-stalled'
  /** An operator restored a snapshot, on this server or on another one. */
  | 'restored'
  /** A stored event does not say why. */
  | 'unknown';

export interface RoleEndCause {
  readonly code: RoleEndCode;
  /** Learner: for how long it had heard nothing from its leader. */
  readonly silentMs?: number;
}

/** Arguments of each act. */
export interface ProtocolActs {
  /** Recovery ended; everything claimed has been flushed. */
  Recovered: {
    lastZxid: string;
    acceptedEpoch: number;
    currentEpoch: number;
    snapshotZxid: string;
  };
  /** The role ended in broadcast. Memory was kept, and everything that is logged is flushed and applied now. */
  Retained: { lastZxid: string };
  ElectionStarted: { round: number };
  VoteCast: { leader: number; zxid: string; peerEpoch: number; round: number };
  Elected: { leader: number; zxid: string; peerEpoch: number; round: number };
  /** Learner: the connection to its leader stands; FOLLOWERINFO is sent. */
  Connected: { leader: number };
  FollowerInfoReceived: { from: number; epoch: number };
  /** Leader: a quorum of accepted epochs is known and the new epoch is frozen. */
  EpochProposed: { epoch: number };
  AcceptedEpochSaved: { epoch: number };
  /** Learner: the leader's epoch was accepted before, perhaps from another; nothing is promised anew. */
  EpochKnown: { epoch: number };
  /** Leader: ACKEPOCH with the learner's current epoch, -1 where it knew the new one before. */
  EpochAckReceived: { from: number; epoch: number; zxid: string };
  CurrentEpochSaved: { epoch: number };
  /** Leader: how a learner is brought up to date. */
  /** `history`: the oldest transaction that the leader had to read from its log, if any. */
  SyncChosen: {
    learner: number;
    mode: SyncMode;
    learnerZxid: string;
    zxid: string;
    history?: string;
    /** The oldest transaction of the window in memory, if the limit of bytes decides that. */
    windowStart?: string;
  };
  /** Learner: what the leader chose. */
  SyncReceived: { mode: SyncMode; zxid: string };
  Truncated: { zxid: string };
  /** Learner: the snapshot of the leader is in memory and on disk. */
  SnapshotInstalled: { zxid: string };
  /** Learner: what came before NEWLEADER goes to the log next. */
  NewLeaderReceived: { epoch: number };
  /** Learner: ACK of NEWLEADER is sent. */
  NewLeaderAcked: { epoch: number };
  NewLeaderAckReceived: { from: number };
  /** Leader: a quorum has acknowledged NEWLEADER; the leader may commit. `quorum` lists sids. */
  LeaderEstablished: { epoch: number; quorum: number[] };
  /** Learner: UPTODATE was received. */
  LearnerActivated: { epoch: number; leader: number };
  ProposalSent: {
    zxid: string;
    op: string;
    session: string;
    cxid: number;
    path?: string;
    /** The proposed members, if it changes them. */
    members?: Members;
  };
  ProposalReceived: { zxid: string };
  TxnFlushed: { zxid: string };
  ProposalAcked: { zxid: string };
  AckReceived: { zxid: string; from: number };
  /** Leader: a quorum has acknowledged. */
  ProposalCommitted: { zxid: string; acks: number[] };
  CommitReceived: { zxid: string };
  /** `digest` is the tree digest after the transaction. */
  TxnApplied: { zxid: string; op: string; digest: string };
  /** The tree as it is now is being written; one at a time. */
  SnapshotStarted: { zxid: string };
  SnapshotTaken: { zxid: string };
  SessionCreated: { session: string; timeoutMs: number };
  SessionExpired: { session: string };
  SessionClosed: { session: string };
  /**
   * `lastDecided`: the session will see its writes up to this zxid, and no later one of its earlier connections takes effect. Absent
   * if the server does not promise that.
   */
  SessionRevalidated: { session: string; valid: boolean; via: number; lastDecided?: string };
  SessionMoved: { session: string };
  /**
   * These members of the ensemble are in force at this server. Reported only where they can change. The version is the zxid
   * of the change; `voters` lists sids.
   */
  MembersActivated: { version: string; voters: number[] };
  /** `successor` leads next without an election, because the members have changed. */
  RoleEnded: { role: RoleName; reason: string; successor?: number };
  /**
   * Once a tick, so that an observer can compare clocks. A stutter of every model. `held` is present if the server serves and has no
   * client: the counts of all that it still keeps for clients and for unfinished work.
   */
  ClockTicked: { held?: Readonly<Record<string, number>> };
}
export type ProtocolAct = keyof ProtocolActs;

/** The projection of a peer's state after the step. */
export interface ProtocolState {
  readonly role: RoleName;
  readonly acceptedEpoch: number;
  readonly currentEpoch: number;
  readonly lastLogged: string;
  readonly lastFlushed: string;
  readonly lastApplied: string;
}

export type ProtocolEvent = {
  [A in ProtocolAct]: {
    readonly v: number;
    readonly node: number;
    /** Counts the starts of this server; together with `n` it orders its events. */
    readonly incarnation: number;
    readonly n: number;
    /** Monotonic and wall milliseconds of the server's own clocks. */
    readonly now: number;
    readonly wallMs: number;
    readonly act: A;
    readonly args: ProtocolActs[A];
    readonly post: ProtocolState;
  } & (A extends 'RoleEnded' ? { readonly cause: RoleEndCause } : { readonly cause?: undefined });
}[ProtocolAct];
