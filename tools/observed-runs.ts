/** Simulates plans in workers that load the engine themselves, and so can add to each run what they have observed. */

import type { RunResult } from '../src/harness/interfaces/result.ts';
import type { Plan } from '../src/harness/plan/plan.ts';
import { bundleOnce } from '../src/harness/support/bundles.ts';
import type { Engine } from '../src/jobs/engine/engine.ts';
import { cores, type RunContext } from '../src/jobs/engine/run-context.ts';
import { WorkerPool } from '../src/jobs/engine/worker-pool.ts';
import { runAll } from '../src/jobs/runs/run-all.ts';

export interface Observer {
  readonly name: string;
  /** A module that serves `simulate`. It finds `data` in its `workerData`. */
  readonly entryPoint: string;
  readonly data: object;
}

/** A run whose worker has died lacks the observation. */
export type ObservedRun<Seen> = { readonly plan: Plan; readonly result: RunResult } & Partial<Seen>;

/** The runs are in the order of the plans. Rejects when the context's signal aborts. */
export async function observeRuns<Seen>(
  plans: readonly Plan[],
  { name, entryPoint, data }: Observer,
  context: RunContext,
): Promise<ObservedRun<Seen>[]> {
  const { signal, progress } = context;
  const file = await bundleOnce({ name, entryPoint });
  const pool = new WorkerPool<Engine>({ file, size: cores, signal, data });
  const tasks = plans.map((plan) => ({ plan, keep: 'never' as const }));
  const runs: ObservedRun<object>[] = [];
  try {
    for await (const run of runAll(tasks, { world: 'simulation', pool }, context)) {
      runs.push(run);
      progress.update(`${name}  ${runs.length} of ${plans.length} runs`);
    }
  } finally {
    await pool.close();
  }
  signal.throwIfAborted();
  return runs as ObservedRun<Seen>[];
}
