/** The simulated plans of the main job. The job and the commands that measure it both take them from here. */

import type { Plan, Workload } from '../../../harness/index.ts';
import { portfolioPlans } from '../../../harness/runner/portfolio.ts';
import type { Draw, JobRequest, ScenarioPlan } from '../scenarios/job-scenario.ts';
import { aimedRuns, gridPlans, lockstepRuns, PORTFOLIO_RUNS } from './job-list.ts';
import { branchSlice, plansIn, type Slice, searchSlice } from './searched.ts';

export interface SimulatedList {
  readonly aimed: readonly ScenarioPlan[];
  readonly lockstep: readonly (() => ScenarioPlan)[];
  readonly grid: readonly (() => Plan)[];
  readonly searches: Slice;
  readonly branches: Slice;
  /** The job takes `PORTFOLIO_RUNS` of these, and more while its budget lasts. */
  readonly random: Generator<Plan, never>;
}

export function simulatedList(request: JobRequest, draw: Draw): SimulatedList {
  return {
    aimed: aimedRuns(request, draw),
    lockstep: lockstepRuns(request, draw),
    grid: gridPlans(request, draw),
    searches: searchSlice(request, draw),
    branches: branchSlice(request, draw),
    random: randomPlans(request, draw),
  };
}

function randomPlans(request: JobRequest, { workloads }: Draw): Generator<Plan, never> {
  const named = request.workloads.map((name) => workloads.get(name) as Workload);
  return portfolioPlans(request, named);
}

/** The plans that a budget adds. The three kinds get about the same time. */
export function* morePlans({ random, searches, branches }: SimulatedList): Generator<Plan, never> {
  for (let turn = 0; ; turn++) {
    yield random.next().value;
    const more = [0, 1, 2].map((place) => branches.planAt(branches.count + 3 * turn + place));
    yield* [...more, searches.planAt(searches.count + turn)].filter((plan) => plan !== undefined);
  }
}

/** The job's plans and then, without end, those that a budget adds. The random plans come first, because they differ most. */
export function* endlessPlans(
  request: JobRequest,
  workloads: Draw['workloads'],
): Generator<Plan, never> {
  const draw = drawOf(request, workloads);
  const random = randomPlans(request, draw);
  for (let count = 0; count < PORTFOLIO_RUNS; count++) yield random.next().value;
  const list = simulatedList(request, draw);
  yield* plansIn(list.searches);
  yield* plansIn(list.branches);
  for (const { plan } of list.aimed) yield plan;
  for (const drawPlan of list.grid) yield drawPlan();
  for (const drawRun of list.lockstep) yield drawRun().plan;
  return yield* morePlans({ ...list, random });
}

export function defaultPlanCount(request: JobRequest, workloads: Draw['workloads']): number {
  const { aimed, lockstep, grid, searches, branches } = simulatedList(
    request,
    drawOf(request, workloads),
  );
  return (
    PORTFOLIO_RUNS + aimed.length + lockstep.length + grid.length + searches.count + branches.count
  );
}

/** The job's plans. With `maxRuns`, there are so many random plans and no others. */
export function defaultPlans(request: JobRequest, workloads: Draw['workloads']): Plan[] {
  const [plans, length] =
    request.maxRuns === undefined
      ? [endlessPlans(request, workloads), defaultPlanCount(request, workloads)]
      : [randomPlans(request, drawOf(request, workloads)), request.maxRuns];
  return Array.from({ length }, () => plans.next().value);
}

function drawOf({ seed }: JobRequest, workloads: Draw['workloads']): Draw {
  return { seed, workloads, world: 'simulation' };
}
