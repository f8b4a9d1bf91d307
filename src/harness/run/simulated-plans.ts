/** The functions that generate and simulate a plan, with the types that users see. */
import type { OpaquePlan, OpaqueWorkload } from '../define/opaque.ts';
import { workloadIn } from '../define/opaque.ts';
import { generatePlan as generate } from '../generate/generator.ts';
import type { RunResult } from '../interfaces/result.ts';
import type { Plan } from '../plan/plan.ts';
import { runSimulated as run } from './one-run.ts';

/** The options of `generatePlan`. */
export interface PlanOptions {
  /** Hex digits. */
  readonly seed: string;
  readonly workload: OpaqueWorkload;
  /** The names of the faults, such as `kill`. */
  readonly nemesis: readonly string[];
  readonly nodes: number;
  readonly concurrency: number;
  readonly timeLimitMs: number;
  readonly world: 'simulation' | 'process' | 'namespace' | 'container';
  /** The average time from the start of a fault to its end, and from there to the next fault. Default: as many faults as fit. */
  readonly nemesisIntervalMs?: number;
  /** The length of every fault. `nemesisIntervalMs` then sets only the gaps. */
  readonly faultLengthMs?: number;
}

/** Generates a whole run from a seed: its cluster, its operations and its faults. */
export function generatePlan(options: PlanOptions): OpaquePlan {
  return generate({ ...options, workload: workloadIn(options.workload) });
}

/**
 * Simulates a plan of a built-in workload, and checks the run. `now` and `commit` only label the result.
 *
 * @example
 * ```ts
 * import { type Plan, runSimulated } from 'umpire/harness';
 * import { lock } from 'umpire/workloads';
 * declare const plan: Plan; // from generatePlan
 * console.log(runSimulated(plan, lock, { now: Date.now, commit: null }).result.verdict);
 * ```
 */
export function runSimulated(
  plan: OpaquePlan,
  workload: OpaqueWorkload,
  settings: { readonly now: () => number; readonly commit: string | null },
): { readonly result: RunResult } {
  return run(plan as Plan, workloadIn(workload), settings);
}
