/** Says who closed the connection of a client, why, and which request was open. */

import { LogMessage } from '../../../base/log-message.ts';
import { shortened } from '../../../base/plain-text.ts';
import type { Call, Connection } from '../contract/journal/call.ts';
import { clientText } from '../contract/journal/journal.ts';
import { isWriteOp } from '../contract/transactions.ts';
import type { Evidence } from '../facts/evidence.ts';
import { callsOn, sessionsOf } from '../facts/sessions.ts';
import { roleEndsDuring } from '../facts/terms.ts';
import { slowestWriteMs } from '../nodes/time-limits.ts';

interface Lost extends Connection {
  readonly end: NonNullable<Connection['end']>;
  /** The calls without an answer, the oldest first. */
  readonly open: readonly Call[];
}

/** Describes the last connection of the session that ended by `timeNs`. Undefined if the journal shows none. */
export function describeLoss(
  evidence: Evidence,
  session: string,
  timeNs: number,
): string | undefined {
  const lost = lastLost(evidence, session, timeNs);
  if (lost === undefined) return undefined;
  const {
    node,
    end: { leftBecause, awaited },
    open,
  } = lost;
  const who =
    leftBecause === undefined
      ? `server ${node} closed it ${reasonOfServer(evidence, lost)}`
      : `the client closed it because server ${node} ${leftBecause}`;
  const [first, ...others] = open.map(({ request }) => request).filter(({ op }) => op !== 'ping');
  if (first === undefined) return `${who}, while ${awaited ?? 'no request'} was open`;
  const name = awaited ?? ('path' in first ? `${first.op} ${first.path}` : first.op);
  return `${who}, while ${shortened(name, 100)} was open${others.length > 0 ? ` with ${others.length} more behind it` : ''}`;
}

/**
 * Returns the sign of a stall on a real host before `timeNs`, if there is one. A client pings within a third of its session timeout,
 * and gives up after two thirds. So a stall of the harness or of a server that costs a connection also delays an idle client's ping.
 */
export function stallBefore(evidence: Evidence, timeNs: number): string | undefined {
  const slow = (evidence.reports ?? evidence.logRecords)?.find(
    ({ message }) => message === LogMessage.slowFlush,
  );
  if (slow !== undefined) return `a flush of server ${slow.node} took ${slow.fields.durationMs} ms`;
  const { connections } = sessionsOf(evidence);
  for (const { id, node } of evidence.plan.clients.filter(({ ops }) => ops.length === 0)) {
    const idle = connections.find(({ client }) => clientText(client) === `client ${id}`);
    if (idle === undefined) return `server ${node} did not accept an idle client`;
    const heard = [idle.begunTime, ...callsOn(evidence, idle).map(({ endTime }) => endTime)];
    const times = [...heard.filter((time) => time < timeNs), timeNs];
    const gapMs = Math.max(...times.map((time, at) => time - (times[at - 1] ?? time))) / 1e6;
    if (gapMs > idle.timeoutMs / 3)
      return `an idle client heard nothing from server ${node} for ${Math.round(gapMs)} ms`;
  }
  return undefined;
}

/** Returns true if the session's last calls were pings, and all before the last had their answers. No stall leaves that. */
export function hasOnlyPinged(evidence: Evidence, session: string): boolean {
  const connection = sessionsOf(evidence).sessions.get(session)?.connections.at(-1);
  const calls = connection === undefined ? [] : callsOn(evidence, connection);
  const isAnswered = calls.slice(0, -1).every((call) => call.isAnswered);
  return isAnswered && calls.length > 2 && calls.slice(-3).every(({ op }) => op === 'ping');
}

/**
 * A request takes the place of a ping, so it may leave only a third of the session timeout until the client gives up. Returns
 * true if the client did that, and a write may take longer on the disks and links of the plan.
 */
export function hasOutrunWrite(evidence: Evidence, session: string, timeNs: number): boolean {
  const lost = lastLost(evidence, session, timeNs);
  if (lost === undefined || lost.end.cause !== 'server-silent') return false;
  const waitsForDisk = lost.open.some(({ op }) => op === 'sync' || isWriteOp(op));
  return waitsForDisk && slowestWriteMs(evidence.plan) > lost.timeoutMs / 3;
}

function lastLost(evidence: Evidence, session: string, timeNs: number): Lost | undefined {
  const { connections = [] } = sessionsOf(evidence).sessions.get(session) ?? {};
  const connection = connections.findLast(({ end }) => end !== undefined && end.time <= timeNs);
  if (connection?.end === undefined) return undefined;
  const open = callsOn(evidence, connection).filter(({ isAnswered }) => !isAnswered);
  return { ...connection, end: connection.end, open };
}

function reasonOfServer(evidence: Evidence, { node, session, begunTime, end }: Lost): string {
  const ended = roleEndsDuring(evidence, { from: begunTime, until: end.time }).findLast(
    (event) => event.node === node,
  );
  if (ended !== undefined) return `because it stopped ${ended.args.role} (${ended.args.reason})`;
  const logged = evidence.logRecords
    ?.filter(
      (record) => record.node === node && record.time >= begunTime && record.time <= end.time,
    )
    .findLast(({ fields }) => fields.session === session.id && 'reason' in fields);
  return logged === undefined ? 'and reported no reason' : `because ${logged.fields.reason}`;
}

/**
 * A handshake that the client gave up may arrive after the handshake of its newest connection. It moves the session to a
 * server that the client has left, and the client notices at its next write, perhaps much later.
 */
export function hasMovedAway(
  { events, sessions = [] }: Evidence,
  session: string,
  timeNs: number,
): boolean {
  const newest = sessions
    .filter((record) => record.type === 'connecting')
    .findLast((record) => record.session === session && record.time <= timeNs);
  const handshakes = [...events.values()].flat().filter(({ act, args, time = 0 }) => {
    const isOfSession = act === 'SessionRevalidated' && args.session === session;
    return isOfSession && time >= (newest?.time ?? 0) && time <= timeNs;
  });
  return (
    handshakes.length > 1 ||
    handshakes.some(({ args }) => 'via' in args && args.via !== newest?.node)
  );
}
