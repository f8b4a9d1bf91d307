/**
 * Looks for a known bug with the plans of the default job, as if it were unknown. What this finds, and how fast, is
 * the power of the harness. `catchBug` uses runs that were chosen for the bug instead.
 */
import { violationsIn } from '../../checker/findings.ts';
import type { RunResult } from '../../harness/interfaces/result.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { STEP_LIMIT_MS } from '../../harness/world/shared/watchdog.ts';
import { openPool, type RunContext } from '../engine/run-context.ts';
import type { RunRequest } from '../plans/plan-run.ts';
import { portfolioPlans } from '../plans/portfolio.ts';
import { workloadsOf } from '../plans/series.ts';
import { type RunAllOptions, type RunTask, runAll } from './run-all.ts';

export interface BugSearch {
  /**
   * - `violation`: a run reported one.
   * - `harness-error`: runs ended as harness errors. The default job would be red, but no promise is named as broken.
   * - `not-exercised`: all plans of the default job left one of its goals unreached. The job would be red too.
   * - `undecided`: no run noticed the bug, and one gave no verdict, also when it was repeated.
   * - `missed`: all runs passed.
   */
  readonly outcome: 'violation' | 'harness-error' | 'not-exercised' | 'undecided' | 'missed';
  /** Up to the first run that noticed the bug, or all; with those of earlier searches that this one continues. */
  readonly runs: number;
  /** Of wall time. */
  readonly seconds: number;
  /** Names of the checkers that reported a violation in that run, the one that found the cause first. */
  readonly checkers: readonly string[];
  /** The sentence of that run, and what it ran. */
  readonly sentence: string;
  readonly workload: string;
  readonly nemesis: readonly string[];
  readonly seed: string;
}

export interface FoundBug extends BugSearch {
  /** The plan of the run that reported a violation. */
  readonly plan?: Plan;
}

type Finding = Omit<BugSearch, 'runs' | 'seconds'>;

const NOTHING_FOUND: Finding = {
  outcome: 'missed',
  checkers: [],
  sentence: '',
  workload: '',
  nemesis: [],
  seed: '',
};

function about({ workload, seed, faults }: Plan): Pick<Finding, 'workload' | 'seed' | 'nemesis'> {
  return { workload, seed, nemesis: [...new Set(faults.map(({ kind }) => kind))].sort() };
}

/** Returns undefined if the run noticed no bug. */
export function findingOf(
  plan: Plan,
  { verdict, sentence, checks }: RunResult,
): Finding | undefined {
  if (verdict !== 'violation' && verdict !== 'harness-error') return undefined;
  const checkers = [...new Set(violationsIn(checks).map(({ check }) => check.checker))];
  return { ...about(plan), outcome: verdict, checkers, sentence };
}

/**
 * Stops after `maxRuns` runs or `budgetMs`. `bug`: undefined looks for a violation in the sources as they are. `earlier`: a
 * search of the same request that found nothing; its runs are not repeated. `plans`: by default the request's portfolio. Rejects when
 * the context's signal aborts.
 */
export async function searchBug(
  bug: string | undefined,
  request: Omit<RunRequest, 'zoo'>,
  context: RunContext,
  earlier?: BugSearch,
  plans?: Iterable<Plan>,
): Promise<FoundBug> {
  const { budgetMs = 0, maxRuns = Number.POSITIVE_INFINITY } = request;
  const all = plans ?? portfolioPlans(request, await workloadsOf(request, context));
  const pool = await openPool(context, bug === undefined ? [] : [bug], 1);
  const endMs = performance.now() + budgetMs;
  function* untried(): Generator<Plan> {
    let count = 0;
    for (const plan of all) {
      if (++count > maxRuns || performance.now() >= endMs) return;
      if (count > (earlier?.runs ?? 0)) yield plan;
    }
  }
  try {
    return await searchPlans(untried(), { world: 'simulation', pool }, context, earlier);
  } finally {
    await pool.close();
  }
}

/**
 * Runs the plans until one reports a violation. On real servers a harness error ends the search too. A run without a verdict
 * is done once more at the end, as in the main job. Rejects when the context's signal aborts.
 */
export async function searchPlans(
  plans: Iterable<Plan>,
  options: RunAllOptions,
  context: RunContext,
  earlier?: BugSearch,
): Promise<FoundBug> {
  const startedMs = performance.now();
  const seconds = (): number =>
    Math.round((earlier?.seconds ?? 0) + (performance.now() - startedMs) / 1000);
  const isReal = options.world !== 'simulation';
  let noticed = earlier?.outcome === 'harness-error' ? earlier : undefined;
  const undecided = new Map<Plan, Finding>();
  let runs = earlier?.runs ?? 0;
  async function search(some: Iterable<Plan>, isRepeated: boolean): Promise<FoundBug | undefined> {
    function* tasks(): Generator<RunTask> {
      for (const plan of some) yield { plan, keep: 'never' };
    }
    for await (const { plan, result } of runAll(tasks(), options, context)) {
      const { verdict, sentence } = result;
      if (!isRepeated) {
        runs++;
        context.onResult?.(result);
      }
      // Simulated plans reach their goals only by chance.
      if (verdict === 'unknown' || (isReal && verdict === 'not-exercised'))
        undecided.set(plan, { ...about(plan), outcome: 'undecided', checkers: [], sentence });
      else undecided.delete(plan);
      const finding = findingOf(plan, result);
      if (finding === undefined) continue;
      const found = { ...finding, runs, seconds: seconds() };
      if (found.outcome === 'violation') return { ...found, plan };
      noticed ??= found;
      // Later runs would probably throw or loop as well, and each would take its whole time limit.
      if (isReal || result.traceHash === null || result.durationMs >= STEP_LIMIT_MS) break;
    }
    return undefined;
  }
  const found =
    (await search(plans, false)) ??
    (noticed ? undefined : await search([...undecided.keys()], true));
  if (found !== undefined) return found;
  context.signal.throwIfAborted();
  const [open = NOTHING_FOUND] = undecided.values();
  return { ...(noticed ?? open), runs, seconds: seconds() };
}
