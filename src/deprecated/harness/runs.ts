/** The functions that plan, run and judge, also for callers that name no system and mean ZooKeeper. */

import * as current from '../../harness/index.ts';
import type { World } from '../../harness/interfaces/world.ts';
import { goalNames as currentGoalNames } from '../../harness/judge/goals.ts';
import { judge as currentJudge } from '../../harness/judge/judge.ts';
import { interpret as currentInterpret } from '../../harness/run/interpreter.ts';
import {
  brokenRun as currentBrokenRun,
  traceHashOf as currentTraceHashOf,
  type RunOutcome,
  type SimulatedSettings,
} from '../../harness/run/one-run.ts';
import type { SimulationOptions } from '../../harness/world/simulation/simulation-world.ts';
import { SimulationWorld as CurrentSimulationWorld } from '../../harness/world/simulation/simulation-world.ts';
import type { Evidence } from '../../systems/zookeeper/facts/evidence.ts';
import { zookeeper } from '../../systems/zookeeper/system.ts';
import {
  isDeterministic as currentIsDeterministic,
  replaySimulated as currentReplaySimulated,
} from './replay.ts';
import { type AnyWorkload, currentWorkload, type LegacyWorkload } from './workload.ts';

type OfZooKeeper<Outcome> = Omit<Outcome, 'evidence'> & { readonly evidence: Evidence };

/** Draws a whole run from a seed: its cluster, its operations and its faults. */
export function generatePlan(
  options: Omit<current.PlanOptions, 'workload'> & { readonly workload: AnyWorkload },
): current.Plan {
  return current.generatePlan({ ...options, workload: currentWorkload(options.workload) });
}

/** The goals that at least one run of a portfolio of these workloads should reach. */
export function goalNames(workloads: Iterable<AnyWorkload>): readonly string[] {
  return currentGoalNames([...workloads].map(currentWorkload));
}

/**
 * Runs a plan in a simulated world, and judges it.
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
  plan: current.Plan,
  workload: LegacyWorkload,
  settings: SimulatedSettings,
): OfZooKeeper<RunOutcome>;
export function runSimulated(
  plan: current.Plan,
  workload: AnyWorkload,
  settings: SimulatedSettings,
): RunOutcome;
export function runSimulated(
  plan: current.Plan,
  workload: AnyWorkload,
  settings: SimulatedSettings,
): RunOutcome {
  const outcome = current.runSimulated(plan, currentWorkload(workload), settings);
  return 'system' in workload ? outcome : withDisks(outcome);
}

/** The result of a run that did not reach its end: it proves nothing, but gives the reason. */
export function brokenRun(...args: Parameters<typeof currentBrokenRun>): RunOutcome {
  return withDisks(currentBrokenRun(...args));
}

function withDisks(outcome: RunOutcome): RunOutcome {
  return { ...outcome, evidence: { disks: new Map(), ...outcome.evidence } };
}

function withAnyWorkload<Rest extends unknown[], Result>(
  run: (plan: current.Plan, workload: current.Workload, ...rest: Rest) => Result,
): (plan: current.Plan, workload: AnyWorkload, ...rest: Rest) => Result {
  return (plan, workload, ...rest) => run(plan, currentWorkload(workload), ...rest);
}

function inWorldWithAnyWorkload<Rest extends unknown[], Result>(
  run: (plan: current.Plan, world: World, workload: current.Workload, ...rest: Rest) => Result,
): (plan: current.Plan, world: World, workload: AnyWorkload, ...rest: Rest) => Result {
  return (plan, world, workload, ...rest) => run(plan, world, currentWorkload(workload), ...rest);
}

/** Judges a recording. The verdict is the worst of all findings. */
export const judge = withAnyWorkload(currentJudge);
/** Runs a plan without judging it and returns its trace hash, or null if the run does not end. */
export const traceHashOf = withAnyWorkload(currentTraceHashOf);
/** Simulates a plan again, and compares the trace and the verdict with those of an earlier run. */
export const replaySimulated = withAnyWorkload(currentReplaySimulated);
/** Simulates a plan twice, and compares the traces. */
export const isDeterministic = withAnyWorkload(currentIsDeterministic);
/** Runs a plan in any world and records it. Returns a function that reports how far the run is. */
export const interpret = inWorldWithAnyWorkload(currentInterpret);
/** Runs a plan in any world and judges it. Returns a function that reports how far the run is. */
export const runPlan = inWorldWithAnyWorkload(current.runPlan);

/** A cluster and its clients in one process, on a simulated network, disks and clocks. */
export class SimulationWorld extends CurrentSimulationWorld {
  /** Leaving out `system` is deprecated, and means ZooKeeper. */
  constructor(options: Omit<SimulationOptions, 'system'> & { readonly system?: current.System }) {
    super({ system: zookeeper, ...options });
  }

  /** The worlds that the harness makes count as instances too. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    // biome-ignore lint/complexity/noThisInStatic: subclasses inherit this method.
    const { prototype } = this === SimulationWorld ? CurrentSimulationWorld : this;
    return Object.prototype.isPrototypeOf.call(prototype, value as object);
  }
}
