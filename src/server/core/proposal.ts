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

/** Finds a proposal among some with consecutive zxids. That is faster than a map with bigints as keys. */
export function findProposal(proposals: readonly Proposal[], zxid: Zxid): Proposal | undefined {
  const first = proposals[0]?.decided.zxid;
  if (first === undefined || zxid < first) return undefined;
  const proposal = proposals[zxid === first ? 0 : Number(zxid - first)];
  if (proposal === undefined) return undefined;
  assert(proposal.decided.zxid === zxid, 'proposals have consecutive zxids', { zxid, first });
  return proposal;
}
