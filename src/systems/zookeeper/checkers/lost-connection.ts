/** Says who closed the connection of a client, why, and which request was open. */

import { shortened } from '../../../base/plain-text.ts';
import type { JournalRecord, JournalRequest } from '../contract/journal/journal.ts';
import { isWriteOp } from '../contract/transactions.ts';
import { causeOfDisconnection } from '../facts/causes.ts';
import type { Evidence } from '../facts/evidence.ts';

interface Connection {
  readonly node: number;
  readonly from: number;
  session?: string;
  timeoutMs?: number;
  /** By xid, the oldest first. */
  readonly open: Map<number, JournalRequest>;
}
type Lost = Connection & Extract<JournalRecord, { readonly type: 'disconnected' }>;

/** Describes the last connection of the session that ended by `timeNs`. Undefined if the journal shows none. */
export function describeLoss(
  evidence: Evidence,
  session: string,
  timeNs: number,
): string | undefined {
  const lost = lastLost(evidence.sessions ?? [], session, timeNs);
  if (lost === undefined) return undefined;
  const { node, leftBecause, open } = lost;
  const who =
    leftBecause === undefined
      ? `server ${node} closed it ${reasonOfServer(evidence, lost)}`
      : `the client closed it because server ${node} ${leftBecause}`;
  const [first, ...others] = [...open.values()].filter(({ op }) => op !== 'ping');
  if (first === undefined) return `${who}, while ${lost.awaited ?? 'no request'} was open`;
  const name = lost.awaited ?? ('path' in first ? `${first.op} ${first.path}` : first.op);
  return `${who}, while ${shortened(name)} was open${others.length > 0 ? ` with ${others.length} more behind it` : ''}`;
}

/** A new log file and its first group take three flushes, and one more may be under way. */
export const FLUSHES_OF_WRITE = 4;
/** A write passes at least so many links: to the leader, to a follower, and back. */
const LINKS_OF_WRITE = 4;

/**
 * A request takes the place of a ping, so it may leave only a third of the session timeout until the client gives up. Returns
 * true if the client did that, and a write may take longer on the disks and links of the plan.
 */
export function hasOutrunWrite(
  { plan, sessions = [] }: Evidence,
  session: string,
  timeNs: number,
): boolean {
  const lost = lastLost(sessions, session, timeNs);
  if (lost?.timeoutMs === undefined || causeOfDisconnection(lost) !== 'server-silent') return false;
  const { diskLatencyMs, networkLatencyMs } = plan.knobs.simulation;
  const slowestMs = FLUSHES_OF_WRITE * diskLatencyMs[1] + LINKS_OF_WRITE * networkLatencyMs[1];
  const waitsForDisk = [...lost.open.values()].some(({ op }) => op === 'sync' || isWriteOp(op));
  return waitsForDisk && slowestMs > lost.timeoutMs / 3;
}

function lastLost(
  journal: readonly JournalRecord[],
  session: string,
  timeNs: number,
): Lost | undefined {
  const connections = new Map<string, Connection>();
  let lost: Lost | undefined;
  for (const record of journal) {
    const { client, type, time } = record;
    if (time > timeNs) break;
    if (type === 'connecting')
      connections.set(client, { node: record.node ?? 0, from: time, open: new Map() });
    const connection = connections.get(client);
    if (connection === undefined) continue;
    if (type === 'connected') {
      connection.session = record.session;
      connection.timeoutMs = record.timeoutMs;
    } else if (type === 'request') connection.open.set(record.xid, record.request);
    else if (type === 'reply') connection.open.delete(record.xid);
    else if (type === 'disconnected') {
      connections.delete(client);
      if (connection.session === session) lost = { ...connection, ...record };
    }
  }
  return lost;
}

function reasonOfServer({ events, logRecords = [] }: Evidence, lost: Lost): string {
  const isDuring = ({ time = 0 }: { readonly time?: number }): boolean =>
    time >= lost.from && time <= lost.time;
  const ended = events
    .get(lost.node)
    ?.findLast((event) => event.act === 'RoleEnded' && isDuring(event));
  if (ended?.act === 'RoleEnded')
    return `because it stopped ${ended.args.role} (${ended.args.reason})`;
  const logged = logRecords
    .filter(isDuring)
    .findLast(
      ({ node, fields }) =>
        node === lost.node && fields.session === lost.session && 'reason' in fields,
    );
  return logged === undefined ? 'and reported no reason' : `because ${logged.fields.reason}`;
}
