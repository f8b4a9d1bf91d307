/**
 * A server that closes a client's connection or refuses its request has a reason, and that reason is true by the journal and the plan.
 * An open fault is no excuse, unless it breaks this very connection. Clients try again, so that the data would show nothing.
 */

import type { DropCode } from '../../../base/disconnection.ts';
import { formatTime } from '../../../checker/report.ts';
import { factsOf } from '../../../harness/facts/facts.ts';
import { SIMULATION } from '../../../harness/facts/needs.ts';
import type { Span } from '../../../harness/facts/spans.ts';
import { injects } from '../../../harness/nemesis/faults.ts';
import type { Connection } from '../contract/journal/call.ts';
import { clientText, type JournalRecord } from '../contract/journal/journal.ts';
import type { Evidence } from '../facts/evidence.ts';
import { callsOn, sessionsOf } from '../facts/sessions.ts';
import { servingOf, sessionEndsOf } from '../facts/terms.ts';
import { defineChecker } from './define.ts';
import { hasMovedAway } from './lost-connection.ts';

/** Whether a reason that a server has given at `time` for this connection is true. */
type Proof = (evidence: Evidence, connection: Connection, time: number) => boolean;

type Connecting = Extract<JournalRecord, { readonly type: 'connecting' }>;

const hasSetting = ({ plan }: Evidence, ...names: readonly string[]): boolean =>
  names.some((name) => plan.cluster[name] !== undefined);

/** A session that only its server knows ends without a transaction. */
const hasEnded: Proof = (evidence, { session }, time) =>
  session.isReadOnly ||
  hasSetting(evidence, 'localSessions') ||
  (sessionEndsOf(evidence).get(session.id) ?? Infinity) <= time;

/** A handshake that the client has given up may still arrive. */
const hasOpenHandshake: Proof = ({ sessions = [] }, { client, session }, time) => {
  const own = sessions.filter((one) => one.client === client && one.time <= time);
  return own.some(
    (one, at) =>
      one.type === 'connecting' &&
      one.session === session.id &&
      own[at + 1]?.type === 'disconnected',
  );
};

const dropProofs: Readonly<Record<DropCode, Proof>> = {
  replaced: hasOpenHandshake,
  moved: (evidence, { session }, time) => hasMovedAway(evidence, session.id, time),
  'session-ended': hasEnded,
  'client-silent': (evidence, connection, time) =>
    time - lastHeard(evidence, connection) >= 1e6 * connection.timeoutMs,
  'stale-requests': (evidence) => hasSetting(evidence, 'maxWaitMs'),
  // The clients of the journal read all replies, and present only identities that servers accept.
  'unread-replies': () => false,
  'bad-identity': () => false,
  'bad-request': (evidence) => hasSetting(evidence, 'maxFrameSizeBytes', 'largeRequestBytes'),
};

/** The contract judges all other errors by the plain tree. */
const errorProofs: Readonly<Record<string, Proof>> = {
  SessionExpired: hasEnded,
  ThrottledOp: (evidence) => hasSetting(evidence, 'maxWaitMs'),
  NotReadOnly: (_, { session }) => session.isReadOnly,
};

/** The server has heard from the client at this time or later. */
const lastHeard = (evidence: Evidence, connection: Connection): number =>
  callsOn(evidence, connection).findLast(({ isAnswered }) => isAnswered)?.startTime ??
  connection.begunTime;

/** True if the server served all the time, and no fault could end a connection to it. A server may begin to serve a tick after its role. */
function wasUndisturbed(evidence: Evidence, node: number, span: Span): boolean {
  const from = span.from - 1e6 * evidence.plan.cluster.tickTimeMs;
  const breaks = factsOf(evidence)
    .timeline.openDuring(span)
    .some(
      ({ kind, effects, nodes }) =>
        injects(kind, 'disconnect') ||
        effects.includes('unknown') ||
        (nodes.includes(node) && (injects(kind, 'break') || effects.includes('stop'))),
    );
  return (
    !breaks &&
    servingOf(evidence).some(
      (one) => one.node === node && one.from <= from && one.until > span.until,
    )
  );
}

/** A server may close a connection on which no handshake has come for so long. */
const SESSIONLESS_MS = 10_000;

/** A server that serves turns a client away only at a limit, or because the client has seen a later transaction. */
function mayRefuseHandshake(
  evidence: Evidence,
  { node = 0, time, lastZxidSeen, dialMs = 0 }: Connecting,
): boolean {
  const before = evidence.events.get(node)?.findLast((event) => (event.time ?? 0) < time);
  return (
    hasSetting(evidence, 'maxConnections', 'maxClientConnections', 'connectionTokens') ||
    dialMs >= SESSIONLESS_MS ||
    lastZxidSeen > Number(before?.post.lastApplied ?? 0)
  );
}

export const trueReasons = defineChecker(
  {
    name: 'true-reasons',
    promise:
      'the reason that a server gives for closing a connection or refusing a request is true: in simulation',
    layer: 'contract',
    needs: [SIMULATION],
    items: 'closings and refusals',
    good: 'Every reason that a server gave was true',
  },
  (evidence, findings) => {
    const judge = (isTrue: boolean, node: number, time: number, text: string): void => {
      findings.looked++;
      if (!isTrue)
        findings.add({
          kind: 'false-reason',
          message: `server ${node} ${text}`,
          entries: [],
          time,
          nodes: [node],
        });
    };
    const drops = (evidence.logRecords ?? []).filter(
      ({ fields }) => 'session' in fields && `${fields.code}` in dropProofs,
    );
    const { connections, calls } = sessionsOf(evidence);
    for (const connection of connections) {
      const { node = 0, client, session, end } = connection;
      if (end?.cause !== 'closed') continue;
      const span = { from: lastHeard(evidence, connection), until: end.time };
      const drop = drops.find(
        (one) =>
          one.node === node &&
          one.fields.session === session.id &&
          one.time > connection.time &&
          one.time <= end.time,
      );
      const time = drop?.time ?? end.time;
      const closed = `closed the connection of ${clientText(client)} at ${formatTime(time)}`;
      if (drop !== undefined)
        judge(
          dropProofs[drop.fields.code as DropCode](evidence, connection, time),
          node,
          time,
          `${closed} because ${drop.fields.reason}, but that reason was false`,
        );
      // The drop may come before the client has the answer to its handshake.
      else if (span.from > connection.begunTime)
        judge(
          !wasUndisturbed(evidence, node, span),
          node,
          time,
          `${closed} without a reason, while it served and no fault broke connections`,
        );
    }
    for (const { error = '', op, connection, endTime } of calls) {
      const { node = 0, client } = connection;
      const isTrue = errorProofs[error]?.(evidence, connection, endTime);
      if (isTrue !== undefined)
        judge(
          isTrue,
          node,
          endTime,
          `refused ${op} of ${clientText(client)} with ${error} at ${formatTime(endTime)}, but that error did not apply`,
        );
    }
    const handshakes = new Map<string, JournalRecord>();
    for (const record of evidence.sessions ?? []) {
      const begun = handshakes.get(record.client);
      handshakes.set(record.client, record);
      if (
        begun?.type !== 'connecting' ||
        record.type !== 'disconnected' ||
        record.cause !== 'closed'
      )
        continue;
      const { node = 0, client, session, dialMs = 0 } = begun;
      // A client that is paused or cut off notices late that its connection was opened.
      const span = { from: begun.time - 1e6 * dialMs, until: record.time };
      const hasDrop = drops.some(
        ({ node: own, time, fields }) =>
          own === node &&
          fields.session === session &&
          fields.code !== 'client-silent' &&
          time >= span.from &&
          time <= span.until,
      );
      judge(
        hasDrop || !wasUndisturbed(evidence, node, span) || mayRefuseHandshake(evidence, begun),
        node,
        record.time,
        `turned ${clientText(client)} away at ${formatTime(record.time)}, although it served and had all that the client had seen`,
      );
    }
  },
);
