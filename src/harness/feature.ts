/** A feature that few clusters of a system use. The features take turns in a portfolio, so that every seed tests each of them. */
import type { Prng } from '../base/prng.ts';
import type { FaultKind } from './nemesis/fault-kind.ts';
import type { ClusterSpec, PlanFault } from './plan/plan.ts';

export interface Feature {
  readonly name: string;
  /** The sizes of the clusters that can have it. */
  readonly nodes: readonly number[];
  /** Names of the workloads that surely use it. Others get it only if the request has none of these. */
  readonly workloads?: readonly string[];
  /** All nodes vote. */
  readonly hasNoObservers?: true;
  /** They replace the drawn ones. */
  settings?(prng: Prng, nodes: number): Partial<ClusterSpec>;
  /** Its settings cost so many flushes that slow disks would keep no timeout. */
  readonly hasFastDisks?: true;
  /** Kinds that use the feature. They have their lanes to themselves. */
  readonly faults?: readonly string[];
  /** False for a kind that such a cluster need not survive. */
  admits?(kind: FaultKind): boolean;
  /** Faults that lead to a rare situation. They replace the drawn ones. */
  readonly script?: { readonly timeLimitMs: number; faults(prng: Prng): readonly PlanFault[] };
}
