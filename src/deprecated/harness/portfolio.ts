/** The synchronous portfolio: each workload under each fault alone, then swarms of faults, all in the calling thread. */

import { prngStream } from '../../base/prng.ts';
import type { Verdict } from '../../checker/verdict.ts';
import type { Plan, RunResult } from '../../harness/index.ts';
import type { Goal } from '../../harness/interfaces/result.ts';
import type { RunOutcome, SimulatedSettings } from '../../harness/run/one-run.ts';
import type { Engine } from '../../jobs/engine/engine.ts';
import type { RunContext } from '../../jobs/engine/run-context.ts';
import type { WorkerPool } from '../../jobs/engine/worker-pool.ts';
import { possibleFaults, type RunRequest } from '../../jobs/plans/plan-run.ts';
import { plansOf } from '../../jobs/plans/portfolio.ts';
import { portfolioSeries, workloadsOf } from '../../jobs/plans/series.ts';
import { runSeries } from '../../jobs/runs/run-series.ts';
import type { PortfolioTally } from '../../jobs/runs/tally.ts';
import { generatePlan, goalNames, runSimulated, traceHashOf } from './runs.ts';
import type { AnyWorkload } from './workload.ts';

/** @deprecated Use `RunRequest`. */
export interface PortfolioOptions {
  readonly seed: string;
  readonly workloads: readonly AnyWorkload[];
  /** The names of the faults. The default is a fixed list of faults of servers and their network. */
  readonly nemesis?: readonly string[];
  readonly nodes?: number;
  readonly concurrency: number;
  readonly timeLimitMs: number;
  /** How many runs at most; the budget may end it sooner. */
  readonly maxRuns: number;
  readonly mayGoOn: () => boolean;
  /** Of 1000 runs, so many run twice. */
  readonly twicePerMille: number;
  readonly zoo?: readonly string[];
  readonly isFailFast?: boolean;
  readonly onRun?: (outcome: RunOutcome, index: number) => void;
}

/** @deprecated Use `PortfolioTally`. */
export interface PortfolioOutcome {
  readonly runs: number;
  readonly verdicts: Readonly<Record<Verdict, number>>;
  readonly operations: number;
  readonly simulatedMs: number;
  readonly ranTwice: number;
  /** Plans whose two runs left different traces. */
  readonly nondeterministic: readonly Plan[];
  readonly goals: readonly Goal[];
  readonly results: readonly RunResult[];
  /** The first that violated, else the first that did not pass, else the last. */
  readonly focus: RunOutcome | undefined;
}

const DEFAULT_FAULTS: readonly string[] = [
  'none',
  'partition-one',
  'partition-halves',
  'partition-one-way',
  'partition-majorities-ring',
  'partition-datacenters',
  'kill',
  'kill-all',
  'pause',
  'power-loss',
  'clock-bump',
  'clock-strobe',
  'clock-rate',
];
const MAX_KEPT_RESULTS = 500;
const severity: readonly Verdict[] = [
  'pass',
  'unknown',
  'not-exercised',
  'harness-error',
  'violation',
];

/** @deprecated Use `swarmPlan`. */
export function portfolioPlan(options: PortfolioOptions, index: number): Plan {
  const { workloads, concurrency, timeLimitMs, zoo } = options;
  const seed = `${options.seed}-${index.toString(16)}`;
  const prng = prngStream(seed, 'portfolio');
  const names = options.nemesis ?? DEFAULT_FAULTS;
  const workload = workloads[index % workloads.length] as AnyWorkload;
  const round = Math.floor(index / workloads.length);
  const nodes = options.nodes ?? prng.pick([3, 3, 3, 3, 5, 5, 4, 1]);
  const able = possibleFaults(names, nodes);
  const alone = names[round % names.length] as string;
  const isAlone = round < names.length && able.includes(alone);
  const swarm = prng.shuffle(able).slice(0, prng.int(1, Math.min(5, able.length)));
  const nemesis = isAlone ? [alone] : swarm;
  return generatePlan({
    seed,
    workload,
    nemesis,
    nodes,
    concurrency,
    timeLimitMs,
    world: 'simulation',
    ...(zoo === undefined ? {} : { zoo }),
  });
}

type InPool = Parameters<typeof runInPool>;
type InThread = Parameters<typeof runInThread>;

/** @deprecated Pass a request, a pool and a context, so that all cores are used. */
export function runPortfolio(
  options: PortfolioOptions,
  settings: SimulatedSettings,
): PortfolioOutcome;
/** Simulates many runs on all cores. It ends early when the context's signal aborts. */
export function runPortfolio(...args: InPool): ReturnType<typeof runInPool>;
export function runPortfolio(
  ...args: InThread | InPool
): PortfolioOutcome | ReturnType<typeof runInPool> {
  return args.length === 2 ? runInThread(...args) : runInPool(...args);
}

async function runInPool(
  request: RunRequest,
  pool: WorkerPool<Engine>,
  context: RunContext,
): Promise<PortfolioTally> {
  const series = portfolioSeries(plansOf(request, await workloadsOf(request, context)));
  return await runSeries(series, request, { world: 'simulation', pool }, context);
}

function runInThread(options: PortfolioOptions, settings: SimulatedSettings): PortfolioOutcome {
  const byName = new Map(options.workloads.map((workload) => [workload.name, workload] as const));
  const verdicts: Record<Verdict, number> = {
    pass: 0,
    violation: 0,
    unknown: 0,
    'not-exercised': 0,
    'harness-error': 0,
  };
  const goals = new Map<string, number>(goalNames(options.workloads).map((name) => [name, 0]));
  const results: RunResult[] = [];
  const nondeterministic: Plan[] = [];
  const draws = prngStream(options.seed, 'portfolio/twice');
  let focus: RunOutcome | undefined;
  let runs = 0;
  let operations = 0;
  let simulatedMs = 0;
  let ranTwice = 0;
  while (runs < options.maxRuns && options.mayGoOn()) {
    const plan = portfolioPlan(options, runs);
    const workload = byName.get(plan.workload) as AnyWorkload;
    const outcome = runSimulated(plan, workload, settings);
    const { result } = outcome;
    verdicts[result.verdict]++;
    operations += outcome.recording.history.filter((entry) => entry.type === 'invoke').length;
    simulatedMs += outcome.recording.durationNs / 1e6;
    for (const goal of result.goals) {
      if (!goal.isOwed) goals.set(goal.name, (goals.get(goal.name) ?? 0) + goal.count);
    }
    if (results.length < MAX_KEPT_RESULTS) results.push(result);
    if (isWorse(result.verdict, focus?.result.verdict)) focus = outcome;
    options.onRun?.(outcome, runs);
    if (draws.chance(options.twicePerMille)) {
      ranTwice++;
      if (traceHashOf(plan, workload, settings) !== result.traceHash) nondeterministic.push(plan);
    }
    runs++;
    if (options.isFailFast === true && result.verdict === 'violation') break;
  }
  return {
    runs,
    verdicts,
    operations,
    simulatedMs: Math.round(simulatedMs),
    ranTwice,
    nondeterministic,
    goals: [...goals].map(([name, count]) => ({ name, isOwed: true, count })),
    results,
    focus,
  };
}

function isWorse(verdict: Verdict, than: Verdict | undefined): boolean {
  if (than === undefined) return true;
  if (verdict === 'pass') return than === 'pass';
  return severity.indexOf(verdict) > severity.indexOf(than);
}
