/**
 * Leader election. Candidates queue as for an exclusive lock, below a node whose data names the leader. The
 * first candidate records itself there, in one multi with a check of its own queue node. That node
 * disappears with the candidate's session. So a candidate is recorded only if it leads at that very zxid.
 * The leader's writes to ZooKeeper are protected in the same way (`asLeader`). `fence` protects stores
 * outside of ZooKeeper.
 * Upstream: LeaderElectionSupport of ZooKeeper's recipes, Curator's LeaderLatch.
 */

import type { MultiOperation } from '../../../wire/client.ts';
import { formatHex, parseHex, type Zxid, zxidFrom } from '../../../wire/zxid.ts';
import type { Program } from '../program.ts';
import { type MultiAnswer, part, toText, type Zk } from '../zk.ts';
import { acquireLock, type HeldLock, type ReleaseOutcome, releaseLock } from './lock.ts';
import { retried } from './retry.ts';

export interface CampaignOptions {
  /** Unique to this candidacy; letters, digits, `.`, `_` and `-`. */
  readonly id: string;
  /** The name that is recorded for the leader. Several candidacies may have the same name. Default: the id. */
  readonly name?: string;
  /** How long to wait for the leadership. Default: for ever. */
  readonly timeoutMs?: number;
}

export interface Leadership extends HeldLock {
  /** The zxid at which this leader was recorded. */
  readonly recorded: Zxid;
}

export interface RecordedLeader {
  readonly id: string;
  readonly fence: Zxid;
}

/**
 * Returns when this candidate leads. Returns undefined after `timeoutMs`; the candidacy is then withdrawn.
 * `dir` must exist.
 */
export function* campaign(
  zk: Zk,
  dir: string,
  options: CampaignOptions,
): Program<Leadership | undefined> {
  const lock = yield* acquireLock(zk, dir, options);
  if (lock === undefined) return undefined;
  const leader = { ...lock, id: options.name ?? options.id };
  let recorded: Zxid | undefined;
  try {
    // A second try does no harm: either the check holds, or the session is over.
    const { zxid } = yield* retried(zk, () =>
      asLeader(zk, lock, [part.setData(dir, writeLeader(leader))]),
    );
    recorded = zxid;
  } finally {
    if (recorded === undefined) yield* releaseLock(zk, lock);
  }
  return { ...leader, recorded };
}

/** Performs all operations, or none and throws NoNode if this leader no longer leads. */
export function asLeader(
  zk: Zk,
  { path }: HeldLock,
  operations: readonly MultiOperation[],
): Program<MultiAnswer> {
  return zk.multi([part.check(path), ...operations]);
}

/**
 * Gives up the leadership. `gone`: it was lost before, and another leader may have followed. The record
 * stays until the next leader writes its own.
 */
export function resign(zk: Zk, leadership: Leadership): Program<ReleaseOutcome> {
  return releaseLock(zk, leadership);
}

function writeLeader({ id, fence }: RecordedLeader): string {
  return `${id} ${formatHex(fence)}`;
}

/** Reads the leader from the data of the election's node. Returns undefined before the first leader. */
export function readLeader(data: Uint8Array | null): RecordedLeader | undefined {
  const [, id, hex] = /^(.*) (\w+)$/s.exec(toText(data) ?? '') ?? [];
  if (id === undefined || hex === undefined) return undefined;
  const fence = parseHex(hex);
  return fence === undefined ? undefined : { id, fence: zxidFrom(fence) };
}
