/**
 * The committed transactions. The servers' events and their files are independent sources, so each has a fact of its own: a check
 * that must not trust the servers reads only `isOnQuorum`. The third source, the clients, is in acknowledged.ts.
 */
import { isQuorum } from '../../../base/quorum-rule.ts';
import { hexOf } from '../contract/hex.ts';
import { standingApplications } from './applied.ts';
import { derived } from './derived.ts';
import { quorumsOf } from './quorums.ts';
import type { LoggedTxn } from './server-disk.ts';
import type { ServerEvidence } from './server-evidence.ts';
import { termsOf } from './terms.ts';

const ascending = (one: bigint, other: bigint): number => Number(one - other);

/** From the events: the zxids that a leader committed or a server applied for good, ascending. */
export const reportedCommits = derived(({ events }: ServerEvidence): ReadonlySet<bigint> => {
  const texts = new Set<string>();
  for (const own of events.values()) {
    for (const { args } of standingApplications(own)) texts.add(args.zxid);
    for (const { act, args } of own) if (act === 'ProposalCommitted') texts.add(args.zxid);
  }
  return new Set([...texts].flatMap((text) => hexOf(text) ?? []).sort(ascending));
});

/** A transaction, as the first log that has its zxid shows it. */
export interface StoredTxn extends LoggedTxn {
  /** The servers whose logs have exactly this transaction. */
  readonly nodes: readonly number[];
  readonly isOnQuorum: boolean;
}

/** From the files: the transactions of all logs, ascending. Some of them were never committed. */
export const storedTxns = derived((evidence: ServerEvidence): readonly StoredTxn[] => {
  const copies = new Map<bigint, { readonly txn: LoggedTxn; readonly nodes: number[] }>();
  for (const [node, { log }] of evidence.disks) {
    for (const txn of log) {
      const known = copies.get(txn.zxid);
      if (known === undefined) copies.set(txn.zxid, { txn, nodes: [node] });
      else if (known.txn.fingerprint === txn.fingerprint) known.nodes.push(node);
    }
  }
  const quorums = quorumsOf(evidence);
  return [...copies.values()]
    .map(({ txn, nodes }) => ({ ...txn, nodes, isOnQuorum: isQuorum(quorums.at(txn.zxid), nodes) }))
    .sort((one, other) => ascending(one.zxid, other.zxid));
});

/**
 * From both: the stored transactions that are certainly committed. A new leader commits its log without reporting each
 * transaction, and its learners may get them in a snapshot. So the log with which a server began to lead counts too.
 */
export const committedTxns = derived((evidence: ServerEvidence): ReadonlySet<StoredTxn> => {
  const reported = reportedCommits(evidence);
  const ledFrom = new Map(
    termsOf(evidence).map(({ node, start }) => [node, hexOf(start.post.lastApplied)]),
  );
  const isCommitted = ({ zxid, nodes, isOnQuorum }: StoredTxn): boolean =>
    isOnQuorum || reported.has(zxid) || nodes.some((node) => zxid <= (ledFrom.get(node) ?? -1n));
  return new Set(storedTxns(evidence).filter(isCommitted));
});

/** A client sent it, and it was not refused. Servers number their own transactions, such as the end of an expired session, with 0. */
export function isEffectiveRequest({ op, cxid, isRefused }: LoggedTxn): boolean {
  return cxid > 0 && op !== 'error' && isRefused !== true;
}
