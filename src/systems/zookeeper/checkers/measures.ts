/** Counts what one run shows about CP behaviour and split brain. The claims of a job add these counts. */

import type { CheckResult } from '../../../checker/verdict.ts';
import { plainName } from '../../../harness/define/combine-workloads.ts';
import { factsOf } from '../../../harness/facts/facts.ts';
import type { Evidence } from '../facts/evidence.ts';
import { quorumsOf } from '../facts/quorums.ts';
import { termsOf } from '../facts/terms.ts';
import { partitionedWrites } from './minority-writes.ts';

export type Measure =
  | 'linearizable'
  | 'minorityWrites'
  | 'minorityAcks'
  | 'majorityAcks'
  | 'reads'
  | 'staleReads'
  | 'epochs'
  | 'leaderChanges'
  | 'evenSplits';

/** Returns undefined for other servers than ours, which report no leaders. */
export function measureRun(
  evidence: Evidence,
  checks: readonly CheckResult[],
): Record<Measure, number> | undefined {
  if (evidence.plan.system !== undefined) return undefined;
  const passed = (name: string): CheckResult[] =>
    checks.filter(({ checker, verdict }) => plainName(checker) === name && verdict === 'pass');
  const [reads] = passed('zookeeper-reads');
  const writes = partitionedWrites(evidence);
  const acknowledged = writes.filter((write) => write.acknowledged !== undefined);
  const leaders = termsOf(evidence)
    .toSorted((one, other) => one.start.args.epoch - other.start.args.epoch)
    .map(({ node }) => node);
  return {
    linearizable: passed('linearizability').reduce((sum, { looked }) => sum + looked, 0),
    minorityWrites: writes.filter(({ hasQuorum }) => !hasQuorum).length,
    minorityAcks: acknowledged.filter(({ hasQuorum }) => !hasQuorum).length,
    majorityAcks: acknowledged.filter(({ hasQuorum }) => hasQuorum).length,
    reads: reads?.looked ?? 0,
    staleReads: reads?.findings?.['stale reads'] ?? 0,
    epochs: leaders.length,
    leaderChanges: leaders.filter((node, index) => index > 0 && node !== leaders[index - 1]).length,
    evenSplits: countEvenSplits(evidence),
  };
}

/** A split counts if each half began an election and had a tick for it. A shorter one cannot cause a split brain. */
function countEvenSplits(evidence: Evidence): number {
  const { plan, events } = evidence;
  const quorums = quorumsOf(evidence);
  const tickNs = plan.cluster.tickTimeMs * 1e6;
  const partitions = factsOf(evidence).timeline.partitions(plan.cluster.nodes);
  return partitions.filter(({ from, until, sides }) => {
    const [rule, ...changes] = quorums.during(from, until);
    // Halves are equal only among the same voters of equal weight.
    if (rule === undefined || rule.groups !== undefined || changes.length > 0) return false;
    const hasVoted = (sid: number): boolean =>
      (events.get(sid) ?? []).some(
        ({ act, time = 0 }) => act === 'ElectionStarted' && from < time && time + tickNs < until,
      );
    const halves = sides
      .map((side) => side.filter((sid) => rule.voters.includes(sid)))
      .filter((side) => 2 * side.length === rule.voters.length);
    return halves.length === 2 && halves.flat().every(hasVoted);
  }).length;
}
