/**
 * The ends of lives and roles.
 *
 * Recovered: the server has read its memory back from disk. This ends a life (the first event of a new
 * incarnation: the server crashed), a role, or a TRUNC. Now it shows what the disk did shortly before without
 * an event: an epoch, a snapshot, a cut or an installed snapshot may be on disk although the server did not
 * report it any more.
 *
 * Retained: a role ended in broadcast, and the server has kept its memory. It has flushed its log and applied
 * all of it.
 */

import type { ProtocolEvent } from '../../src/wire/protocol-event.ts';
import { compareZxids, lastZxid } from '../models/zab/history.ts';
import type { Attempt } from './attempt.ts';
import { succeeded } from './election.ts';
import type { ActionName } from './ensemble-model.ts';
import { catchUp } from './projection.ts';
import { showZxid } from './reported.ts';
import { fieldWords } from './wording.ts';

type Recovered = Extract<ProtocolEvent, { readonly act: 'Recovered' }>;
type Retained = Extract<ProtocolEvent, { readonly act: 'Retained' }>;

/** Each of these steps can happen at most once, and no other step enables it again. */
const unseen: readonly ActionName[] = [
  'EpochProposed',
  'AcceptedEpochSaved',
  'CurrentEpochSaved',
  'Truncated',
  'SnapshotInstalled',
];

export function retained(a: Attempt, { args }: Retained): boolean {
  a.updates.isEnding = false;
  a.updates.vote = undefined;
  a.updates.elected = undefined;
  a.updates.flushed = a.zxid(args.lastZxid);
  a.updates.next = { act: 'ElectionStarted', because: 'an election follows' };
  return (
    a.must(a.reported.isEnding, 'its role had not ended') &&
    catchUp(a) &&
    a.sameZxid('lastZxid', args.lastZxid, lastZxid(a.server.log)) &&
    a.silently('RoleEnded') &&
    a.take('Retained') &&
    succeeded(a)
  );
}

/** Returns every possible explanation; none if the event is impossible. */
export function recovered(a: Attempt, event: Recovered): readonly Attempt[] {
  const { reported } = a;
  a.updates.isUp = true;
  a.updates.isEnding = false;
  a.updates.vote = undefined;
  a.updates.elected = undefined;
  a.updates.snapshot = undefined;
  a.updates.flushed = a.zxid(event.args.lastZxid);
  a.updates.next = { act: 'ElectionStarted', because: 'an election follows' };
  // A server that starts reads the files of its members first, which takes time.
  if (!reported.isUp && a.state.members !== undefined) a.updates.next = undefined;
  if (reported.isUp && !reported.isEnding) {
    const isCut = a.server.phase === 'truncated';
    a.updates.next = undefined;
    a.updates.elected = reported.elected;
    const reason = 'it had not restarted, ended a role or cut its log';
    return a.must(isCut, reason) && snapshotUnseen(a, event) && readBack(a, event) ? [a] : [];
  }
  const end: ActionName = reported.isUp ? 'RoleEnded' : 'Crash';
  if (!flushUnseen(a, event)) return [];
  const ways = withUnseen(a, 0).filter((way) => {
    // What the log received last must be flushed before the snapshot can have it.
    const isLogKnown = logUnseen(way, event) && flushUnseen(way, event);
    return isLogKnown && snapshotUnseen(way, event) && way.silently(end);
  });
  const explained = ways.filter((way) => readBack(way, event) && succeeded(way));
  if (explained.length === 0) a.refusal ??= ways[0]?.refusal ?? a.refusal;
  return explained;
}

/**
 * Transactions in the log were flushed. After them the disk may also have received an epoch or a snapshot.
 */
function flushUnseen(a: Attempt, { args }: Recovered): boolean {
  const kept = a.place(args.lastZxid);
  while (isRunning(a) && a.server.flushed < kept) {
    if (!a.silently('TxnFlushed')) return false;
  }
  return true;
}

const isRunning = ({ server }: Attempt): boolean =>
  server.role === 'leading' || server.role === 'following';

/** This attempt, and others in which the disk completed some more steps. */
function withUnseen(a: Attempt, from: number): readonly Attempt[] {
  const further = unseen.flatMap((action, index) => {
    if (index < from) return [];
    const other = a.fork();
    return other.silently(action) ? withUnseen(other, index + 1) : [];
  });
  return [a, ...further];
}

/**
 * The snapshot that was being written is complete on disk, but the server did not report it. The events of a clean stop are
 * not followed, and during one the server may begin a snapshot of all that it has applied.
 */
function snapshotUnseen(a: Attempt, { args }: Recovered): boolean {
  const at = a.place(args.snapshotZxid);
  const isBegun = args.snapshotZxid === a.reported.snapshot || at === a.server.applied;
  const isNew = isBegun && at > (a.server.snapshots.at(-1) ?? 0);
  return !isNew || a.silently('SnapshotTaken', { i: a.i, at });
}

/** The server starts from its newest known snapshot, which may be older than the model's log. */
function beginsRightly(a: Attempt, { args }: Recovered): boolean {
  const { log, snapshots } = a.server;
  const kept = a.place(args.lastZxid);
  const newest = snapshots.findLast((position) => position <= kept) ?? 0;
  const zxid = a.zxid(args.snapshotZxid);
  const isEarlier = log[0] === undefined || compareZxids(zxid, log[0].zxid) < 0;
  const isRight = isEarlier ? newest <= 0 : a.place(args.snapshotZxid) === newest;
  return (
    isRight ||
    a.refuse(
      'fields',
      `its newest snapshot is not the one at ${showZxid(zxid)}`,
      `but began with the snapshot of ${showZxid(zxid)}, which is not its newest one`,
    )
  );
}

/** The log may contain transactions that were received last. */
function logUnseen(a: Attempt, { args }: Recovered): boolean {
  while (a.place(args.lastZxid) < 0 && a.server.phase === 'broadcast') {
    if (a.server.pending.length <= a.server.log.length - a.server.applied) return true;
    if (!a.silently('ProposalLogged')) return false;
  }
  return true;
}

/** If the epoch was never reported, its leader may still have to propose it. Then the event waits. */
function hasAccepted(a: Attempt, epoch: number): boolean {
  const { acceptedEpoch } = a.server;
  const isRight = acceptedEpoch === epoch;
  return (
    isRight ||
    a.refuse(
      'guard',
      `acceptedEpoch is ${epoch}, not ${acceptedEpoch}`,
      fieldWords('acceptedEpoch', String(epoch), String(acceptedEpoch)),
    )
  );
}

function hadBefore(a: Attempt, kept: number, zxid: string): boolean {
  if (kept >= 0) return true;
  const { phase, log } = a.server;
  const words =
    phase === 'truncated'
      ? `although it had just been told by its leader to drop the uncommitted transactions after ${showZxid(lastZxid(log))} (TRUNC)`
      : 'although it had never logged that transaction, or had dropped it';
  return a.refuse('order', `${zxid} is nothing that it ever had`, words);
}

/** The model has this guard too, and no words for it. */
function keepsFlushed(a: Attempt, kept: number): boolean {
  const { flushed, log } = a.server;
  if (kept >= flushed) return true;
  const end = log[flushed - 1]?.zxid;
  const words = `but had flushed up to ${end === undefined ? 'a later one' : showZxid(end)}`;
  return a.refuse('guard', 'what was flushed is not kept', words);
}

function readBack(a: Attempt, { args, post }: Recovered): boolean {
  const kept = a.place(args.lastZxid);
  return (
    hadBefore(a, kept, args.lastZxid) &&
    beginsRightly(a, { args, post } as Recovered) &&
    keepsFlushed(a, kept) &&
    a.take('Recovered', { i: a.i, kept }) &&
    hasAccepted(a, args.acceptedEpoch) &&
    a.same('currentEpoch', args.currentEpoch, a.server.currentEpoch) &&
    a.same('lastLogged', post.lastLogged, args.lastZxid)
  );
}
