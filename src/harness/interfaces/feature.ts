/** The released form of an entry of `System.features`. Any system may have one, so the harness itself has to read it. */
import type { Prng } from '../../base/prng.ts';
import type { ClusterSpec, PlanFault } from '../plan/plan.ts';
import { fastDisks, type Scenario } from './scenario.ts';

/** @deprecated Write a `Scenario`. */
export interface Feature
  extends Pick<Scenario, 'name' | 'nodes' | 'workloads' | 'faults' | 'admits'> {
  readonly hasNoObservers?: true;
  settings?(prng: Prng, nodes: number): Partial<ClusterSpec>;
  readonly hasFastDisks?: true;
  readonly script?: { readonly timeLimitMs: number; faults(prng: Prng): readonly PlanFault[] };
}

export function scenarioOf(feature: Scenario | Feature): Scenario {
  const { hasNoObservers, hasFastDisks, script, ...same } = feature as Feature;
  const hasFaults = script !== undefined && 'faults' in script;
  return {
    why: feature.name,
    ...(hasFaults ? same : (feature as Omit<Scenario, 'why'>)),
    ...(hasNoObservers && { observers: 0 }),
    ...(hasFastDisks && { simulation: fastDisks }),
    ...(hasFaults && {
      timeLimitMs: script.timeLimitMs,
      plannedFaults: (prng) => script.faults(prng),
    }),
  };
}
