/**
 * Shrinks a failure of real nodes. There a plan fails only in some of its runs, so the oracles are statistical: they run each
 * candidate several times, and the smallest plan is repeated before it is returned.
 */

import { counted } from '../../base/counted.ts';
import type { Likelihood, Share } from '../../harness/interfaces/result.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import {
  type FailedRun,
  narrow,
  type Smallest,
  withThreeTries,
} from '../../harness/shrink/narrow.ts';
import { type Answer, candidates, shrinkAsync } from '../../harness/shrink/shrink.ts';
import type { FinishedRun, RunContext } from '../engine/run-context.ts';
import type { SideBySide } from '../runs/side-by-side.ts';
import { type ShrunkRun, sizeOf } from '../stored/shrunk.ts';

const REPEATS = 4;
/** The progress limit of a candidate, which saves time if a node is stuck. The repeats use the limit of the test. */
const QUICK_PROGRESS_MS = 8000;
/** Removing operations takes at least this many consecutive runs. */
const MANY_TURNS = 40;
/** After this many runs without the violation, a plan fails too seldom to be shrunk. */
export const HOPELESS_RUNS = 6;
/** The largest number of faults that are removed one by one, to show which are needed. */
const EXPLAINED_MAX = 3;

/** How often a plan failed in several runs, and the last run that did. */
interface Sample {
  readonly run: FinishedRun | undefined;
  readonly share: Share;
}

interface Repeated extends Sample {
  readonly run: FinishedRun;
}

interface Outcome {
  /** Undefined if no candidate has failed. */
  readonly best: Repeated | undefined;
  readonly isMinimal: boolean;
}

/** Returns undefined if the violation did not come back. `endMs` is the time at which the context's signal ends all runs. */
export async function shrinkForReal(
  failed: FinishedRun,
  nodes: SideBySide,
  endMs: number,
  context: RunContext,
): Promise<ShrunkRun | undefined> {
  const shrinker = new RealShrinker(failed, nodes, endMs, context);
  const narrowed = await shrinker.removeFaults();
  const { best, isMinimal } = await shrinker.removeOperations(narrowed);
  if (best === undefined) return undefined;
  const likelihood = await shrinker.explain(best);
  const { run } = best;
  return {
    plan: run.plan,
    tries: nodes.runs,
    isMinimal,
    regression: narrowed.best?.run ?? failed,
    run: { ...run, result: { ...run.result, likelihood } },
  };
}

class RealShrinker {
  readonly #failed: FinishedRun;
  readonly #nodes: SideBySide;
  readonly #endMs: number;
  readonly #context: RunContext;
  /** The time by which the progress limit of a candidate is shorter than that of the test. */
  readonly #savedMs: number;

  constructor(failed: FinishedRun, nodes: SideBySide, endMs: number, context: RunContext) {
    this.#failed = failed;
    this.#nodes = nodes;
    this.#endMs = endMs;
    this.#context = context;
    const { progressMs = QUICK_PROGRESS_MS } = failed.plan.knobs;
    const isStuck = failed.result.checks.some(
      ({ verdict, layer }) => verdict === 'violation' && layer === 'progress',
    );
    this.#savedMs = isStuck ? Math.max(0, progressMs - QUICK_PROGRESS_MS) : 0;
  }

  /** The plans of a batch run side by side, and one failed run is enough to accept a plan. */
  async removeFaults(): Promise<Outcome> {
    if (this.#failed.plan.behaviour !== undefined) return { best: undefined, isMinimal: true };
    const smallest = this.#startAt(this.#failed);
    const larger: Plan[] = [];
    let found: FinishedRun | undefined;
    const isMinimal = await shrinkAsync(smallest, narrow(smallest), async (batch) => {
      if (!this.#hasTime(found)) return 'out-of-budget';
      const size = sizeOf(smallest.plan, smallest.run.result);
      this.#context.progress.update(`trying shorter runs than ${size}`);
      const tries = Math.min(REPEATS, Math.ceil((2 * this.#nodes.width) / batch.length));
      const run = await this.#nodes.firstFailure(Array(tries).fill(batch).flat());
      if (run === undefined) return this.#noFailure();
      const later = batch.slice(batch.indexOf(run.plan) + 1);
      larger.unshift(...(found === undefined ? later.slice(0, 2) : [smallest.plan]));
      found = run;
      return this.#accept(performedOf(run), run);
    });
    const repeatedFault = withThreeTries(smallest.plan);
    if (repeatedFault !== undefined) larger.unshift(repeatedFault);
    return { best: found && (await this.#mostReliable(found, larger)), isMinimal };
  }

  /**
   * Tries the candidates of a simulation, each twice, which is slow. It suits a plan that always fails, and then both runs must
   * fail. It is also the last resort if `removeFaults` has found nothing, and then one failed run is enough.
   */
  async removeOperations(narrowed: Outcome): Promise<Outcome> {
    const { best } = narrowed;
    const isAffordable = this.#endMs - Date.now() > MANY_TURNS * this.#repeatsMs();
    if (best?.run.plan.cases?.first !== undefined) return narrowed;
    if (best !== undefined && (rateOf(best.share) < 1 || !isAffordable)) return narrowed;
    const smallest = this.#startAt(best?.run ?? this.#failed);
    const failuresMin = best === undefined ? 1 : 2;
    const hopelessRuns = best === undefined ? this.#nodes.runs + HOPELESS_RUNS : Infinity;
    let found: FinishedRun | undefined;
    const isMinimal = await shrinkAsync(smallest, candidates(smallest), async (batch) => {
      for (const plan of batch) {
        const isHopeless = found === undefined && this.#nodes.runs >= hopelessRuns;
        if (isHopeless || !this.#hasTime(found)) return 'out-of-budget';
        this.#context.progress.update(`trying ${sizeOf(plan)}`);
        const { run, share } = await this.#sample(plan, 2);
        if (run === undefined || share.failed < failuresMin) continue;
        found = run;
        return this.#accept(plan, run);
      }
      return this.#noFailure();
    });
    const smaller = found && (await this.#mostReliable(found, []));
    const isBetter = smaller !== undefined && (best === undefined || isReliable(smaller.share));
    return { best: isBetter ? smaller : best, isMinimal };
  }

  /** Repeats the plan without each of its faults. That shows nothing if two faults have one kind: each may replace the other. */
  async explain({ run: { plan }, share }: Repeated): Promise<Likelihood> {
    const { faults } = plan;
    const without: Record<string, Share> = {};
    const hasDistinctKinds = new Set(faults.map(({ kind }) => kind)).size === faults.length;
    if (share.runs < REPEATS || faults.length > EXPLAINED_MAX || !hasDistinctKinds)
      return { plan: share, without };
    for (const removed of faults) {
      const rest = await this.#repeat({ ...plan, faults: faults.filter((one) => one !== removed) });
      if (rest.share.runs === REPEATS) without[removed.id] = rest.share;
    }
    return { plan: share, without };
  }

  /** A plan that fails in fewer than half of its repeats gives way to a `larger` plan that fails more often. */
  async #mostReliable(found: FinishedRun, larger: readonly Plan[]): Promise<Repeated | undefined> {
    let best: Repeated | undefined;
    for (const [index, plan] of [performedOf(found), ...larger].entries()) {
      // A run with the shorter progress limit proves nothing.
      const known = index === 0 && this.#savedMs === 0 ? found : undefined;
      const { run = known, share } = await this.#repeat(plan);
      const isBetter = best === undefined || rateOf(share) > rateOf(best.share);
      if (run !== undefined && isBetter) best = { run, share };
      if (isReliable(share) || this.#context.signal.aborted) break;
    }
    return best;
  }

  #repeat(plan: Plan): Promise<Sample> {
    this.#context.progress.update(`repeating a plan with ${counted(plan.faults.length, 'fault')}`);
    return this.#sample(this.#withProgressLimit(plan, 0), REPEATS);
  }

  async #sample(plan: Plan, times: number): Promise<Sample> {
    const runs: FinishedRun[] = [];
    for await (const run of this.#nodes.run(Array(times).fill(plan))) runs.push(run);
    const alike = runs.filter((run) => this.#nodes.isAlike(run));
    return { run: alike.at(-1), share: { failed: alike.length, runs: runs.length } };
  }

  #startAt(run: FinishedRun): Smallest {
    return { plan: this.#withProgressLimit(run.plan, this.#savedMs), run: failedOf(run) };
  }

  #accept(plan: Plan, run: FinishedRun): Answer {
    this.#context.progress.line(`still fails with ${sizeOf(run.plan, run.result)}`);
    return { plan, run: failedOf(run) };
  }

  /** An interrupted run does not show that its plan passes. */
  #noFailure(): Answer {
    return this.#context.signal.aborted ? 'out-of-budget' : 'none-fails';
  }

  /** Once a smaller plan has been found, enough of the budget must remain to repeat it. */
  #hasTime(found: FinishedRun | undefined): boolean {
    if (this.#context.signal.aborted) return false;
    const neededMs = 2 * this.#nodes.lastMs + 1.5 * this.#repeatsMs();
    return found === undefined || this.#endMs - Date.now() > neededMs;
  }

  #repeatsMs(): number {
    return Math.ceil(REPEATS / this.#nodes.width) * (this.#nodes.lastMs + this.#savedMs);
  }

  #withProgressLimit(plan: Plan, savedMs: number): Plan {
    const { progressMs } = this.#failed.plan.knobs;
    if (progressMs === undefined) return plan;
    return { ...plan, knobs: { ...plan.knobs, progressMs: progressMs - savedMs } };
  }
}

export const failedOf = ({ result, recording }: FinishedRun): FailedRun => ({
  result,
  history: recording.history,
});

/** A run that ends early does not reach all faults of its plan. */
const performedOf = ({ plan, result }: FinishedRun): Plan => ({
  ...plan,
  faults: plan.faults.filter(({ id }) => result.faults.some((fault) => fault.id === id)),
});

const rateOf = ({ failed, runs }: Share): number => failed / Math.max(1, runs);

const isReliable = (share: Share): boolean => rateOf(share) >= 0.5;
