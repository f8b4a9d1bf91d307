/** A scenario says what is special about a plan. `generatePlan` draws everything else from the seed. */
import type { Prng } from '../../base/prng.ts';
import type { ClusterSpec, Plan, PlanKnobs, SimulationKnobs } from '../plan/plan.ts';
import type { FaultKind } from './fault-kind.ts';
import type { ScriptStep } from './script-step.ts';

/** The input for the members of a scenario that depend on the seed or on the request. */
export interface ScenarioDraw {
  readonly prng: Prng;
  readonly cluster: ClusterSpec;
  /** The faults and the time limit that were asked for. */
  readonly nemesis: readonly string[];
  readonly timeLimitMs: number;
}

/** These members replace the drawn ones. The value `undefined` removes one. */
export type Overrides<T> = { readonly [K in keyof T]?: T[K] | undefined };

export type Operations = Pick<Plan, 'clients' | 'workloadParams'>;

export interface Scenario {
  readonly name: string;
  /** The reason for the scenario: the situation that it leads to. */
  readonly why: string;
  /** Names of the workloads that suit it. Others get it only if the request has none of these. */
  readonly workloads?: readonly string[];
  /** The sizes of the clusters that can have it. A size that is listed twice is drawn twice as often. */
  readonly nodes: readonly number[];

  /** These replace the options of the plan. */
  readonly observers?: number;
  readonly concurrency?: number;
  readonly nemesisIntervalMs?: number;
  /** The length of each drawn fault, unless the request has one. */
  readonly faultLengthMs?: number;
  readonly timeLimitMs?: number | ((draw: ScenarioDraw) => number);
  /** Counts only with `timeLimitMs`. Default: 1. */
  readonly calm?: number;

  readonly settings?:
    | Overrides<ClusterSpec>
    | ((prng: Prng, nodes: number) => Overrides<ClusterSpec>);
  readonly knobs?: Partial<Pick<PlanKnobs, 'sessionTimeoutMs' | 'operationTimeoutMs'>>;
  readonly simulation?: Partial<SimulationKnobs>;
  readonly final?: Overrides<Plan['final']>;
  readonly modesEveryMs?: number;
  /** A simulated plan draws no settings and no knobs. It has those of a plan for real servers. */
  readonly isSteady?: true;
  /** The plan does not pass through `Planner.tune`. */
  readonly skipsTuning?: true;

  /** Kinds of faults that are drawn beside those of the request. They have their lanes to themselves. */
  readonly faults?: readonly string[];
  /** Returns false for a kind of the request that such a cluster need not survive. */
  admits?(kind: FaultKind): boolean;
  /** These faults replace all drawn ones. */
  readonly script?: readonly ScriptStep[] | ((draw: ScenarioDraw) => readonly ScriptStep[]);

  /** Adapts the operations that the workload has drawn. */
  operations?(drawn: Operations, draw: ScenarioDraw): Partial<Operations>;
  /** See `Plan`. */
  readonly behaviour?: Plan['behaviour'];
  readonly search?: Plan['search'];
  readonly goals?: readonly string[];
  /** The label of the random stream that its functions get. Default: `feature`. */
  readonly stream?: string;
}

/** The scenario of the random plans that have no other. */
export const plainScenario: Scenario = {
  name: 'plain',
  why: 'Most clusters use no rare feature.',
  nodes: [3, 3, 3, 3, 5, 5, 4, 1],
};

/** For settings that cost so many flushes that slow disks would keep no timeout. */
export const fastDisks: Partial<SimulationKnobs> = { diskLatencyMs: [0.5, 4] };
