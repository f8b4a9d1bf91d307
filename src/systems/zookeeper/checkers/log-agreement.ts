/**
 * The logs of all servers are beginnings of one sequence of transactions. Only tails that were never committed may
 * differ.
 *
 *  - One zxid belongs to one transaction, on all servers and at all times. This also holds for uncommitted tails,
 *    because no two leaders share an epoch.
 *  - Zxids grow within a log. Within an epoch their counters have no gaps, except where a snapshot of the leader
 *    replaced transactions that the server had missed.
 *  - Log matching: a server that accepts (e,n) has followed the leader of e, so it has everything that the leader had
 *    before. So two logs that both contain a transaction agree on everything before it.
 *  - If a client saw a transaction acknowledged, or a server committed it, every log that continues after it must
 *    contain it.
 *
 * Recovery does not read a log below its newest snapshot. That part may still contain a tail that the snapshot
 * replaced. So the check counts only transactions there that are known to be committed.
 */

import type { Findings } from '../../../checker/report.ts';
import { inClauses } from '../../../checker/wording.ts';
import { formatHex } from '../../../wire/zxid.ts';
import { acknowledgedWrites } from '../facts/acknowledged.ts';
import { reportedCommits } from '../facts/commits.ts';
import { type DiskIndex, indexDisks } from '../facts/disk-index.ts';
import type { LoggedTxn } from '../facts/server-disk.ts';
import type { ServerEvidence } from '../facts/server-evidence.ts';
import { defineChecker } from './define.ts';

export const logAgreement = defineChecker<ServerEvidence>(
  {
    name: 'log-agreement',
    promise: 'the logs of all servers agree entry by entry: read from the files',
    layer: 'replicas',
    items: 'log entries',
    good: ({ disks }) =>
      disks.size === 1
        ? 'The only log that was read is in order'
        : 'The logs of all servers agree entry by entry',
    isRequired: true,
  },
  (evidence, findings) => {
    const disks = indexDisks(evidence.disks).filter((disk) => !disk.isUnreadable);
    for (const disk of disks) {
      findings.looked += disk.disk.log.length;
      const hasEvents = (evidence.events.get(disk.node)?.length ?? 0) > 0;
      judgeOrder(findings, disk, hasEvents ? 'ours' : 'foreign');
    }
    judgeFingerprints(findings, disks);
    // The logs are under test here, so only the clients and the events say what is committed.
    const acknowledged = acknowledgedWrites(evidence).map(({ zxid }) => zxid);
    const committed = new Set([...acknowledged, ...reportedCommits(evidence)]);
    for (const [index, one] of disks.entries()) {
      for (const other of disks.slice(index + 1)) judgePair(findings, one, other, committed);
    }
    for (const disk of disks) judgeCommitted(findings, disk, committed);
  },
);

const describeTxn = (txn: LoggedTxn): string =>
  `transaction ${formatHex(txn.zxid)} (${contentOf(txn)})`;

/** A request that the leader refused is logged as an `error`. */
export const contentOf = ({ op, paths }: LoggedTxn): string =>
  op === 'error' ? 'a refused request' : [op, ...paths.slice(0, 3)].join(' ');

const epochOf = (zxid: bigint): bigint => zxid >> 32n;

/**
 * Checks the order of a log. When Apache's followers meet a leader again, they keep their memory. They log
 * again the transactions that they had logged but not applied. Recovery skips the duplicates. Our servers
 * read back their log instead, so they never do this.
 */
function judgeOrder(findings: Findings, { node, disk }: DiskIndex, kind: 'ours' | 'foreign'): void {
  let before: LoggedTxn | undefined;
  const fingerprints = new Map<bigint, string>();
  for (const txn of disk.log) {
    const { zxid, fingerprint } = txn;
    if (kind === 'foreign' && fingerprints.get(zxid) === fingerprint) {
      findings.count('entries that stand in a log twice');
      continue;
    }
    fingerprints.set(zxid, fingerprint);
    const anomaly = { entries: [], nodes: [node], zxid: formatHex(zxid) };
    if (before !== undefined && zxid <= before.zxid) {
      findings.add({
        ...anomaly,
        kind: 'log-order',
        message: `in the log of server ${node}, ${describeTxn(txn)} comes after the later ${describeTxn(before)}`,
      });
    }
    // Recovery starts from the entry before, or from the snapshot if that is newer.
    const from =
      before === undefined || before.zxid < disk.snapshotZxid ? disk.snapshotZxid : before.zxid;
    const next = epochOf(from) === epochOf(zxid) ? from + 1n : (epochOf(zxid) << 32n) + 1n;
    // Recovery does not read the log below the snapshot, so a gap there does not matter.
    if (zxid > from && zxid > next) {
      findings.add({
        ...anomaly,
        kind: 'log-hole',
        message:
          `in the log of server ${node}, ${describeTxn(txn)} follows zxid ${formatHex(from)}: ` +
          `${formatHex(next)} is missing`,
      });
    }
    before = txn;
  }
}

function judgeFingerprints(findings: Findings, disks: readonly DiskIndex[]): void {
  const first = new Map<bigint, { readonly node: number; readonly txn: LoggedTxn }>();
  for (const { node, disk } of disks) {
    for (const txn of disk.log) {
      const known = first.get(txn.zxid);
      if (known === undefined) {
        first.set(txn.zxid, { node, txn });
      } else if (known.txn.fingerprint !== txn.fingerprint) {
        findings.add({
          kind: 'divergent-log',
          ...inClauses(
            `zxid ${formatHex(txn.zxid)} names two transactions`,
            `: ${contentOf(known.txn)} in the log of server ${known.node}`,
            `, and ${contentOf(txn)} in the log of server ${node}`,
          ),
          entries: [],
          nodes: [known.node, node],
          zxid: formatHex(txn.zxid),
        });
      }
    }
  }
}

/** Log matching below the last transaction that both logs hold. */
function judgePair(
  findings: Findings,
  one: DiskIndex,
  other: DiskIndex,
  committed: ReadonlySet<bigint>,
): void {
  let common = -1n;
  for (const { zxid } of one.disk.log) {
    if (zxid > common && other.logged(zxid) !== undefined) common = zxid;
  }
  for (const [having, lacking] of [
    [one, other],
    [other, one],
  ] as const) {
    for (const txn of having.disk.log) {
      const { zxid } = txn;
      const isReal = zxid > having.disk.snapshotZxid || committed.has(zxid);
      if (!isReal || zxid >= common || zxid <= lacking.disk.snapshotZxid) continue;
      if (lacking.logged(zxid) !== undefined) continue;
      const fate = committed.has(zxid) ? 'which was committed' : 'of which no commit is known';
      findings.add({
        kind: 'log-prefix-mismatch',
        ...inClauses(
          `the log of server ${having.node} has ${describeTxn(txn)}, ${fate}`,
          `; the log of server ${lacking.node} lacks it`,
          `, although both have the later transaction ${formatHex(common)}`,
        ),
        entries: [],
        nodes: [having.node, lacking.node],
        zxid: formatHex(zxid),
      });
    }
  }
}

function judgeCommitted(
  findings: Findings,
  index: DiskIndex,
  committed: ReadonlySet<bigint>,
): void {
  const { node, disk } = index;
  for (const zxid of committed) {
    if (zxid <= disk.snapshotZxid || zxid > disk.lastZxid) continue;
    if (index.logged(zxid) !== undefined) continue;
    findings.add({
      kind: 'committed-transaction-missing',
      message:
        `the log of server ${node} lacks the committed transaction ${formatHex(zxid)}, ` +
        `although it goes on to ${formatHex(disk.lastZxid)}`,
      entries: [],
      nodes: [node],
      zxid: formatHex(zxid),
    });
  }
}
