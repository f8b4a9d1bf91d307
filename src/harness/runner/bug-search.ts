/**
 * Looks for a known bug with the plans of the default job, as if it were unknown. What this finds, and how fast, is
 * the power of the harness. `catchBug` uses runs that were chosen for the bug instead.
 */
import { violationsIn } from '../../checker/findings.ts';
import type { Plan } from '../plan/plan.ts';
import type { RunResult } from '../result.ts';
import type { Workload } from '../workload.ts';
import { openPool, type RunContext } from './context.ts';
import type { RunRequest } from './plan-run.ts';
import { portfolioPlans } from './portfolio.ts';

export interface BugSearch {
  /**
   * - `violation`: a run reported one.
   * - `harness-error`: runs ended as harness errors. The default job would be red, but no promise is named as broken.
   * - `missed`: all runs passed.
   */
  readonly outcome: 'violation' | 'harness-error' | 'missed';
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

export const NOTHING_FOUND: Finding = {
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
 * A core that never returns cannot be interrupted from inside, so the worker is ended. Long enough for a busy machine: a
 * run takes about a second of processor time.
 */
const ONE_RUN_MAX_MS = 900_000;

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
  const engine = await context.testbed.importEngine([]);
  const workloads = request.workloads.map((name) => engine.workloads.get(name) as Workload);
  const pool = await openPool(context, bug === undefined ? [] : [bug], 1);
  const startedMs = performance.now();
  const seconds = (): number =>
    Math.round((earlier?.seconds ?? 0) + (performance.now() - startedMs) / 1000);
  let noticed = earlier?.outcome === 'harness-error' ? earlier : undefined;
  let runs = 0;
  try {
    for (const plan of plans ?? portfolioPlans(request, workloads)) {
      if (runs >= maxRuns || performance.now() - startedMs >= budgetMs) break;
      runs++;
      if (runs <= (earlier?.runs ?? 0)) continue;
      const timer = setTimeout(() => void pool.close(), ONE_RUN_MAX_MS);
      try {
        const { result } = await pool.call('simulate', { plan, keep: 'never' });
        const finding = findingOf(plan, result);
        if (finding === undefined) continue;
        const found = { ...finding, runs, seconds: seconds() };
        if (found.outcome === 'violation') return { ...found, plan };
        noticed ??= found;
      } catch (error) {
        context.signal.throwIfAborted();
        // The bug made the run throw, or never end.
        const sentence = error instanceof Error ? error.message : String(error);
        const outcome = 'harness-error';
        return (
          noticed ?? { ...about(plan), outcome, runs, seconds: seconds(), checkers: [], sentence }
        );
      } finally {
        clearTimeout(timer);
      }
    }
  } finally {
    await pool.close();
  }
  return { ...(noticed ?? NOTHING_FOUND), runs, seconds: seconds() };
}
