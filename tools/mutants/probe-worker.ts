/** A worker that simulates plans on an engine with probes. It loads the engine itself, because the probes must exist first. */
import { createRequire } from 'node:module';
import { workerData } from 'node:worker_threads';
import type { Engine, SimulationRun, SimulationTask } from '../../src/jobs/engine/engine.ts';
import { serveCalls } from '../../src/jobs/engine/worker-pool.ts';
import { PROBES, Probes } from './probes.ts';

export interface Probed {
  /** 1 for each site that this run, or the loading of the engine, reached. */
  readonly reached: Uint8Array;
}

const { engineFile, siteCount } = workerData as { engineFile: string; siteCount: number };
let loaded: { engine: Engine; probes: Probes; atLoad: Uint8Array } | undefined;

function simulate(task: SimulationTask): SimulationRun & Probed {
  if (loaded === undefined) {
    const probes = new Probes(siteCount);
    Object.assign(globalThis, { [PROBES]: probes });
    const { engine } = createRequire(import.meta.url)(engineFile) as { engine: Engine };
    loaded = { engine, probes, atLoad: probes.reached.slice() };
  }
  const { engine, probes, atLoad } = loaded;
  probes.reached.set(atLoad);
  return { ...engine.simulate(task), reached: probes.reached };
}

serveCalls({ simulate });
