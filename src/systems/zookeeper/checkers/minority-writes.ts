/**
 * Checks that servers without a quorum acknowledge no write. The evidence is the clients' journal and the verified
 * partitions, so the check trusts no report of a server, except about changes of the members.
 */

import { formatTime, serversOf } from '../../../checker/report.ts';
import { inClauses } from '../../../checker/wording.ts';
import { factsOf } from '../../../harness/facts/facts.ts';
import type { Partition } from '../../../harness/facts/timeline.ts';
import { isDone } from '../contract/transactions.ts';
import { changesNodes } from '../facts/acknowledged.ts';
import { derived } from '../facts/derived.ts';
import type { Evidence } from '../facts/evidence.ts';
import { quorumsOf } from '../facts/quorums.ts';
import { sessionsOf } from '../facts/sessions.ts';
import { defineChecker } from './define.ts';

/** A write that a client sent while a partition held. */
interface PartitionedWrite {
  /** The operation and its path. */
  readonly request: string;
  readonly node: number;
  readonly partition: Partition;
  readonly side: readonly number[];
  readonly hasQuorum: boolean;
  /** Nanoseconds. Undefined unless the write succeeded before the heal began. */
  readonly acknowledged: number | undefined;
}

export const partitionedWrites = derived((evidence: Evidence): readonly PartitionedWrite[] => {
  const partitions = factsOf(evidence).timeline.partitions(evidence.plan.cluster.nodes);
  const writes: PartitionedWrite[] = [];
  for (const call of partitions.length === 0 ? [] : sessionsOf(evidence).calls) {
    if (!changesNodes(call)) continue;
    const {
      connection: { node = 0 },
      op,
      request: sent,
      startTime,
      endTime,
    } = call;
    const partition = partitions.find(({ from, until }) => from < startTime && startTime < until);
    const side = partition?.sides.find((nodes) => nodes.includes(node));
    if (partition === undefined || side === undefined) continue;
    const request = 'path' in sent ? `${op} ${sent.path}` : op;
    const hasQuorum = quorumsOf(evidence).hadQuorum(side, startTime, partition.until);
    const acknowledged = isDone(call) && endTime < partition.until ? endTime : undefined;
    writes.push({ request, node, partition, side, hasQuorum, acknowledged });
  }
  return writes;
});

export const minorityWrites = defineChecker(
  {
    name: 'minority-writes',
    promise: 'servers that are cut off from a quorum acknowledge no write: seen by the clients',
    layer: 'contract',
    items: 'writes sent to a side without a quorum',
    good: 'No side without a quorum acknowledged a write',
  },
  (evidence, findings) => {
    for (const write of partitionedWrites(evidence)) {
      const { request, node, partition, side, hasQuorum, acknowledged } = write;
      if (hasQuorum) continue;
      findings.looked++;
      if (acknowledged === undefined) continue;
      findings.add({
        kind: 'minority-acknowledged-write',
        ...inClauses(
          `server ${node} acknowledged ${request} at ${formatTime(acknowledged)} without a quorum`,
          `: since ${formatTime(partition.from)} its side of the partition was only ${serversOf(side)}`,
        ),
        entries: [],
        time: acknowledged,
        nodes: side,
      });
    }
  },
);
