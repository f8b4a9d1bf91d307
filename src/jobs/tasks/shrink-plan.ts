/** Shrinks a plan in simulation, and runs the result once more for its recording. */
import type { Plan } from '../../harness/plan/plan.ts';
import type { ShrinkProgress, ShrunkPlan } from '../../harness/shrink/explain.ts';
import type { Engine } from '../engine/engine.ts';
import { openPool, type RunContext } from '../engine/run-context.ts';
import type { WorkerPool } from '../engine/worker-pool.ts';
import { simulateIn } from '../runs/carry-out.ts';
import { nothingToShrink, type ShrunkRun, sizeOf } from '../stored/shrunk.ts';

/** At most this share of the budget is kept for the needed faults and the moment of certainty. */
const EXPLAINING_SHARE = 0.6;
export const TIMER_MAX_MS = 2 ** 31 - 1;

/** Rejects with a UsageError if the plan does not end in a violation. The budget grows to the time of `runsMin` first runs. */
export async function shrinkInSimulation(
  plan: Plan,
  budgetMs: number,
  context: RunContext,
  runsMin = 0,
): Promise<ShrunkRun> {
  context.progress.update(`shrinking ${sizeOf(plan)}`);
  const pool = await openPool(context, plan.zoo, 1);
  try {
    const { first, likelihood, certainty, ...shrunk } = await shrinkWithin(
      pool,
      plan,
      budgetMs,
      runsMin,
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
  plan: Plan,
  budgetMs: number,
  runsMin: number,
): Promise<ShrunkPlan> {
  const likelihoodMs = Math.ceil(EXPLAINING_SHARE * budgetMs);
  const task = { plan, budgetMs: budgetMs - likelihoodMs, likelihoodMs, runsMin };
  const late = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const known = {} as ShrunkPlan;
  const take: ShrinkProgress = (news) => {
    const { durationMs } = Object.assign(known, news).first;
    const leftMs = Math.max(budgetMs, runsMin * durationMs) - durationMs;
    timer ??= setTimeout(() => late.abort(), Math.min(TIMER_MAX_MS, Math.max(0, leftMs)));
  };
  try {
    return await pool.call('shrink', task, take, late.signal);
  } catch (error) {
    if (late.signal.aborted) return known;
    throw error;
  } finally {
    clearTimeout(timer);
  }
}
