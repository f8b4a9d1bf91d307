/**
 * The writes of one session take effect in the order in which its client sent them, answered or not. A client numbers
 * its requests, and a server logs that number with the transaction. So the logs show the order of all writes, also of
 * those whose answers were lost.
 *
 * A write may be late because it came through a server that the client has left. The leader must refuse it. Refused
 * requests are in the log too, but they have no effect, so their place does not matter.
 */

import { inClauses } from '../../../checker/wording.ts';
import { formatHex } from '../../../wire/zxid.ts';
import { isEffectiveRequest, storedTxns } from '../facts/commits.ts';
import type { LoggedTxn } from '../facts/server-disk.ts';
import type { ServerEvidence } from '../facts/server-evidence.ts';
import { defineChecker } from './define.ts';

export const sessionWrites = defineChecker<ServerEvidence>(
  {
    name: 'session-writes',
    promise: 'the writes of a session take effect in the order in which its client sent them',
    layer: 'contract',
    items: 'logged writes of clients',
    good: 'The writes of each session took effect in the order in which they were sent',
  },
  (evidence, findings) => {
    const newest = new Map<bigint, LoggedTxn>();
    for (const txn of storedTxns(evidence).filter(isEffectiveRequest)) {
      const { session, cxid, zxid, nodes } = txn;
      const before = newest.get(session);
      findings.looked++;
      if (before === undefined || cxid > before.cxid) {
        newest.set(session, txn);
        continue;
      }
      findings.add({
        kind: 'session-writes-reordered',
        ...inClauses(
          `request ${cxid} of session ${formatHex(session)} took effect at zxid ${formatHex(zxid)}`,
          `, after request ${before.cxid} at zxid ${formatHex(before.zxid)}`,
          ', which the client sent later',
        ),
        entries: [],
        nodes,
        zxid: formatHex(zxid),
      });
    }
  },
);
