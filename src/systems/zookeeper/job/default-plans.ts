/** The simulated plans of the main job. The job and the commands that measure it both take them from here. */
import type { Plan, Workload } from '../../../harness/index.ts';
import { portfolioPlans } from '../../../harness/runner/portfolio.ts';
import type { Draw, JobRequest, ScenarioPlan } from '../scenarios/job-scenario.ts';
import { aimedRuns, gridPlans, lockstepRuns, PORTFOLIO_RUNS } from './job-list.ts';

export interface SimulatedList {
  readonly aimed: readonly ScenarioPlan[];
  readonly lockstep: readonly (() => ScenarioPlan)[];
  readonly grid: readonly (() => Plan)[];
  /** The job takes `PORTFOLIO_RUNS` of these, and more while its budget lasts. */
  readonly random: Generator<Plan, never>;
}

export function simulatedList(request: JobRequest, draw: Draw): SimulatedList {
  return {
    aimed: aimedRuns(request, draw),
    lockstep: lockstepRuns(request, draw),
    grid: gridPlans(request, draw),
    random: randomPlans(request, draw),
  };
}

function randomPlans(request: JobRequest, { workloads }: Draw): Generator<Plan, never> {
  const named = request.workloads.map((name) => workloads.get(name) as Workload);
  return portfolioPlans(request, named);
}

/** The job's plans and then, without end, those that a budget adds. The random plans come first, because they differ most. */
export function* endlessPlans(
  request: JobRequest,
  workloads: Draw['workloads'],
): Generator<Plan, never> {
  const { aimed, lockstep, grid, random } = simulatedList(request, drawOf(request, workloads));
  for (let count = 0; count < PORTFOLIO_RUNS; count++) yield random.next().value;
  for (const { plan } of aimed) yield plan;
  for (const drawPlan of grid) yield drawPlan();
  for (const drawRun of lockstep) yield drawRun().plan;
  return yield* random;
}

export function defaultPlanCount(request: JobRequest, workloads: Draw['workloads']): number {
  const { aimed, lockstep, grid } = simulatedList(request, drawOf(request, workloads));
  return PORTFOLIO_RUNS + aimed.length + lockstep.length + grid.length;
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
