/** Simulates plans on the unchanged code, and finds the sites that each of them reaches. */
import { randomUUID } from 'node:crypto';
import { probePatches } from '../../../build/mutation/probes.ts';
import type { Site } from '../../../build/mutation/sites.ts';
import type { Plan } from '../../../harness/index.ts';
import { bundleOnce } from '../../../harness/runner/bundles.ts';
import { cores, type RunContext } from '../../../harness/runner/context.ts';
import { WorkerPool } from '../../../harness/runner/worker-pool.ts';
import type { ProbedRun, ProbeWorker } from './probe-worker.ts';

/** `engine` is the entry point of the engine. The runs are in the order of the plans. Rejects when the context's signal aborts. */
export async function measureReach(
  sites: readonly Site[],
  plans: readonly Plan[],
  engine: string,
  { signal, progress }: RunContext,
): Promise<ProbedRun[]> {
  const patches = () => probePatches(sites);
  const engineFile = await bundleOnce({ name: randomUUID(), entryPoint: engine, patches });
  const entryPoint = 'src/systems/zookeeper/mutants/probe-worker.ts';
  const file = await bundleOnce({ name: 'probes', entryPoint });
  const pool = new WorkerPool<ProbeWorker>({ file, size: cores, signal });
  let done = 0;
  try {
    const runs = plans.map(async (plan) => {
      const run = await pool.call('probe', { engineFile, siteCount: sites.length, plan });
      progress.update(`the unchanged code  ${++done} of ${plans.length} runs`);
      return run;
    });
    return await Promise.all(runs);
  } finally {
    await pool.close();
  }
}
