/** Looks for a bug of the runtime with the plans of the main job that execute it: some searches, and those for real servers. */

import type { Plan } from '../../harness/plan/plan.ts';
import type { RunContext } from '../../jobs/engine/run-context.ts';
import { type BugSearch, searchPlans } from '../../jobs/runs/bug-search.ts';
import type { Draw, JobRequest } from '../../systems/zookeeper/scenarios/job-scenario.ts';
import { aimedRuns } from './job-list.ts';
import { generatedSlice } from './searched.ts';

export function runtimePlans(request: JobRequest, workloads: Draw['workloads']): Plan[] {
  const { count, planAt } = generatedSlice(request, {
    seed: request.seed,
    workloads,
    world: 'simulation',
  });
  const plans = Array.from({ length: count }, (_, index) => planAt(index) as Plan);
  return plans.filter(({ search }) => search?.name.startsWith('runtime/'));
}

/**
 * The plans of the models are left out. They differ in the order of faults, and not in what the runtime does. The shortest plan
 * comes first. That is the steady run, whatever its time limit says.
 */
export async function realPlans(request: JobRequest, context: RunContext): Promise<Plan[]> {
  const { workloads } = await context.testbed.importEngine([]);
  const listed = aimedRuns(request, { seed: request.seed, workloads, world: 'process' });
  for (const { scenario } of listed) if (scenario.note) context.progress.line(scenario.note);
  const sizeOf = ({ cluster }: Plan): number => (cluster.isSteady === 1 ? 0 : cluster.nodes);
  return listed
    .filter(({ scenario }) => scenario.model === undefined)
    .map(({ plan }) => plan)
    .sort((a, b) => sizeOf(a) - sizeOf(b) || a.knobs.timeLimitMs - b.knobs.timeLimitMs);
}

/** Runs the plans on processes with these bugs, until one notices them. */
export async function searchForReal(
  zoo: readonly string[],
  plans: readonly Plan[],
  context: RunContext,
): Promise<BugSearch> {
  const planted = plans.map((plan) => ({ ...plan, zoo }));
  const { plan: _, ...search } = await searchPlans(planted, { world: 'process' }, context);
  return search;
}
