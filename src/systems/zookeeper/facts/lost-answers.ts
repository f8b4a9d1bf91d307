/**
 * Finds writes that were committed although the client never got the answer. Only these writes test retries.
 */

import { formatHex } from '../../../base/zxid.ts';
import { voterCount } from '../../../harness/plan/voters.ts';
import type { JournalRecord } from '../contract/journal/journal.ts';
import type { Evidence } from './evidence.ts';

/** Creates without an answer that are in the logs of a quorum. */
export function createsWithLostAnswer({ sessions = [], disks, plan }: Evidence): number {
  const lost = unansweredCreates(sessions);
  const copies = new Map<string, number>();
  const voters = voterCount(plan.cluster);
  for (const [node, { log }] of disks) {
    if (node > voters) continue;
    for (const { session, cxid, op } of log) {
      const request = requestOf(formatHex(session), cxid);
      if (!op.startsWith('create') || !lost.has(request)) continue;
      copies.set(request, (copies.get(request) ?? 0) + 1);
    }
  }
  return [...copies.values()].filter((count) => 2 * count > voters).length;
}

function unansweredCreates(records: readonly JournalRecord[]): ReadonlySet<string> {
  const sessions = new Map<string, string>();
  const open = new Set<string>();
  for (const record of records) {
    const { client, type } = record;
    if (type === 'connected') sessions.set(client, record.session);
    else if (type === 'request' && record.request.op === 'create') {
      open.add(requestOf(sessions.get(client), record.xid));
    } else if (type === 'reply') open.delete(requestOf(sessions.get(client), record.xid));
  }
  return open;
}

const requestOf = (session = '', xid: number): string => `${session} ${xid}`;
