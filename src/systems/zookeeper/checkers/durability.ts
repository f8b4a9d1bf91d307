/**
 * A write that a client saw acknowledged is on the disks of a quorum, and stays there. Two checks confirm
 * this: one reads the files after the run, which do not depend on the servers' reports. The other uses the
 * servers' own protocol events.
 */

import { describeRule, isQuorum, type QuorumRule } from '../../../base/quorum-rule.ts';
import { type Findings, formatTime, serversOf, whenAndWhere } from '../../../checker/report.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { inClauses } from '../../../checker/wording.ts';
import type { ProtocolEvent } from '../../../wire/protocol-event.ts';
import { formatHex } from '../../../wire/zxid.ts';
import { hexOf } from '../contract/hex.ts';
import { type AcknowledgedWrite, acknowledgedWrites } from '../facts/acknowledged.ts';
import { reportedCommits } from '../facts/commits.ts';
import { type DiskIndex, indexDisks } from '../facts/disk-index.ts';
import { quorumsOf } from '../facts/quorums.ts';
import type { LoggedTxn } from '../facts/server-disk.ts';
import type { ServerEvidence } from '../facts/server-evidence.ts';
import { ALL_EVENTS, defineChecker } from './define.ts';
import { contentOf } from './log-agreement.ts';

export const durability = defineChecker<ServerEvidence>(
  {
    name: 'durability',
    promise: 'acknowledged writes are on the disks of a quorum: read from the files',
    layer: 'replicas',
    items: 'acknowledged writes',
    good: 'Every acknowledged write is on the disks of a quorum',
    isRequired: true,
  },
  (evidence, findings) => {
    const { first, last } = quorumsOf(evidence);
    const disks = indexDisks(evidence.disks).filter(({ node }) => first.voters.includes(node));
    if (disks.length === 0) return;
    const readable = disks.filter((disk) => !disk.isUnreadable);
    const writes = acknowledgedWrites(evidence);
    findings.looked = writes.length;
    for (const write of writes) judgeWrite(findings, write, readable, disks.length, last);
    if (readable.length < disks.length) return;
    const lost = writes.filter(({ zxid, path }) => !disks.some((disk) => disk.holds(zxid, path)));
    const entries = lost.flatMap(({ entry }) => entry?.index ?? []);
    findings.noteLoss(entries, writes.length, { lost: lost.length });
  },
);

function judgeWrite(
  findings: Findings,
  write: AcknowledgedWrite,
  readable: readonly DiskIndex[],
  servers: number,
  rule: QuorumRule,
): void {
  const { zxid, path } = write;
  const holders = readable.filter((disk) => disk.holds(zxid, path));
  const other = holders.find((disk) => isAboutSomethingElse(disk, write));
  if (other !== undefined) {
    const what = contentOf(other.logged(zxid) as LoggedTxn);
    findings.add({
      ...anomalyOf(write, [other.node]),
      kind: 'acknowledged-write-replaced',
      ...inClauses(
        acknowledgement(write),
        `, but after the run server ${other.node} has another transaction under that zxid: ${what}`,
      ),
    });
    return;
  }
  const holding = holders.map(({ node }) => node);
  if (isQuorum(rule, holding)) return;
  const unreadable = servers - readable.length;
  const unknown = rule.voters.filter((node) => readable.every((disk) => disk.node !== node));
  if (isQuorum(rule, [...holding, ...unknown])) {
    findings.leaveOpen(`${unreadable} of ${servers} disks could not be read`);
    return;
  }
  const problems = readable.flatMap(({ node, disk }) => {
    return disk.problems.map((problem) => `server ${node}: ${problem}`);
  });
  const where =
    holders.length === 0
      ? "is on no server's disk after the run"
      : `is only on the disk of ${serversOf(holding)} after the run, ` +
        `not on a quorum of ${describeRule(rule)}`;
  const remark = problems.length === 0 ? '' : ` (${problems.join('; ')})`;
  findings.add({
    ...anomalyOf(
      write,
      readable.filter((disk) => !holders.includes(disk)).map((disk) => disk.node),
    ),
    kind: 'acknowledged-write-lost',
    ...inClauses(acknowledgement(write), `, but it ${where}${remark}`),
  });
}

function isAboutSomethingElse(disk: DiskIndex, { zxid, path }: AcknowledgedWrite): boolean {
  const txn = disk.logged(zxid);
  return txn !== undefined && path !== undefined && !txn.paths.includes(path);
}

/** `setData /r/3 (zxid 0x200000011) was acknowledged to client 4 by server 2 at 12.481 s` */
function acknowledgement({ op, path, zxid, client, ...answer }: AcknowledgedWrite): string {
  const what = path === undefined ? op : `${op} ${path}`;
  return `${what} (zxid ${formatHex(zxid)}) was acknowledged to ${client} ${whenAndWhere(answer)}`;
}

function anomalyOf(
  { zxid, path, entry, time }: AcknowledgedWrite,
  nodes: readonly number[],
): Omit<Anomaly, 'kind' | 'message'> {
  const base = {
    entries: entry === undefined ? [] : [entry.index],
    time,
    nodes,
    zxid: formatHex(zxid),
  };
  return path === undefined ? base : { ...base, path };
}

export const durabilityEvents = defineChecker<ServerEvidence>(
  {
    name: 'durability-events',
    promise: 'writes are flushed by a quorum before they are acknowledged: from protocol events',
    layer: 'protocol',
    needs: [ALL_EVENTS],
    items: 'acknowledged writes and commits',
    good: 'Every acknowledged write was flushed by a quorum and committed, according to the servers’ events',
    isRequired: true,
  },
  (evidence, findings) => {
    const { events } = evidence;
    if ([...events.values()].every(({ length }) => length === 0)) return;
    const quorums = quorumsOf(evidence);
    const committed = reportedCommits(evidence);
    const flushers = [...events].map(([node, own]) => ({ node, hasFlushed: flushesIn(own) }));
    for (const write of acknowledgedWrites(evidence).filter(({ isAnswered }) => isAnswered)) {
      findings.looked++;
      const add = (kind: string, nodes: readonly number[], text: string): void =>
        findings.add({
          ...anomalyOf(write, nodes),
          kind,
          ...inClauses(acknowledgement(write), `, but it ${text}`),
        });
      if (!committed.has(write.zxid))
        add('acknowledged-without-commit', [], 'was committed by no server');
      const nodes = flushers
        .filter(({ hasFlushed }) => hasFlushed(write.zxid))
        .map(({ node }) => node);
      if (isQuorum(quorums.at(write.zxid), nodes)) continue;
      const by = nodes.length === 0 ? 'no server' : `${serversOf(nodes)} only`;
      add('acknowledged-before-flush', nodes, `was flushed by ${by}, never by a quorum`);
    }
    findings.looked += committed.size;
    for (const [node, own] of events) {
      for (const { act, args, time } of own) {
        if (act !== 'ProposalCommitted') continue;
        const { zxid, acks } = args;
        const rule = quorums.at(hexOf(zxid) ?? 0n);
        if (isQuorum(rule, acks)) continue;
        findings.add({
          kind: 'commit-without-quorum',
          ...inClauses(
            `server ${node} committed zxid ${zxid}${time === undefined ? '' : ` at ${formatTime(time)}`} after ACKs of ${serversOf(quorums.votersAmong(acks))} only`,
            `, which is not a quorum of ${describeRule(rule)}`,
          ),
          entries: [],
          nodes: [node],
          zxid,
          ...(time === undefined ? {} : { time }),
        });
      }
    }
  },
);

/** Returns a function that is true if the server ever reported its log as durable up to the zxid, within the same epoch. */
function flushesIn(events: readonly ProtocolEvent[]): (zxid: bigint) => boolean {
  const single = new Set<bigint | undefined>();
  const watermarks = new Map<bigint, bigint>();
  for (const { act, args, post } of events) {
    if (act === 'TxnFlushed') single.add(hexOf(args.zxid));
    const zxid = hexOf(post.lastFlushed) ?? -1n;
    if (zxid > (watermarks.get(zxid >> 32n) ?? -1n)) watermarks.set(zxid >> 32n, zxid);
  }
  return (zxid) => single.has(zxid) || (watermarks.get(zxid >> 32n) ?? -1n) >= zxid;
}
