/**
 * A resumed session sees the outcome of all its earlier writes. A write that lost its connection either never takes effect, or
 * every answer on a later connection includes it. The log gives the zxid of the write, and the zxid in an answer says how much its
 * server had applied.
 *
 * Apache ZooKeeper does not promise this.
 */

import type { Need } from '../../../checker/checker.ts';
import { type Findings, formatTime } from '../../../checker/report.ts';
import { inClauses } from '../../../checker/wording.ts';
import type { ProtocolActs } from '../../../wire/protocol-event.ts';
import { formatHex } from '../../../wire/zxid.ts';
import type { Call } from '../contract/journal/call.ts';
import { clientText } from '../contract/journal/journal.ts';
import { hex } from '../contract/journal/sessions.ts';
import { committedTxns, isEffectiveRequest } from '../facts/commits.ts';
import type { Evidence } from '../facts/evidence.ts';
import type { LoggedTxn } from '../facts/server-disk.ts';
import { callsOn, sessionsOf } from '../facts/sessions.ts';
import { ALL_EVENTS, defineChecker } from './define.ts';

const resumptionsIn = ({ events }: Evidence): readonly ProtocolActs['SessionRevalidated'][] =>
  [...events.values()].flatMap((own) =>
    own.flatMap(({ act, args }) => (act === 'SessionRevalidated' && args.valid ? args : [])),
  );

/** A server makes the promise by reporting `lastDecided`. */
const promisesIt = (evidence: Evidence): boolean =>
  resumptionsIn(evidence).some(({ lastDecided }) => lastDecided !== undefined);

const LAST_DECIDED: Need<Evidence> = {
  name: 'last-decided',
  description: 'servers that report which writes a resumed session will see',
  isMetBy: (evidence) => promisesIt(evidence) || resumptionsIn(evidence).length === 0,
};

export const resumedSessions = defineChecker(
  {
    name: 'resumed-sessions',
    promise: "a resumed session sees the outcome of all its earlier writes: on Umpire's servers",
    layer: 'contract',
    needs: [ALL_EVENTS, LAST_DECIDED],
    items: 'connections after a write without a response',
    good: 'Each resumed session saw its earlier writes',
  },
  (evidence, findings) => {
    if (!promisesIt(evidence)) return;
    const writes = new Map(
      [...committedTxns(evidence)]
        // The close of a session is accepted from any server, also from one that the client has left.
        .filter((txn) => isEffectiveRequest(txn) && txn.op !== 'closeSession')
        .map((txn) => [`${formatHex(txn.session)} ${txn.cxid}`, txn]),
    );
    for (const { id, connections } of sessionsOf(evidence).sessions.values()) {
      /** The session's last write that took effect, unless it was answered. */
      let unanswered: LoggedTxn | undefined;
      for (const connection of connections) {
        const calls = callsOn(evidence, connection);
        // The server sends 0 or -1 if it does not report a zxid. Later replies have no smaller one: `zookeeper-order` checks that.
        const [first] = calls.filter(({ zxid }) => zxid > 0).sort((a, b) => a.end - b.end);
        if (unanswered !== undefined && first !== undefined)
          judgeReply(findings, first, unanswered);
        const last = calls.findLast(({ xid }) => writes.has(`${id} ${xid}`));
        if (last !== undefined)
          unanswered = last.isAnswered ? undefined : writes.get(`${id} ${last.xid}`);
      }
    }
  },
);

function judgeReply(
  findings: Findings,
  { connection, zxid, endTime }: Call,
  write: LoggedTxn,
): void {
  findings.looked++;
  if (zxid >= write.zxid) return;
  const { node, session, client } = connection;
  findings.add({
    kind: 'resumed-before-own-write',
    ...inClauses(
      `server ${node ?? '?'} responded to the resumed session ${session.id} of ${clientText(client)} at ${formatTime(endTime)} from zxid ${hex(zxid)}`,
      `, without the ${write.op} that it had sent on an earlier connection, which took effect at zxid ${formatHex(write.zxid)}`,
    ),
    entries: [],
    time: endTime,
    zxid: formatHex(write.zxid),
    ...(node === undefined ? {} : { nodes: [node] }),
  });
}
