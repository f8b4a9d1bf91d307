/** Finds writes that were committed although the client never got the answer. Only these writes test retries. */
import { formatHex } from '../../../wire/zxid.ts';
import { storedTxns } from './commits.ts';
import type { Evidence } from './evidence.ts';
import { sessionsOf } from './sessions.ts';

/** Counts the creates without an answer that are in the logs of a quorum. */
export function createsWithLostAnswer(evidence: Evidence): number {
  const lost = new Set<string>();
  for (const { op, isAnswered, connection, xid } of sessionsOf(evidence).calls) {
    if (op === 'create' && !isAnswered) lost.add(`${connection.session.id} ${xid}`);
  }
  return storedTxns(evidence).filter(
    ({ op, session, cxid, isOnQuorum }) =>
      isOnQuorum && op.startsWith('create') && lost.has(`${formatHex(session)} ${cxid}`),
  ).length;
}
