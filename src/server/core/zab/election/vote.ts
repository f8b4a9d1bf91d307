/**
 * Votes, and how to compare them: which of two is better, and whether two are the same.
 * Upstream: Vote, FastLeaderElection.totalOrderPredicate.
 */

import type { PeerStateName } from '../../../../wire/election.ts';
import type { Zxid } from '../../../../wire/zxid.ts';

/** The outcome of an election as the rest of the server sees it. */
export interface Vote {
  readonly leader: number;
  readonly zxid: Zxid;
  /** The round in which the leader was elected. */
  readonly electionEpoch: bigint;
  /** currentEpoch of the leader; after synchronization the new epoch. */
  readonly peerEpoch: number;
}

/** The proposed leader and its history, exactly as on the wire. */
export interface Candidate {
  readonly leader: number;
  readonly zxid: bigint;
  readonly peerEpoch: bigint;
}

/** The vote of one sender as remembered by a receiver. */
export interface RecordedVote extends Candidate {
  readonly state: PeerStateName;
  readonly electionEpoch: bigint;
  /** Format version of the notification. 0 for forms before 3.5, and where the epoch must not be compared. */
  readonly version: number;
}

/** The higher epoch wins, then the higher zxid, then the larger sid. This is a total order, so an election ends. */
export function isBetter(candidate: Candidate, than: Candidate): boolean {
  if (candidate.peerEpoch !== than.peerEpoch) return candidate.peerEpoch > than.peerEpoch;
  if (candidate.zxid !== than.zxid) return candidate.zxid > than.zxid;
  return candidate.leader > than.leader;
}

/**
 * Whether two votes count together. If one of the servers is still looking, they must agree in everything.
 * Servers that have settled may remember different zxids and rounds for the same leader, because each
 * joined at its own time. For them only leader and epoch must be equal. If only one of the two has the old
 * format, the leader alone decides.
 */
export function isSameVote(a: RecordedVote, b: RecordedVote): boolean {
  if (a.state === 'looking' || b.state === 'looking') {
    return (
      a.leader === b.leader &&
      a.zxid === b.zxid &&
      a.electionEpoch === b.electionEpoch &&
      a.peerEpoch === b.peerEpoch
    );
  }
  if (a.version > 0 !== b.version > 0) return a.leader === b.leader;
  return a.leader === b.leader && a.peerEpoch === b.peerEpoch;
}
