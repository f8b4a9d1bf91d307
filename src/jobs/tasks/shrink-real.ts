/** Shrinks a failure of real nodes. There a plan fails only in some of its runs, so the result is repeated before it is handed over. */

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
/** The search calls a node stuck after so long. The repeats wait as long as the test says. */
const QUICK_PROGRESS_MS = 8000;
/** Leaving out operations takes at least so many runs in a row. */
const MANY_TURNS = 40;
/** So many runs of the whole plan without the violation show that it seldom fails. */
export const HOPELESS_RUNS = 6;
/** Each fault of a result with at most so many is left out in turn. */
const EXPLAINED_MAX = 3;

interface Repeated {
  readonly run: FinishedRun;
  readonly share: Share;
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

/** Returns undefined if the violation did not come back. `endMs` is the time at which the context's signal ends all runs. */
export async function shrinkForReal(
  failed: FinishedRun,
  nodes: SideBySide,
  endMs: number,
  { progress, signal }: RunContext,
): Promise<ShrunkRun | undefined> {
  const { progressMs } = failed.plan.knobs;
  const isStuck = failed.result.checks.some(
    ({ verdict, layer }) => verdict === 'violation' && layer === 'progress',
  );
  const savedMs = isStuck ? Math.max(0, (progressMs ?? 0) - QUICK_PROGRESS_MS) : 0;
  const withLimit = (plan: Plan, lessMs: number): Plan =>
    progressMs === undefined
      ? plan
      : { ...plan, knobs: { ...plan.knobs, progressMs: progressMs - lessMs } };
  const chain: FinishedRun[] = [];
  const note = (run: FinishedRun): FailedRun => {
    chain.push(run);
    progress.line(`still fails with ${sizeOf(run.plan, run.result)}`);
    return failedOf(run);
  };
  const leftMs = (): number => endMs - Date.now();
  const repeatsMs = (): number => Math.ceil(REPEATS / nodes.width) * (nodes.lastMs + savedMs);
  const mayGoOn = (): boolean =>
    !signal.aborted && (chain.length === 0 || leftMs() > 2 * nodes.lastMs + 1.5 * repeatsMs());

  const repeat = async (plan: Plan): Promise<{ run: FinishedRun | undefined; share: Share }> => {
    progress.update(`repeating a plan with ${counted(plan.faults.length, 'fault')}`);
    const runs: FinishedRun[] = [];
    for await (const run of nodes.run(Array(REPEATS).fill(withLimit(plan, 0)))) runs.push(run);
    const alike = runs.filter((run) => nodes.isAlike(run));
    return { run: alike.at(-1), share: { failed: alike.length, runs: runs.length } };
  };
  /** A plan that fails in fewer than half of its repeats gives way to one of the `larger` ones that does better. */
  const mostReliable = async (
    found: FinishedRun | undefined,
    larger: readonly Plan[] = [],
  ): Promise<Repeated | undefined> => {
    let best: Repeated | undefined;
    for (const [index, plan] of (found ? [performedOf(found), ...larger] : []).entries()) {
      // A run with the shorter limit proves nothing.
      const known = index === 0 && savedMs === 0 ? found : undefined;
      const { run = known, share } = await repeat(plan);
      if (run !== undefined && rateOf(share) > (best ? rateOf(best.share) : -1))
        best = { run, share };
      if (rateOf(share) >= 0.5 || signal.aborted) break;
    }
    return best;
  };

  const smallest: Smallest = { plan: withLimit(failed.plan, savedMs), run: failedOf(failed) };
  const larger: Plan[] = [];
  // An interrupted run does not show that its plan passes.
  const noFailure = (): Answer => (signal.aborted ? 'out-of-budget' : 'none-fails');
  const sideBySide = async (plans: readonly Plan[]): Promise<Answer> => {
    if (!mayGoOn()) return 'out-of-budget';
    progress.update(`trying shorter runs than ${sizeOf(smallest.plan, smallest.run.result)}`);
    const tries = Math.min(REPEATS, Math.ceil((2 * nodes.width) / plans.length));
    const run = await nodes.firstFailure(Array.from({ length: tries }, () => plans).flat());
    if (run === undefined) return noFailure();
    const others = plans.slice(plans.indexOf(run.plan) + 1);
    larger.unshift(...(chain.length === 0 ? others.slice(0, 2) : [smallest.plan]));
    return { plan: performedOf(run), run: note(run) };
  };
  const isLockstep = failed.plan.behaviour !== undefined;
  let isMinimal = isLockstep || (await shrinkAsync(smallest, narrow(smallest), sideBySide));
  let best = await mostReliable(
    chain.splice(0).at(-1),
    [withThreeTries(smallest.plan) ?? [], larger].flat(),
  );
  const regression = best?.run ?? failed;

  // The slow search also leaves out operations. It suits a plan that always fails, and is the last resort for any other.
  if (best === undefined || (rateOf(best.share) === 1 && leftMs() > MANY_TURNS * repeatsMs())) {
    const from = best?.run ?? failed;
    const start: Smallest = { plan: withLimit(from.plan, savedMs), run: failedOf(from) };
    const lastRun = best === undefined ? nodes.runs + HOPELESS_RUNS : Infinity;
    isMinimal = await shrinkAsync(start, candidates(start), async (plans) => {
      for (const plan of plans) {
        if (!mayGoOn() || (chain.length === 0 && nodes.runs >= lastRun)) return 'out-of-budget';
        progress.update(`trying ${sizeOf(plan)}`);
        const alike: FinishedRun[] = [];
        for await (const run of nodes.run([plan, plan])) if (nodes.isAlike(run)) alike.push(run);
        if (alike.length >= (best ? 2 : 1)) return { plan, run: note(alike.at(-1) as FinishedRun) };
      }
      return noFailure();
    });
    const smaller = await mostReliable(chain.at(-1));
    if (smaller !== undefined && (best === undefined || rateOf(smaller.share) >= 0.5))
      best = smaller;
  }
  if (best === undefined) return undefined;

  const { run, share } = best;
  const without: Record<string, Share> = {};
  const { faults } = run.plan;
  // Of several faults of one kind, each may stand in for another.
  const isExplained =
    share.runs === REPEATS &&
    faults.length <= EXPLAINED_MAX &&
    new Set(faults.map(({ kind }) => kind)).size === faults.length;
  for (const left of isExplained ? faults : []) {
    const rest = await repeat({ ...run.plan, faults: faults.filter((fault) => fault !== left) });
    if (rest.share.runs === REPEATS) without[left.id] = rest.share;
  }
  const likelihood: Likelihood = { plan: share, without };
  return {
    plan: run.plan,
    tries: nodes.runs,
    isMinimal,
    regression,
    run: { ...run, result: { ...run.result, likelihood } },
  };
}
