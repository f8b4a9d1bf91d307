/**
 * A server answers a session only until it has applied the end of that session. The zxid in an answer says how much the server
 * had applied. So an answer with a later zxid than the end came on a connection that had to be closed.
 */

import { formatTime } from '../../../checker/report.ts';
import { inClauses } from '../../../checker/wording.ts';
import { formatHex } from '../../../wire/zxid.ts';
import { clientText } from '../contract/journal/journal.ts';
import { storedTxns } from '../facts/commits.ts';
import { sessionsOf } from '../facts/sessions.ts';
import { defineChecker } from './define.ts';

export const endedSessions = defineChecker(
  {
    name: 'ended-sessions',
    promise: 'no server responds to a session after applying the end of that session',
    layer: 'contract',
    items: 'responses in sessions that ended',
    good: 'No server responded to a session that had ended',
  },
  (evidence, findings) => {
    // An end that is not on the disks of a quorum may never have taken effect.
    const ends = new Map(
      storedTxns(evidence)
        .filter(({ op, isOnQuorum }) => op === 'closeSession' && isOnQuorum)
        .map(({ session, zxid }) => [formatHex(session), zxid]),
    );
    for (const { connection, isAnswered, error, zxid, endTime } of sessionsOf(evidence).calls) {
      const { client, node, session } = connection;
      const end = ends.get(session.id);
      if (end === undefined || !isAnswered || error !== undefined) continue;
      findings.looked++;
      if (zxid <= Number(end)) continue;
      findings.add({
        kind: 'served-after-end',
        ...inClauses(
          `server ${node ?? '?'} still responded to session ${session.id} of ${clientText(client)} at ${formatTime(endTime)} (zxid ${formatHex(BigInt(zxid))})`,
          `, although the session had ended at zxid ${formatHex(end)}`,
        ),
        entries: [],
        time: endTime,
        ...(node === undefined ? {} : { nodes: [node] }),
      });
    }
  },
);
