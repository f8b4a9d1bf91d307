/**
 * Checks that servers without a quorum acknowledge no write. The evidence is the clients' journal and the verified
 * partitions, so the check trusts no report of a server, except about changes of the members.
 */

import { Findings, formatTime, serversOf } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import { type Partition, partitionsIn } from '../../../harness/judge/partitions.ts';
import { quorumRuleOf } from '../../../harness/plan/voters.ts';
import type { JournalReply } from '../contract/journal/journal.ts';
import type { Evidence } from '../facts/evidence.ts';
import { Quorums } from '../facts/quorums.ts';

/** A write that a client sent while a partition held. */
export interface PartitionedWrite {
  /** The operation and its path. */
  readonly request: string;
  readonly node: number;
  readonly partition: Partition;
  readonly side: readonly number[];
  readonly hasQuorum: boolean;
  /** Nanoseconds. Absent unless the write succeeded before the heal began. */
  acknowledged?: number;
}

const WRITES: ReadonlySet<string> = new Set(['create', 'delete', 'setData', 'setAcl', 'multi']);

export function partitionedWrites(evidence: Evidence): readonly PartitionedWrite[] {
  const { plan, sessions = [] } = evidence;
  const partitions = partitionsIn(evidence);
  if (partitions.length === 0) return [];
  const quorums = new Quorums(quorumRuleOf(plan.cluster), evidence.events);
  const writes: PartitionedWrite[] = [];
  const connections = new Map<string, { node?: number; open: Map<number, PartitionedWrite> }>();
  for (const record of sessions) {
    const { client, time } = record;
    if (record.type === 'connecting') connections.set(client, { ...record, open: new Map() });
    const connection = connections.get(client);
    if (connection?.node === undefined) continue;
    const { node, open } = connection;
    if (record.type === 'request' && WRITES.has(record.request.op)) {
      const partition = partitions.find(({ from, until }) => from < time && time < until);
      const side = partition?.sides.find((nodes) => nodes.includes(node));
      if (partition === undefined || side === undefined) continue;
      const { op } = record.request;
      const request = 'path' in record.request ? `${op} ${record.request.path}` : op;
      const hasQuorum = quorums.hadQuorum(side, time, partition.until);
      const write = { request, node, partition, side, hasQuorum };
      writes.push(write);
      open.set(record.xid, write);
    } else if (record.type === 'reply' && hasSucceeded(record.reply)) {
      const write = open.get(record.xid);
      if (write !== undefined && time < write.partition.until) write.acknowledged = time;
    }
  }
  return writes;
}

function hasSucceeded({ error, results = [] }: JournalReply): boolean {
  return error === undefined && results.every((part) => part.error === undefined);
}

export function checkMinorityWrites(evidence: Evidence): CheckResult {
  const findings = new Findings();
  for (const write of partitionedWrites(evidence)) {
    const { request, node, partition, side, hasQuorum, acknowledged } = write;
    if (hasQuorum) continue;
    findings.looked++;
    if (acknowledged === undefined) continue;
    findings.add({
      kind: 'minority-acknowledged-write',
      message:
        `server ${node} acknowledged ${request} at ${formatTime(acknowledged)} without a quorum: since ` +
        `${formatTime(partition.from)} its side of the partition was only ${serversOf(side)}`,
      entries: [],
      time: acknowledged,
      nodes: side,
    });
  }
  return findings.result(
    'minority-writes',
    'writes sent to a side without a quorum',
    'No side without a quorum acknowledged a write',
  );
}
