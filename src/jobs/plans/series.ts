/** The numbered plans of a request. The request and the number decide a plan, so any machine can run any part of a series. */
import { counted } from '../../base/counted.ts';
import type { Workload } from '../../harness/interfaces/workload.ts';
import type { WorldName } from '../../harness/interfaces/world.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import type { RunContext } from '../engine/run-context.ts';
import { planRun, possibleFaults, type RunRequest } from './plan-run.ts';
import { isRunTwice, type PortfolioPlans, plansOf, planWithId } from './portfolio.ts';

const TWICE_PER_MILLE = 50;

export interface Series extends Omit<PortfolioPlans, 'planAt'> {
  /** So many of the first plans run also if the budget is over. */
  readonly required: number;
  /** True if the plans are drawn to reach the goals of their system together. */
  readonly isPortfolio: boolean;
  planAt(index: number): Plan | Promise<Plan>;
}

/** Rejects with a HarnessError if the request has too few runs for its required workloads. */
export async function seriesOf(
  request: RunRequest,
  world: WorldName,
  context: RunContext,
): Promise<Series> {
  const isPortfolio = world === 'simulation' && (request.file ?? request.system) === undefined;
  const series = isPortfolio
    ? portfolioSeries(await portfolioPlansOf(request, context))
    : seriesInTurn(request, world, context);
  const { maxRuns = series.required, areWorkloadsRequired, workloads } = request;
  if (areWorkloadsRequired !== true) return series;
  const firstRuns = new Map<string, number>();
  for (let index = 0; workloads.some((name) => !firstRuns.has(name)); index++) {
    const name = isPortfolio ? (await series.planAt(index)).workload : (workloads[index] as string);
    if (!firstRuns.has(name)) firstRuns.set(name, index + 1);
  }
  const needed = Math.max(...firstRuns.values());
  if (request.maxRuns === undefined) {
    const required = Math.max(series.required, needed);
    return { ...series, required, total: required };
  }
  if (maxRuns >= needed) return { ...series, required: Math.max(series.required, needed) };
  const left = workloads.filter((name) => (firstRuns.get(name) as number) > maxRuns);
  throw new HarnessError(
    'too-few-runs',
    `With ${counted(maxRuns, 'run')}, ${left.length === 1 ? 'the workload' : 'the workloads'} ${left.join(', ')} would not run.`,
    `Use --runs ${needed}, or choose fewer workloads with --workload.`,
  );
}

export function portfolioSeries(plans: PortfolioPlans): Series {
  return { ...plans, required: plans.coverage, isPortfolio: true };
}

/** The plans that `runMany` simulates, by their numbers. */
export async function portfolioPlansOf(
  request: RunRequest,
  context: RunContext,
): Promise<PortfolioPlans> {
  return plansOf(forPortfolio(request), await workloadsOf(request, context));
}

/** The plan of the request's portfolio whose seed ends with this id. */
export async function portfolioPlanWithId(
  request: RunRequest,
  id: string,
  context: RunContext,
): Promise<Plan | undefined> {
  return planWithId(forPortfolio(request), await workloadsOf(request, context), id);
}

function forPortfolio(request: RunRequest): RunRequest {
  const { nodes, nemesis, twicePerMille = TWICE_PER_MILLE } = request;
  const possible = nodes === undefined ? nemesis : possibleFaults(nemesis, nodes);
  return { ...request, nemesis: possible, twicePerMille };
}

export async function workloadsOf(
  { workloads }: RunRequest,
  { testbed }: RunContext,
): Promise<Workload[]> {
  const engine = await testbed.importEngine([]);
  return workloads.map((name) => engine.workloads.get(name) as Workload);
}

/** The workloads take turns, and each plan has all faults. */
function seriesInTurn(request: RunRequest, world: WorldName, context: RunContext): Series {
  const { workloads, seed, maxRuns, twicePerMille = TWICE_PER_MILLE } = request;
  return {
    coverage: 0,
    required: workloads.length,
    total: maxRuns ?? workloads.length,
    isPortfolio: false,
    planAt(index) {
      const [round, turn] = [Math.floor(index / workloads.length), index % workloads.length];
      const own = round === 0 ? seed : `${seed}-${round.toString(16)}${turn}`;
      return planRun({ ...request, seed: own }, workloads[turn] as string, world, context);
    },
    isTwice: (index) => isRunTwice({ ...request, twicePerMille }, index),
    isShown: (index) => index === 0 || world !== 'simulation',
  };
}

export interface NumberedTask {
  readonly index: number;
  readonly plan: Plan;
  readonly isTwice: boolean;
  readonly keep: 'always' | 'unless-pass';
}

/** The tasks of this process: those of its shard, until the number of runs or the budget of the request is reached. */
export async function* tasksOf(
  { planAt, isTwice, isShown, required }: Series,
  { maxRuns, budgetMs, shard = { index: 0, count: 1 } }: RunRequest,
): AsyncGenerator<NumberedTask> {
  const endMs = performance.now() + (budgetMs ?? (maxRuns === undefined ? 0 : Infinity));
  for (let index = shard.index; index < (maxRuns ?? Infinity); index += shard.count) {
    if (index >= required && performance.now() >= endMs) return;
    const keep = isShown(index) ? 'always' : 'unless-pass';
    yield { index, plan: await planAt(index), isTwice: isTwice(index), keep };
  }
}
