/** Shrinks a plan in simulation, and runs the result once more for its recording. */
import { counted } from '../../base/counted.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import type { ShrinkProgress, ShrinkTask, ShrunkPlan } from '../../harness/shrink/explain.ts';
import type { Engine } from '../engine/engine.ts';
import { openPool, type RunContext } from '../engine/run-context.ts';
import type { WorkerPool } from '../engine/worker-pool.ts';
import { simulateIn } from '../runs/carry-out.ts';
import { nothingToShrink, type ShrunkRun, sizeOf } from '../stored/shrunk.ts';

/** At most this share of the budget is kept for the needed faults and the moment of certainty. */
const EXPLAINING_SHARE = 0.6;
export const TIMER_MAX_MS = 2 ** 31 - 1;

export type ShrinkOptions = Pick<ShrinkTask, 'failed' | 'isBrief' | 'runsMin'>;

/**
 * Rejects with a UsageError if the plan does not end in a violation. The budget grows to the time of `runsMin` first runs. After an
 * interrupt it still records the smallest plan so far, and rejects only if it has found none.
 */
export async function shrinkInSimulation(
  plan: Plan,
  budgetMs: number,
  given: RunContext,
  options: ShrinkOptions = {},
): Promise<ShrunkRun> {
  // Only the first run shows how much of the plan is performed.
  const { failed } = options;
  given.progress.update(failed ? `shrinking ${sizeOf(plan, failed.result)}` : 'shrinking');
  const context = { ...given, signal: new AbortController().signal };
  const pool = await openPool(context, plan.zoo, 1);
  try {
    const { first, likelihood, certainty, ...shrunk } = await shrinkWithin(
      pool,
      { ...options, plan, budgetMs },
      given,
    );
    if (first.verdict !== 'violation') throw nothingToShrink(first, 'in simulation');
    const run = await simulateIn(pool, shrunk.plan, context);
    const explained = { ...(likelihood && { likelihood }), ...(certainty && { certainty }) };
    return { ...shrunk, first, run: { ...run, result: { ...run.result, ...explained } } };
  } finally {
    await pool.close();
  }
}

/** A worker that overruns the budget is ended, because a candidate may loop for ever. Only the first run is always finished. */
async function shrinkWithin(
  pool: WorkerPool<Engine>,
  asked: ShrinkTask,
  { signal, progress }: RunContext,
): Promise<ShrunkPlan> {
  const { budgetMs, runsMin = 0, failed } = asked;
  const likelihoodMs = Math.ceil(EXPLAINING_SHARE * budgetMs);
  const task = { ...asked, budgetMs: budgetMs - likelihoodMs, likelihoodMs };
  const late = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const known = {} as ShrunkPlan;
  let isSmaller = false;
  const take: ShrinkProgress = (news) => {
    const { first, plan, tries, isMinimal } = Object.assign(known, news);
    isSmaller ||= tries > 0 && news.plan !== undefined;
    const spentMs = failed === undefined ? first.durationMs : 0;
    const leftMs = Math.max(budgetMs, runsMin * first.durationMs) - spentMs;
    timer ??= setTimeout(() => late.abort(), Math.min(TIMER_MAX_MS, Math.max(0, leftMs)));
    // A candidate may still plan more than the first run has performed.
    const size = sizeOf(plan, first);
    const step = isMinimal ? 'checking which faults are needed' : 'shrinking';
    progress.update(`${step}: ${size} after ${counted(tries, 'run')}`);
  };
  try {
    return await pool.call('shrink', task, take, AbortSignal.any([late.signal, signal]));
  } catch (error) {
    if (signal.aborted ? isSmaller : late.signal.aborted) return known;
    throw error;
  } finally {
    clearTimeout(timer);
  }
}
