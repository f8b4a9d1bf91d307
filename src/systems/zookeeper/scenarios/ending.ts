/** The end of a simulated run of ZooKeeper, whose clients are served as long as a quorum is up and connected. */

import type { Prng } from '../../../base/prng.ts';
import { isQuorum } from '../../../base/quorum-rule.ts';
import type { RunSize } from '../../../harness/interfaces/planner.ts';
import type { ClusterSpec, Plan } from '../../../harness/plan/plan.ts';
import { quorumRuleOf } from '../../../harness/plan/voters.ts';

/**
 * The ways in which the end of a run differs, after all faults. One node may stay down if the others are a quorum, but not if the
 * members have changed: after a crash, servers may need those of before the change too.
 */
export function drawEnd(
  cluster: ClusterSpec,
  { nodes, concurrency }: RunSize,
  prng: Prng,
): Pick<Plan['final'], 'missing' | 'crashes'> {
  const missing = prng.int(1, nodes);
  const rule = quorumRuleOf(cluster);
  const isSpare =
    cluster.changesMembers === undefined &&
    rule.voters.length >= 3 &&
    isQuorum(
      rule,
      rule.voters.filter((node) => node !== missing),
    );
  const isMissing = prng.chance(500);
  const hasCrashes = prng.chance(500);
  return {
    ...(isMissing && isSpare ? { missing } : {}),
    ...(hasCrashes && concurrency >= 3 ? { crashes: 2 } : {}),
  };
}
