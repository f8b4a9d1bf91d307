/** Simulates plans on the unchanged code, and finds the sites that each of them reaches. */
import { randomUUID } from 'node:crypto';
import type { Plan } from '../../src/harness/plan/plan.ts';
import { bundleOnce } from '../../src/harness/support/bundles.ts';
import type { RunContext } from '../../src/jobs/engine/run-context.ts';
import { type ObservedRun, observeRuns } from '../observed-runs.ts';
import type { Probed } from './probe-worker.ts';
import { probePatches } from './probes.ts';
import type { Site } from './sites.ts';

export type ProbedRun = ObservedRun<Probed>;

/** `engine` is the entry point of the engine. The runs are in the order of the plans. Rejects when the context's signal aborts. */
export async function measureReach(
  sites: readonly Site[],
  plans: readonly Plan[],
  engine: string,
  context: RunContext,
): Promise<ProbedRun[]> {
  const patches = () => probePatches(sites);
  const engineFile = await bundleOnce({ name: randomUUID(), entryPoint: engine, patches });
  const entryPoint = 'tools/mutants/probe-worker.ts';
  const data = { engineFile, siteCount: sites.length };
  return await observeRuns<Probed>(plans, { name: 'probes', entryPoint, data }, context);
}
