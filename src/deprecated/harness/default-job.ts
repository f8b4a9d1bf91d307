/** A job with a budget of time, for any testbed: the self-check, simulated runs, and the first workload on real servers. */

import { openPool, type RunContext } from '../../jobs/engine/run-context.ts';
import { planRun, type RunRequest } from '../../jobs/plans/plan-run.ts';
import { carryOut } from '../../jobs/runs/carry-out.ts';
import type { ManyRuns } from '../../jobs/runs/many-runs.ts';
import { runMany } from '../../jobs/runs/run-series.ts';
import { type SelfCheck, type SelfCheckRuns, selfCheck } from '../../jobs/runs/self-check.ts';

const DEFAULT_BUDGET_MS = 75_000;
/** This part of the budget is kept for the run on real servers. */
const REAL_SHARE_MS = 30_000;

/** @deprecated A slow machine tests less. Use `selfCheck`, and `runMany` with `maxRuns`, or the command `umpire run`. */
export async function runDefaultJob(
  request: RunRequest,
  checks: SelfCheckRuns,
  context: RunContext,
): Promise<ManyRuns> {
  const { progress, signal, testbed } = context;
  const unlessInterrupted = (error: unknown): undefined => {
    if (!signal.aborted) throw error;
  };
  const deadlineMs = Date.now() + (request.budgetMs ?? DEFAULT_BUDGET_MS) - REAL_SHARE_MS;
  const pool = await openPool(context);
  let checked: SelfCheck | undefined;
  try {
    checked = await selfCheck(checks, pool, context).catch(unlessInterrupted);
  } finally {
    await pool.close();
  }
  const budgetMs = Math.max(0, deadlineMs - Date.now());
  const many = await runMany({ ...request, budgetMs }, 'simulation', context);
  const simulated = { ...many, selfCheck: checked?.items ?? [] };
  if (signal.aborted) return simulated;
  const why = await testbed.whyNoContainers((text) => progress.line(text));
  if (why !== undefined) progress.line(`real servers run as processes: ${why}`);
  const world = why === undefined ? 'container' : 'process';
  const run = await planRun(request, request.workloads[0] as string, world, context)
    .then((plan) => carryOut(plan, world, context))
    .catch(unlessInterrupted);
  const runs = run === undefined ? [] : [run];
  return {
    ...simulated,
    results: [...many.results, ...runs.map(({ result }) => result)],
    kept: [...many.kept, ...runs],
    isInterrupted: signal.aborted,
  };
}
