/** What a system adds to the plans of its runs. */

import type { Prng } from '../../base/prng.ts';
import { type ClusterSpec, type Plan, plainCluster } from '../plan/plan.ts';
import type { Scenario } from './scenario.ts';

export interface Planner {
  /**
   * Returns the settings of a cluster, such as its timeouts. With `prng` it generates them for a simulation. Without it they must
   * suit a slow host.
   */
  cluster(nodes: number, prng?: Prng): ClusterSpec;
  /** Generates further settings of a simulated cluster. With `areRare`, it also turns on features that few clusters use. */
  settings?(prng: Prng, areRare: boolean): Partial<ClusterSpec>;
  /** Returns the settings with which so many nodes serve clients without voting. */
  nonVoters?(count: number): Partial<ClusterSpec>;
  /** Generates the ways in which the end of a simulated run differs, after all faults. */
  ending?(cluster: ClusterSpec, size: RunSize, prng: Prng): Partial<Plan['final']>;
  /** Changes a finished plan, for settings that must fit its faults and its timing. The result may depend only on the plan. */
  tune?(plan: Plan): Plan;
  /** Scenarios that take turns in a batch of random plans. */
  readonly features?: readonly Scenario[];
  readonly triggers?: Triggers;
}

export interface RunSize {
  readonly nodes: number;
  readonly concurrency: number;
}

/** Protocol steps at which a fault may start: frequent ones, rare ones, and those that only a script names. */
export interface Triggers {
  readonly frequent: readonly string[];
  readonly rare: readonly string[];
  readonly scripted?: readonly string[];
}

export function clusterFor(
  { planner }: { readonly planner?: Planner },
  nodes: number,
  prng?: Prng,
): ClusterSpec {
  return planner?.cluster(nodes, prng) ?? plainCluster(nodes);
}
