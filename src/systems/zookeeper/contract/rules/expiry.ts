/**
 * Checks that a server does not expire a session before its timeout has passed. A late expiry is allowed. The timeout begins
 * twice:
 *
 * - When a server last heard from the client. The leader learns of this only with the next ping of the client's server. So an
 *   early expiry is a violation only if that server followed one leader without a disturbance all the time.
 * - When a leader is established. It gives each session its full timeout, because clients could not reach it before. No fault
 *   excuses an earlier expiry.
 */

import { Findings, formatTime } from '../../../../checker/report.ts';
import { inClauses } from '../../../../checker/wording.ts';
import { clientText, excuse } from '../finding-text.ts';
import type { Session } from '../journal/call.ts';
import type { Calls, Sessions } from '../journal/sessions.ts';

/** An expiry as a server reported it. */
export interface Expiry {
  readonly session: string;
  /** Nanoseconds on the journal's clock. */
  readonly time: number;
  readonly node: number;
}

export interface ExpiryEvidence {
  readonly expiries: readonly Expiry[];
  /** Returns true if this server stayed with one leader, without any fault, between those times. */
  readonly isUndisturbed: (node: number, fromNs: number, toNs: number) => boolean;
  /** A leader hears of a client within so much time after the client's server did. */
  readonly reportedWithinNs: number;
  /** When this server became the leader that it was at that time. Undefined if it never did. */
  readonly ledSince: (node: number, timeNs: number) => number | undefined;
}

/** Servers and clients count whole milliseconds. */
const SLACK_NS = 10e6;

export function judgeExpiry({ sessions, calls }: Sessions, evidence: ExpiryEvidence): Findings {
  const findings = new Findings();
  for (const { session: id, time, node } of evidence.expiries) {
    const session = sessions.get(id);
    if (session === undefined) continue;
    findings.looked++;
    const ledNs = evidence.ledSince(node, time);
    if (ledNs !== undefined && time + SLACK_NS < ledNs + session.timeoutMs * 1e6) {
      findings.add({
        ...{ kind: 'session-shortened-by-new-leader', entries: [], time, nodes: [node] },
        ...inClauses(
          `server ${node} expired session ${id} of ${clientText(session.client)} at ${formatTime(time)}, only ${Math.round((time - ledNs) / 1e6)} ms after it became leader`,
          `; a new leader must give the session its whole timeout of ${session.timeoutMs} ms`,
        ),
      });
      continue;
    }
    const heardNs = lastHeardBefore(session, calls, time);
    if (time + SLACK_NS >= heardNs + session.timeoutMs * 1e6) continue;
    if (time - heardNs <= evidence.reportedWithinNs) {
      excuse(findings, 'expiries before the leader could hear of the client');
      continue;
    }
    const server = serverAt(session, time);
    if (server === undefined || !evidence.isUndisturbed(server, heardNs, time)) {
      excuse(findings, 'early expiries that a disturbance may excuse');
      continue;
    }
    findings.add({
      ...{ kind: 'session-expired-too-early', entries: [], time, nodes: [node] },
      ...inClauses(
        `session ${id} of ${clientText(session.client)} was expired by server ${node} at ${formatTime(time)}`,
        `, although server ${server} heard of it at ${formatTime(heardNs)} or later and its timeout is ${session.timeoutMs} ms`,
      ),
    });
  }
  return findings;
}

/**
 * The server that the session was connected to. A deposed leader may report an expiry that never takes
 * effect, so the session may have later connections.
 */
function serverAt({ connections }: Session, time: number): number | undefined {
  return connections.findLast((connection) => connection.time <= time)?.node;
}

/**
 * The last time before the expiry at which a server heard from the session. Requests sent after the expiry do
 * not count: the server that answered them had not learned of the expiry yet.
 */
function lastHeardBefore(session: Session, calls: Calls, time: number): number {
  if (session.lastHeardTime <= time) return session.lastHeardTime;
  let newest = 0;
  for (const { begunTime } of session.connections) if (begunTime <= time) newest = begunTime;
  for (const { connection, isAnswered, startTime } of calls) {
    if (startTime > time) break;
    if (isAnswered && connection.session === session) newest = Math.max(newest, startTime);
  }
  return newest;
}
