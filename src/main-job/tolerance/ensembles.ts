/** Runs the plans that observe which servers serve under patterns of failures, and compares them with the quorum model. */

import type { WorldName } from '../../harness/interfaces/world.ts';
import { isFailure } from '../../harness/judge/failure-groups.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import type { WorldObservations } from '../../harness/tolerance/compare.ts';
import {
  judgeTolerance,
  type ToleranceJudgement,
} from '../../harness/tolerance/judge-tolerance.ts';
import type { Observation } from '../../harness/tolerance/observation.ts';
import { nodeIdsOf, type Pattern } from '../../harness/tolerance/pattern.ts';
import { observationsOf } from '../../harness/tolerance/pattern-fault.ts';
import type { SimulationRun } from '../../jobs/engine/engine.ts';
import { Meter, weightIn } from '../../jobs/engine/meter.ts';
import type { FinishedRun, RunContext } from '../../jobs/engine/run-context.ts';
import { type RunAllOptions, runAll } from '../../jobs/runs/run-all.ts';
import { type Draw, planOf } from '../../systems/zookeeper/scenarios/job-scenario.ts';
import { tolerancePatterns, wordOf } from '../../systems/zookeeper/scenarios/quorum-patterns.ts';
import { toleranceScenario } from '../../systems/zookeeper/scenarios/tolerance.ts';

export const LARGEST_SIZE = 8;
/** Containers cost seconds to start. */
const CONTAINER_SIZES = [3, 4, 5, 6];
/** The start and the end of a run cost as much as a pattern. So a simulated ensemble meets this many, one after the other. */
const SIMULATED_PATTERNS = 12;

/** The patterns of one run, and its place among the runs of that size. */
export interface Ensemble {
  readonly patterns: readonly Pattern[];
  readonly index: number;
}

/** All patterns have one size. Real servers take seconds to start, so one ensemble of them meets all patterns. */
export function ensemblesFor(patterns: readonly Pattern[], world: WorldName): Ensemble[] {
  const count = world === 'simulation' ? SIMULATED_PATTERNS : Math.max(1, patterns.length);
  return Array.from({ length: Math.ceil(patterns.length / count) }, (_, index) => ({
    patterns: patterns.slice(count * index, count * (index + 1)),
    index,
  }));
}

export type ObservedRun = FinishedRun & SimulationRun;

export function tolerancePlan({ patterns, index }: Ensemble, draw: Draw): Plan {
  return planOf(toleranceScenario(patterns, index, draw), draw);
}

/** `onFailure` gets each run that fails by itself. */
export async function observe(
  ensembles: Iterable<Ensemble>,
  { seed, zoo = [] }: Pick<Draw, 'seed' | 'zoo'>,
  options: RunAllOptions,
  context: RunContext,
  onFailure: (run: ObservedRun) => void,
): Promise<Observation[]> {
  const { workloads } = await context.testbed.importEngine([]);
  const draw = { seed, zoo, workloads, world: options.world };
  function* tasks(): Generator<Ensemble & { readonly plan: Plan }> {
    for (const ensemble of ensembles) yield { ...ensemble, plan: tolerancePlan(ensemble, draw) };
  }
  const observations: Observation[] = [];
  for await (const run of runAll(tasks(), options, context)) {
    if (context.signal.aborted) continue;
    observations.push(...observationsOf(run.task.patterns, run.result));
    if (isFailure(run.result)) onFailure(run);
  }
  return observations;
}

export interface ToleranceRequest {
  readonly worlds: readonly WorldName[];
  /** Numbers of servers; default: 1 to `LARGEST_SIZE`, and fewer in containers. */
  readonly sizes?: readonly number[] | undefined;
  readonly seed: string;
  readonly zoo: readonly string[];
}

export interface ObservedTolerance {
  readonly seen: readonly WorldObservations[];
  readonly judged: ToleranceJudgement;
  readonly failed: readonly FinishedRun[];
}

/** Every pattern in every world, compared with the quorum model. Ends early when the context's signal aborts. */
export async function observeTolerance(
  request: ToleranceRequest,
  context: RunContext,
): Promise<ObservedTolerance> {
  const lists = request.worlds.map((world) => {
    const { sizes = world === 'container' ? CONTAINER_SIZES : nodeIdsOf(LARGEST_SIZE) } = request;
    const ensembles = sizes.flatMap((size) => ensemblesFor(tolerancePatterns(world, size), world));
    return { world, ensembles };
  });
  const total = lists.reduce((sum, list) => sum + weightIn(list.world) * list.ensembles.length, 0);
  const meter = new Meter(context, total);
  function* shown(world: WorldName, ensembles: readonly Ensemble[]): Generator<Ensemble> {
    for (const [index, ensemble] of ensembles.entries()) {
      meter.step(weightIn(world));
      meter.context.progress.update(`${world}: run ${index + 1} of ${ensembles.length}`);
      yield ensemble;
    }
  }
  const seen: WorldObservations[] = [];
  const failed: FinishedRun[] = [];
  const onFailure = (run: FinishedRun): void => {
    failed.push(run);
    context.onResult?.(run.result);
  };
  for (const { world, ensembles } of lists) {
    const runs = shown(world, ensembles);
    const observations = await observe(runs, request, { world }, meter.context, onFailure);
    seen.push({ world, observations });
  }
  return { seen, failed, judged: judgeTolerance(seen, wordOf(), [], context.signal.aborted) };
}
