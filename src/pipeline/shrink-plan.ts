/** Shrinks a plan in simulation, and runs the result once more for its recording. */
import { simulateIn } from '../harness/runner/carry-out.ts';
import { openPool, type RunContext } from '../harness/runner/context.ts';
import type { ShrinkTask } from '../harness/runner/engine.ts';
import { nothingToShrink, type ShrunkRun, sizeOf } from './stored/shrunk.ts';

/** Rejects with a UsageError if the plan does not end in a violation. */
export async function shrinkInSimulation(
  task: ShrinkTask,
  context: RunContext,
): Promise<ShrunkRun> {
  context.progress.update(`shrinking ${sizeOf(task.plan)}`);
  const pool = await openPool(context, task.plan.zoo, 1);
  try {
    const { first, likelihood, ...shrunk } = await pool.call('shrink', task);
    if (first.verdict !== 'violation') throw nothingToShrink(first, 'in simulation');
    const run = await simulateIn(pool, shrunk.plan, context);
    return {
      ...shrunk,
      run: { ...run, result: { ...run.result, ...(likelihood && { likelihood }) } },
    };
  } finally {
    await pool.close();
  }
}
