/** The simulated plans of the main job. The job and the commands that measure it both take them from here. */
import type { Plan, Workload } from '../../../harness/index.ts';
import { portfolioPlans } from '../../../harness/runner/portfolio.ts';
import { aimedRuns, gridPlans, PORTFOLIO_RUNS } from './job-list.ts';
import type { Draw, JobRequest, ListedRun } from './listed-run.ts';

export interface SimulatedList {
  readonly aimed: readonly ListedRun[];
  readonly grid: readonly (() => Plan)[];
  /** The job takes `PORTFOLIO_RUNS` of these, and more while its budget lasts. */
  readonly random: Generator<Plan, never>;
}

export function simulatedList(request: JobRequest, draw: Draw): SimulatedList {
  return {
    aimed: aimedRuns(request, draw),
    grid: gridPlans(request, draw),
    random: randomPlans(request, draw),
  };
}

function randomPlans(request: JobRequest, { workloads }: Draw): Generator<Plan, never> {
  const named = request.workloads.map((name) => workloads.get(name) as Workload);
  return portfolioPlans(request, named);
}

/** The random plans come first, because they differ most. With `maxRuns`, there are so many of those and no others. */
export function defaultPlans(request: JobRequest, workloads: Draw['workloads']): Plan[] {
  const draw: Draw = { seed: request.seed, workloads, world: 'simulation' };
  const take = (plans: Generator<Plan, never>, length: number): Plan[] =>
    Array.from({ length }, () => plans.next().value);
  if (request.maxRuns !== undefined) return take(randomPlans(request, draw), request.maxRuns);
  const { aimed, grid, random } = simulatedList(request, draw);
  return [
    ...take(random, PORTFOLIO_RUNS),
    ...aimed.map(({ plan }) => plan),
    ...grid.map((drawPlan) => drawPlan()),
  ];
}
