/** A worker that simulates plans under V8's block coverage. It loads the engine itself, since V8 counts only in code that it compiles later. */
import { Session } from 'node:inspector';
import { createRequire } from 'node:module';
import { basename } from 'node:path';
import { getEnvironmentData } from 'node:worker_threads';
import { assert } from '../../src/base/assert.ts';
import type { Engine, SimulationRun, SimulationTask } from '../../src/jobs/engine/engine.ts';
import { serveCalls } from '../../src/jobs/engine/worker-pool.ts';
import { executedAt } from './lines.ts';

export interface Covered {
  /** 1 for each offset that this run, or the loading of the engine, executed. */
  readonly executed: Uint8Array;
}

export interface CoverageData {
  readonly engineFile: string;
  readonly offsets: Uint32Array;
  /** All workers share this memory, and mark in it what any of their runs executed. */
  readonly ofAll: Uint8Array;
}

const { engineFile, offsets, ofAll } = getEnvironmentData('coverage') as CoverageData;
const session = new Session();
let loaded: { readonly engine: Engine; readonly executed: Uint8Array } | undefined;

const loadEngine = (): Engine =>
  (createRequire(import.meta.url)(engineFile) as { engine: Engine }).engine;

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
    loaded = { engine: loadEngine(), executed: take() };
  }
  const { engine, executed: atLoad } = loaded;
  const run = engine.simulate(task);
  const executed = take().map((bit, index) => bit | (atLoad[index] as number));
  for (const [index, bit] of executed.entries()) if (bit === 1) ofAll[index] = 1;
  return { ...run, executed };
}

/** The job shrinks a failure in a worker of its own. */
const shrink: Engine['shrink'] = (task, report) => loadEngine().shrink(task, report);

serveCalls({ simulate, shrink });
