/**
 * Turns a pattern of crashes and partitions into an ordinary plan. Its clients know every server. The pattern
 * is created by faults, held for a while, and then healed. The plan runs in all worlds, and all checkers
 * judge it. The servers report their modes, which show which servers served in the meantime.
 */
import { generatePlan } from '../../../../harness/generate/generator.ts';
import { cutBetween } from '../../../../harness/generate/script.ts';
import type { ClusterSpec, Plan } from '../../../../harness/plan/plan.ts';
import {
  assignParts,
  describePattern,
  type Pattern,
} from '../../../../harness/tolerance/pattern.ts';
import type { Workload } from '../../../../harness/workload.ts';
import type { WorldName } from '../../../../harness/world/world.ts';
import { ensembleOf } from '../../nodes/cluster.ts';

export interface PatternPlanOptions {
  readonly pattern: Pattern;
  readonly seed: string;
  readonly workload: Workload;
  readonly world: WorldName;
  readonly zoo?: readonly string[];
}

const CONCURRENCY = 5;
const STRIKE_MS = 1000;
const AFTER_MS = 2000;
/** Time for an election, and for clients to find the servers that serve. */
const SERVE_MS = 6000;
const MODES_EVERY_MS = 300;

export function patternPlan({ pattern: parts, ...options }: PatternPlanOptions): Plan {
  const { size } = parts;
  const holdMs = (cluster: ClusterSpec): number =>
    2 * ensembleOf(cluster).syncLimit * cluster.tickTimeMs + SERVE_MS;
  return generatePlan(
    { ...options, nemesis: [], nodes: size, concurrency: CONCURRENCY, timeLimitMs: 0 },
    {
      name: describePattern(parts),
      why: 'All checkers judge an ensemble under this pattern.',
      nodes: [size],
      timeLimitMs: ({ cluster }) => STRIKE_MS + holdMs(cluster) + AFTER_MS,
      modesEveryMs: MODES_EVERY_MS,
      skipsTuning: true,
      stream: 'pattern',
      script({ prng, cluster }) {
        // If logs are equal, the server with the largest sid is elected, so it gets the leader's part.
        const { crashed, groups } = assignParts(parts, size, prng);
        const time = { atMs: STRIKE_MS, forMs: holdMs(cluster) };
        return [
          ...(groups.length > 1 ? [{ ...cutBetween(groups), ...time }] : []),
          ...(crashed.length > 0 ? [{ fault: 'kill', target: crashed, ...time }] : []),
        ];
      },
    },
  );
}

/** The pattern that such a plan creates. */
export function patternOf({ cluster, faults }: Plan): Pattern {
  const crash = faults.find(({ target }) => 'nodes' in target)?.target;
  const crashed = crash !== undefined && 'nodes' in crash ? crash.nodes : [];
  const size = cluster.nodes;
  const living = Array.from({ length: size }, (_, index) => index + 1).filter(
    (sid) => !crashed.includes(sid),
  );
  const named = faults[0]?.params.groups;
  const groups =
    typeof named === 'string'
      ? named.split('|').map((group) => group.split(' ').map(Number))
      : living.length > 0
        ? [living]
        : [];
  return { size, crashed, groups };
}
