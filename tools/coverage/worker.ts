/** A worker that simulates plans under V8's block coverage. It loads the engine itself, since V8 counts only in code that it compiles later. */
import { Session } from 'node:inspector';
import { createRequire } from 'node:module';
import { basename } from 'node:path';
import { workerData } from 'node:worker_threads';
import { assert } from '../../src/base/assert.ts';
import type { Engine, SimulationRun, SimulationTask } from '../../src/harness/runner/engine.ts';
import { serveCalls } from '../../src/harness/runner/worker-pool.ts';
import { executedAt } from './lines.ts';

export interface Covered {
  /** 1 for each offset that this run, or the loading of the engine, executed. */
  readonly executed: Uint8Array;
}

const { engineFile, offsets } = workerData as { engineFile: string; offsets: Uint32Array };
const session = new Session();
let loaded: { readonly engine: Engine; readonly executed: Uint8Array } | undefined;

/** Returns what was executed since the last call. */
function take(): Uint8Array {
  let executed: Uint8Array | undefined;
  session.post('Profiler.takePreciseCoverage', (error, taken) => {
    if (error !== null) return;
    const script = taken.result.find(({ url }) => basename(url) === basename(engineFile));
    if (script !== undefined) executed = executedAt(offsets, script.functions);
  });
  assert(executed !== undefined, 'V8 reports the coverage of the engine', { engineFile });
  return executed;
}

function simulate(task: SimulationTask): SimulationRun & Covered {
  if (loaded === undefined) {
    session.connect();
    session.post('Profiler.enable');
    session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
    const { engine } = createRequire(import.meta.url)(engineFile) as { engine: Engine };
    loaded = { engine, executed: take() };
  }
  const { engine, executed: atLoad } = loaded;
  const run = engine.simulate(task);
  const executed = take().map((bit, index) => bit | (atLoad[index] as number));
  return { ...run, executed };
}

serveCalls({ simulate });
