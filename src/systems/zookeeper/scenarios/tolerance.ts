/** Patterns of crashes and partitions as scenarios. This file does not know which servers may serve under a pattern. */

import { generatePlan, type PlanOptions } from '../../../harness/generate/generator.ts';
import { cutBetween } from '../../../harness/generate/script.ts';
import type { ClusterSpec, Plan } from '../../../harness/plan/plan.ts';
import { assignParts, describePattern, type Pattern } from '../../../harness/tolerance/pattern.ts';
import { patternStep } from '../../../harness/tolerance/pattern-fault.ts';
import { ensembleOf } from '../nodes/cluster.ts';
import { type Draw, idOf, type JobScenario } from './job-scenario.ts';

/** The ticks are short, because a group without a quorum is watched for many of them. */
export const shortTicks = {
  tickTimeMs: 200,
  initLimit: 10,
  syncLimit: 5,
  snapCount: 1000,
  commitLogCount: 500,
  containerCheckMs: undefined,
};

/** This is longer than a working quorum needs to notice a failure, elect a leader and synchronize. */
const PATIENCE_MS = (shortTicks.initLimit + shortTicks.syncLimit) * shortTicks.tickTimeMs;
/** Each client is served in this time, before the first pattern. */
const FIRST_MS = 500;

/** One ensemble meets these patterns, one after the other. `index` tells it from the others of its size. */
export function toleranceScenario(
  patterns: readonly Pattern[],
  index: number,
  { world }: Pick<Draw, 'world'>,
): JobScenario {
  const size = patterns[0]?.size ?? 1;
  return {
    id: idOf('tolerance', 0x100 * size + index),
    name: patterns.map(describePattern).join('; '),
    why: 'Each group of servers has to serve, or to answer that it is not serving.',
    workloads: ['tolerance'],
    nodes: [size],
    concurrency: size,
    // The run lasts as long as its script.
    timeLimitMs: FIRST_MS,
    // A write costs time in a simulation, and a pause costs time on real servers.
    calm: world === 'simulation' ? 1 : 0.15,
    isSteady: true,
    skipsTuning: true,
    // An election takes many flushes, so real servers report shorter ones than by default.
    settings: world === 'simulation' ? shortTicks : { ...shortTicks, slowFlushMs: 80 },
    final: { settleMs: 0 },
    modesEveryMs: 300,
    script: patterns.map((pattern, place) => ({
      ...patternStep(pattern, PATIENCE_MS),
      afterMs: place === 0 ? FIRST_MS : 0,
    })),
  };
}

const CONCURRENCY = 5;
const STRIKE_MS = 1000;
const AFTER_MS = 2000;
/** Time for an election, and for clients to find the servers that serve. */
const SERVE_MS = 6000;
const MODES_EVERY_MS = 300;

/** A plan of `tolerance --plans`: built-in faults create the pattern for a fixed time, and the clients know every server. */
export function patternPlan({
  pattern: parts,
  ...options
}: Pick<PlanOptions, 'seed' | 'workload' | 'world' | 'zoo'> & { readonly pattern: Pattern }): Plan {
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
      operations: ({ workloadParams }) => ({ workloadParams: { ...workloadParams, isPattern: 1 } }),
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
