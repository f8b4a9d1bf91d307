/**
 * A write that a client saw acknowledged is on the disks of a quorum, and stays there. Two checks confirm
 * this: one reads the files after the run, which do not depend on the servers' reports. The other uses the
 * servers' own protocol events.
 */

import type { ProtocolEvent } from '../../../base/protocol-event.ts';
import { describeRule, isQuorum, type QuorumRule } from '../../../base/quorum-rule.ts';
import { formatHex } from '../../../base/zxid.ts';
import { clientOf, Findings, serversOf, whenAndWhere } from '../../../checker/report.ts';
import type { Anomaly, CheckResult } from '../../../checker/verdict.ts';
import { hexOf } from '../contract/hex.ts';
import { type AcknowledgedWrite, acknowledgedWrites } from '../facts/acknowledged.ts';
import { standingApplications } from '../facts/applied.ts';
import { type DiskIndex, indexDisks } from '../facts/disk-index.ts';
import { quorumsOf } from '../facts/quorums.ts';
import { knownServers, type ServerEvidence } from '../facts/server-evidence.ts';

export function checkDurability(evidence: ServerEvidence): CheckResult {
  const findings = new Findings();
  const disks = indexDisks(evidence.disks);
  const rule =
    evidence.rule === undefined ? { voters: [...evidence.disks.keys()] } : quorumsOf(evidence).last;
  const readable = disks.filter((disk) => !disk.isUnreadable);
  const lost: number[] = [];
  if (disks.length > 0) {
    for (const write of acknowledgedWrites(evidence.history)) {
      findings.looked++;
      judgeWrite(findings, write, readable, disks.length, rule);
      if (!readable.some((disk) => disk.holds(write.zxid, write.path)))
        lost.push(write.entry.index);
    }
  }
  if (readable.length === disks.length) findings.noteLoss(lost, findings.looked);
  return findings.result(
    'durability',
    'acknowledged writes',
    'Every acknowledged write is on the disks of a quorum',
  );
}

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
    const there = other.logged(zxid);
    const what = `${there?.op} ${there?.paths.join(', ')}`.trim();
    findings.add({
      ...anomalyOf(write, [other.node]),
      kind: 'acknowledged-write-replaced',
      message: `${acknowledgement(write)} stands as ${what} on the disk of server ${other.node}`,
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
    message: `${acknowledgement(write)} ${where}${remark}`,
  });
}

function isAboutSomethingElse(disk: DiskIndex, { zxid, path }: AcknowledgedWrite): boolean {
  const txn = disk.logged(zxid);
  return txn !== undefined && path !== undefined && !txn.paths.includes(path);
}

/** `setData /r/3 zxid 0x200000011 acknowledged to client 4 by server 2 at 12.481 s` */
function acknowledgement({ op, path, zxid, entry }: AcknowledgedWrite): string {
  const what = path === undefined ? op : `${op} ${path}`;
  const whom = clientOf(entry);
  return `${what} zxid ${formatHex(zxid)} acknowledged to ${whom} ${whenAndWhere(entry)}`;
}

function anomalyOf(
  { zxid, path, entry }: AcknowledgedWrite,
  nodes: readonly number[],
): Omit<Anomaly, 'kind' | 'message'> {
  const base = { entries: [entry.index], time: entry.time, nodes, zxid: formatHex(zxid) };
  return path === undefined ? base : { ...base, path };
}

/**
 * The same check from the servers' events: a quorum flushed the write, and it was committed, before the
 * answer.
 */
export function checkDurabilityEvents(evidence: ServerEvidence): CheckResult {
  const findings = new Findings();
  const quorums = quorumsOf(evidence);
  const account = accountOf(evidence.events);
  if (account.eventCount > 0) {
    for (const write of acknowledgedWrites(evidence.history)) {
      if (!write.isAnswered) continue;
      findings.looked++;
      judgeAccount(findings, write, account, quorums.at(write.zxid));
    }
    findings.looked += account.committed.size;
    for (const { node, zxid, acks } of account.commits) {
      const voters = knownServers(acks, evidence);
      const rule = quorums.at(hexOf(zxid) ?? 0n);
      if (isQuorum(rule, voters)) continue;
      findings.add({
        kind: 'commit-without-quorum',
        message:
          `server ${node} committed zxid ${zxid} after ACKs of ${serversOf(voters)} only, ` +
          `which is not a quorum of ${describeRule(rule)}`,
        entries: [],
        nodes: [node],
        zxid,
      });
    }
  }
  return findings.result(
    'durability-events',
    'acknowledged writes and commits',
    'Every acknowledged write was flushed by a quorum and committed, by the servers’ own account',
  );
}

interface Account {
  eventCount: number;
  /** By zxid: the servers that reported it as flushed. */
  readonly flushed: Map<bigint, Set<number>>;
  /** By node and epoch: up to which zxid the log is durable. */
  readonly watermark: Map<number, Map<bigint, bigint>>;
  readonly committed: Set<bigint>;
  readonly commits: { readonly node: number; readonly zxid: string; readonly acks: number[] }[];
}

function accountOf(events: ReadonlyMap<number, readonly ProtocolEvent[]>): Account {
  const account: Account = {
    eventCount: 0,
    flushed: new Map(),
    watermark: new Map(),
    committed: new Set(),
    commits: [],
  };
  for (const [node, sequence] of events) {
    const marks = new Map<bigint, bigint>();
    account.watermark.set(node, marks);
    let last: string | undefined;
    for (const event of sequence) {
      account.eventCount++;
      const { lastFlushed } = event.post;
      const durable = lastFlushed === last ? undefined : hexOf(lastFlushed);
      last = lastFlushed;
      if (durable !== undefined) raise(marks, durable);
      noteEvent(account, node, event);
    }
    for (const { args } of standingApplications(sequence)) {
      account.committed.add(hexOf(args.zxid) ?? -1n);
    }
  }
  return account;
}

function raise(marks: Map<bigint, bigint>, zxid: bigint): void {
  const epoch = zxid >> 32n;
  if (zxid > (marks.get(epoch) ?? -1n)) marks.set(epoch, zxid);
}

function noteEvent(account: Account, node: number, event: ProtocolEvent): void {
  switch (event.act) {
    case 'TxnFlushed': {
      const zxid = hexOf(event.args.zxid);
      if (zxid === undefined) return;
      const nodes = account.flushed.get(zxid) ?? new Set();
      account.flushed.set(zxid, nodes.add(node));
      return;
    }
    case 'ProposalCommitted':
      account.commits.push({ node, zxid: event.args.zxid, acks: event.args.acks });
      account.committed.add(hexOf(event.args.zxid) ?? -1n);
      return;
    default:
  }
}

function judgeAccount(
  findings: Findings,
  write: AcknowledgedWrite,
  account: Account,
  rule: QuorumRule,
): void {
  const { zxid } = write;
  const nodes = new Set(account.flushed.get(zxid));
  for (const [node, marks] of account.watermark) {
    if ((marks.get(zxid >> 32n) ?? -1n) >= zxid) nodes.add(node);
  }
  const text = acknowledgement(write);
  if (!account.committed.has(zxid)) {
    findings.add({
      ...anomalyOf(write, []),
      kind: 'acknowledged-without-commit',
      message: `${text} was committed by no server`,
    });
  }
  if (isQuorum(rule, nodes)) return;
  const by = nodes.size === 0 ? 'no server' : `${serversOf(nodes)} only`;
  findings.add({
    ...anomalyOf(write, [...nodes]),
    kind: 'acknowledged-before-flush',
    message: `${text} was flushed by ${by}, never by a quorum`,
  });
}
