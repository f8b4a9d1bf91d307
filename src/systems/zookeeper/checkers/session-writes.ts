/**
 * The writes of one session take effect in the order in which its client sent them, answered or not. A client numbers
 * its requests, and a server logs that number with the transaction. So the logs show the order of all writes, also of
 * those whose answers were lost.
 *
 * A write may be late because it came through a server that the client has left. The leader must refuse it. Refused
 * requests are in the log too, but they have no effect, so their place does not matter.
 */
import { formatHex } from '../../../base/zxid.ts';
import { Findings } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import type { LoggedTxn } from '../facts/server-disk.ts';
import type { ServerEvidence } from '../facts/server-evidence.ts';

export function checkSessionWrites({ disks }: ServerEvidence): CheckResult {
  const findings = new Findings();
  const txns = new Map<bigint, { readonly node: number; readonly txn: LoggedTxn }>();
  for (const [node, { log }] of disks) {
    for (const txn of log) if (hasEffect(txn)) txns.set(txn.zxid, { node, txn });
  }
  const newest = new Map<bigint, LoggedTxn>();
  for (const { node, txn } of [...txns.values()].sort((a, b) => compare(a.txn.zxid, b.txn.zxid))) {
    const { session, cxid, zxid } = txn;
    const before = newest.get(session);
    findings.looked++;
    if (before === undefined || cxid > before.cxid) {
      newest.set(session, txn);
      continue;
    }
    findings.add({
      kind: 'session-writes-reordered',
      message:
        `request ${cxid} of session ${formatHex(session)} took effect at zxid ${formatHex(zxid)}, ` +
        `after request ${before.cxid} at zxid ${formatHex(before.zxid)}, which the client sent later`,
      entries: [],
      nodes: [node],
      zxid: formatHex(zxid),
    });
  }
  return findings.result(
    'session-writes',
    'logged writes of clients',
    'The writes of each session took effect in the order in which they were sent',
  );
}

/** Servers number their own transactions, such as the end of an expired session, with 0. */
function hasEffect({ op, cxid, isRefused }: LoggedTxn): boolean {
  return cxid > 0 && op !== 'error' && isRefused !== true;
}

const compare = (a: bigint, b: bigint): number => (a < b ? -1 : a > b ? 1 : 0);
