/**
 * Keeps the model's state small in long runs. It cuts off the transactions that every server has on its disk,
 * has applied and will never be asked for again, except the last of them. Positions are counted from there.
 *
 * This loses nothing. A server removes transactions that it has flushed only if a leader sends TRUNC, and every
 * possible leader has the same beginning. A TRUNC into that beginning would name a position that is in no log
 * any more, and the check would reject it.
 */

import { compareZxids, positionOf, sameTxn, type Txn } from '../models/zab/history.ts';
import { isObserving } from '../models/zab/system-members.ts';
import {
  type Message,
  type Server,
  type Sid,
  type State,
  sidsOf,
} from '../models/zab/system-state.ts';

/**
 * BLOCK: cut off at least this many at once. MARGIN: keep this many for events that come late, such as
 * snapshots.
 */
const BLOCK = 24;
const MARGIN = 8;

export function compact(s: State): State {
  const sids = sidsOf(s);
  const cut = Math.min(...sids.map((i) => settledCount(s.servers[i], isObserving(s, i)))) - MARGIN;
  if (cut < BLOCK) return s;
  const kept = s.servers.s1.log[cut] as Txn;
  if (!isCommon(s, sids, cut) || hasOpenChange(s, cut)) return s;
  const isLater = ({ zxid }: Txn): boolean => compareZxids(zxid, kept.zxid) >= 0;
  const servers = sids.map((i) => [i, shortened(s.servers[i], cut)] as const);
  const messages = sids.map((i) => [i, shortenedRow(s.messages[i], cut)] as const);
  return {
    ...s,
    servers: Object.fromEntries(servers) as State['servers'],
    messages: Object.fromEntries(messages) as State['messages'],
    broadcasts: s.broadcasts.filter(isLater),
    delivered: s.delivered.filter(isLater),
    skipped: s.skipped.filter(isLater),
  };
}

/** After a restart all servers may have applied a change of the members that the next leader has yet to commit. */
function hasOpenChange({ members, servers }: State, cut: number): boolean {
  const open = members?.configs.filter(({ isCommitted }) => !isCommitted) ?? [];
  return open.some(({ version }) => (positionOf(servers.s1.log, version) ?? cut + 1) <= cut);
}

/** The length of the beginning of the log that is flushed, applied and acknowledged. */
function settledCount(
  { acked, applied, flushed, phase, role }: Server,
  isObserver: boolean,
): number {
  if (role !== 'leading' && role !== 'following') return flushed;
  const done = Math.min(applied, flushed);
  return role === 'following' && phase === 'broadcast' && !isObserver
    ? Math.min(done, acked)
    : done;
}

function isCommon(s: State, sids: readonly Sid[], cut: number): boolean {
  const { log } = s.servers.s1;
  return sids.every((i) => {
    const other = s.servers[i].log;
    for (let at = 0; at <= cut; at++) {
      if (log[at] !== other[at] && !sameTxn(log[at] as Txn, other[at] as Txn)) return false;
    }
    return true;
  });
}

const less = (position: number, cut: number): number => Math.max(0, position - cut);

function shortened(server: Server, cut: number): Server {
  return {
    ...server,
    log: server.log.slice(cut),
    flushed: less(server.flushed, cut),
    applied: less(server.applied, cut),
    // Numbers below 0 are positions before the beginning of the log.
    window: server.window - cut,
    snapshots: server.snapshots.map((position) => position - cut),
    acked: less(server.acked, cut),
  };
}

function shortenedRow(
  row: Readonly<Record<Sid, readonly Message[]>>,
  cut: number,
): Readonly<Record<Sid, readonly Message[]>> {
  const entries = Object.entries(row).map(([to, queue]) => [
    to,
    queue.some(({ type }) => type === 'SNAP') ? queue.map((one) => shortSnap(one, cut)) : queue,
  ]);
  return Object.fromEntries(entries) as Record<Sid, readonly Message[]>;
}

function shortSnap(message: Message, cut: number): Message {
  return message.type === 'SNAP' ? { ...message, txns: message.txns.slice(cut) } : message;
}
