/**
 * Turns a pattern of crashes and partitions into an ordinary plan. Its clients know every server. The pattern
 * is created by faults, held for a while, and then healed. The plan runs in all worlds, and all checkers
 * judge it. The servers report their modes, which show which servers served in the meantime.
 */
import { prngStream } from '../../../../base/prng.ts';
import { generatePlan } from '../../../../harness/generate/generator.ts';
import type { Plan, PlanFault } from '../../../../harness/plan/plan.ts';
import { assignParts, type Pattern } from '../../../../harness/tolerance/pattern.ts';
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

export function patternPlan(options: PatternPlanOptions): Plan {
  const { seed, workload, world, zoo } = options;
  const { size } = options.pattern;
  // If logs are equal, the server with the largest sid is elected, so it gets the leader's part.
  const pattern = assignParts(options.pattern, size, prngStream(seed, 'pattern'));
  const common = {
    ...{ seed, workload, world, nemesis: [], nodes: size, concurrency: CONCURRENCY },
    ...(zoo === undefined ? {} : { zoo }),
  };
  // Time limits are drawn after the cluster, which does not depend on them.
  const { cluster } = generatePlan({ ...common, timeLimitMs: 1 });
  const { syncLimit, tickTimeMs } = ensembleOf(cluster);
  const holdMs = 2 * syncLimit * tickTimeMs + SERVE_MS;
  const plan = generatePlan({ ...common, timeLimitMs: STRIKE_MS + holdMs + AFTER_MS });
  return { ...plan, faults: faultsOf(pattern, holdMs), modesEveryMs: MODES_EVERY_MS };
}

function faultsOf({ crashed, groups }: Pattern, holdMs: number): PlanFault[] {
  const faults: PlanFault[] = [];
  const common = { at: STRIKE_MS, heal: { after: holdMs } };
  if (groups.length > 1) {
    faults.push({
      id: 'cut',
      ...common,
      kind: 'partition-datacenters',
      target: { pick: 'all' },
      params: { groups: groups.map((group) => group.join(' ')).join('|'), periodMs: 0 },
    });
  }
  if (crashed.length > 0) {
    const target = { nodes: crashed };
    faults.push({ id: 'crash', ...common, kind: 'kill', target, params: {} });
  }
  return faults;
}

/** The pattern that such a plan creates. */
export function patternOf({ cluster, faults }: Plan): Pattern {
  const crash = faults.find(({ id }) => id === 'crash')?.target;
  const crashed = crash !== undefined && 'nodes' in crash ? crash.nodes : [];
  const size = cluster.nodes;
  const living = Array.from({ length: size }, (_, index) => index + 1).filter(
    (sid) => !crashed.includes(sid),
  );
  const named = faults.find(({ id }) => id === 'cut')?.params.groups;
  const groups =
    typeof named === 'string'
      ? named.split('|').map((group) => group.split(' ').map(Number))
      : living.length > 0
        ? [living]
        : [];
  return { size, crashed, groups };
}
