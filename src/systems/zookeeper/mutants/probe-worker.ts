/** A worker that simulates plans on an engine with probes. It loads the engine itself, because the probes must exist first. */
import { createRequire } from 'node:module';
import { PROBES, Probes } from '../../../build/mutation/probes.ts';
import type { Plan } from '../../../harness/plan/plan.ts';
import type { RunResult } from '../../../harness/result.ts';
import type { Engine } from '../../../harness/runner/engine.ts';
import { serveCalls } from '../../../harness/runner/worker-pool.ts';

interface ProbeTask {
  /** The same for all tasks of a worker, as is the count. */
  readonly engineFile: string;
  readonly siteCount: number;
  readonly plan: Plan;
}

export interface ProbedRun {
  readonly plan: Plan;
  readonly result: RunResult;
  readonly durationMs: number;
  /** 1 for each site that this run, or the loading of the engine, reached. */
  readonly reached: Uint8Array;
}

export interface ProbeWorker {
  probe(task: ProbeTask): ProbedRun;
}

let loaded: { engine: Engine; probes: Probes; atLoad: Uint8Array } | undefined;

function probe({ engineFile, siteCount, plan }: ProbeTask): ProbedRun {
  if (loaded === undefined) {
    const probes = new Probes(siteCount);
    Object.assign(globalThis, { [PROBES]: probes });
    const { engine } = createRequire(import.meta.url)(engineFile) as { engine: Engine };
    loaded = { engine, probes, atLoad: probes.reached.slice() };
  }
  const { engine, probes, atLoad } = loaded;
  probes.reached.set(atLoad);
  const startedMs = performance.now();
  const { result } = engine.simulate({ plan, keep: 'never' });
  return { plan, result, durationMs: performance.now() - startedMs, reached: probes.reached };
}

serveCalls({ probe } satisfies ProbeWorker);
