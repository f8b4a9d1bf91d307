/**
 * Collects the runs of a portfolio. The order in which they end, and the machines that they ran on, make no difference:
 * the same runs give the same tally.
 */

import type { Goal, RunResult, Verdict } from '../../harness/interfaces/result.ts';
import { isAssertionGoal } from '../../harness/judge/assertions.ts';
import { groupByProperty, isFailure } from '../../harness/judge/failure-groups.ts';
import type { SimulationRun } from '../engine/engine.ts';
import type { FinishedRun } from '../engine/run-context.ts';

/** One run of a portfolio as data, without its plan and recording. */
export interface PortfolioRun {
  /** Its number in the portfolio, from 0. */
  readonly index: number;
  readonly result: RunResult;
  readonly operations: number;
  readonly simulatedMs: number;
  /** Present if the plan ran twice. */
  readonly secondTraceHash?: string | null;
  readonly difference?: string;
}

/** A run whose recording was kept. */
export interface KeptRun extends FinishedRun {
  readonly index: number;
}

export interface PortfolioTally {
  /** In the order of their numbers, as `results`. */
  readonly portfolio: readonly PortfolioRun[];
  readonly results: readonly RunResult[];
  /** Runs that did not pass, and the first of the swarms to look at. */
  readonly kept: readonly KeptRun[];
  /** Seeds whose two runs gave two traces. */
  readonly nondeterministic: readonly string[];
  readonly runs: number;
  readonly operations: number;
  readonly simulatedMs: number;
  readonly ranTwice: number;
  /** So many runs more, and each workload has run under each fault. */
  readonly missingRuns: number;
  readonly goals: readonly Goal[];
}

const KEPT_MAX = 8;
/** Which recordings are worth their space, the most important verdict first. */
const keptFirst: readonly Verdict[] = [
  'violation',
  'harness-error',
  'pass',
  'unknown',
  'not-exercised',
];
/** Later runs that passed are stored without the details of their checks, so that 100,000 fit into memory. */
const DETAILED_MAX = 1_000;

export class Tally {
  readonly #workloads: readonly string[];
  readonly #keptMax: number;
  readonly #portfolio = new Map<number, PortfolioRun>();
  #kept: KeptRun[] = [];
  #operations = 0;

  /** `keptMax`: so many recordings are kept. */
  constructor(workloads: readonly string[], keptMax = KEPT_MAX) {
    this.#keptMax = keptMax;
    this.#workloads = workloads;
  }

  get runs(): number {
    return this.#portfolio.size;
  }

  get operations(): number {
    return this.#operations;
  }

  /** A run that was added before is ignored: the same plan gives the same result. */
  add(run: PortfolioRun): void {
    if (this.#portfolio.has(run.index)) return;
    this.#portfolio.set(run.index, run);
    this.#operations += run.operations;
  }

  /** Keeps a recording as long as there are not enough others that are more important. */
  keep({ index, plan, result, recording, nodeFiles }: KeptRun): void {
    this.#kept.push({ index, plan, result, recording, ...(nodeFiles && { nodeFiles }) });
    this.#kept = mostImportant(this.#kept, this.#keptMax);
  }

  /** `coverage`: so many of the first plans run each workload under each fault. `planned`: so many plans ran. */
  close({ coverage, planned }: { coverage: number; planned: number }): PortfolioTally {
    const portfolio = [...this.#portfolio.values()].sort((a, b) => a.index - b.index);
    const twice = portfolio.filter(({ secondTraceHash }) => secondTraceHash !== undefined);
    const results = portfolio.map(({ result }) => result);
    return {
      portfolio,
      results,
      kept: [...this.#kept].sort((a, b) => a.index - b.index),
      nondeterministic: twice
        .filter(({ result, secondTraceHash }) => secondTraceHash !== result.traceHash)
        .map(({ result }) => result.seed),
      runs: portfolio.length,
      operations: this.#operations,
      simulatedMs: portfolio.reduce((sum, { simulatedMs }) => sum + simulatedMs, 0),
      ranTwice: twice.length,
      missingRuns: Math.max(0, coverage - planned),
      goals: goalsReached(results, this.#workloads),
    };
  }
}

type Ranked = Pick<PortfolioRun, 'index' | 'result'>;

/**
 * Chooses `count` runs by their verdicts and numbers, and the first failure of each property. The order in which the runs ended
 * does not matter.
 */
function mostImportant<Run extends Ranked>(runs: readonly Run[], count: number): Run[] {
  const rank = ({ result }: Ranked): number => keptFirst.indexOf(result.verdict);
  const sorted = runs.toSorted((a, b) => rank(a) - rank(b) || a.index - b.index);
  const groups = groupByProperty(sorted.map(({ result }) => result).filter(isFailure));
  const firsts = new Set(Array.from(groups.values(), ([first]) => first));
  return sorted.filter(({ result }, place) => place < count || firsts.has(result));
}

/** The numbers of the runs whose recordings a `Tally` would keep if it got all of them. */
export function worthKeeping(
  runs: readonly PortfolioRun[],
  isShown: (index: number) => boolean,
): number[] {
  const notable = runs.filter(({ index, result }) => result.verdict !== 'pass' || isShown(index));
  return mostImportant(notable, KEPT_MAX).map(({ index }) => index);
}

export function portfolioRun(index: number, run: SimulationRun): PortfolioRun {
  const { result, operations, simulatedMs, secondTraceHash, difference } = run;
  return {
    index,
    result: index < DETAILED_MAX || result.verdict !== 'pass' ? result : withoutDetails(result),
    operations,
    simulatedMs,
    ...(secondTraceHash === undefined ? {} : { secondTraceHash }),
    ...(difference === undefined ? {} : { difference }),
  };
}

function withoutDetails(detailed: RunResult): RunResult {
  const { checkMs: _, notJudged: __, ...result } = detailed;
  return {
    ...result,
    checks: [],
    faults: result.faults.map((fault) => ({ ...fault, evidence: '' })),
    goals: result.goals.map(({ name, isOwed, count }) => ({ name, isOwed, count })),
  };
}

/** Goals that one run need not reach, but many runs together must. Only `mustReach` requires those of assertions. */
export function goalsReached(results: readonly RunResult[], workloads: readonly string[]): Goal[] {
  const counts = new Map<string, number>();
  for (const workload of workloads) {
    const own = results.filter((result) => result.workload === workload);
    for (const { name, isOwed, count } of own.flatMap(({ goals }) => goals)) {
      if (!isOwed) counts.set(name, (counts.get(name) ?? 0) + count);
    }
  }
  return [...counts].map(([name, count]) => ({ name, isOwed: !isAssertionGoal(name), count }));
}
