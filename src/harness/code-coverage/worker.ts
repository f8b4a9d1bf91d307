/** A worker that simulates plans under V8's block coverage. It loads the engine itself, since V8 counts only in code that it compiles later. */
import { Session } from 'node:inspector';
import { createRequire } from 'node:module';
import { basename } from 'node:path';
import { assert } from '../../base/assert.ts';
import type { Plan } from '../plan/plan.ts';
import type { RunResult } from '../result.ts';
import type { Engine } from '../runner/engine.ts';
import { serveCalls } from '../runner/worker-pool.ts';
import { executedAt } from './lines.ts';

interface CoverTask {
  /** The same for all tasks of a worker, as are the offsets. */
  readonly engineFile: string;
  readonly offsets: Uint32Array;
  readonly plan: Plan;
}

export interface CoveredRun {
  readonly result: RunResult;
  /** 1 for each offset that this run, or the loading of the engine, executed. */
  readonly executed: Uint8Array;
}

export interface CoverageWorker {
  cover(task: CoverTask): CoveredRun;
}

const session = new Session();
let loaded: { readonly engine: Engine; readonly executed: Uint8Array } | undefined;

/** Returns what was executed since the last call. */
function take({ engineFile, offsets }: CoverTask): Uint8Array {
  let executed: Uint8Array | undefined;
  session.post('Profiler.takePreciseCoverage', (error, taken) => {
    if (error !== null) return;
    const script = taken.result.find(({ url }) => basename(url) === basename(engineFile));
    if (script !== undefined) executed = executedAt(offsets, script.functions);
  });
  assert(executed !== undefined, 'V8 reports the coverage of the engine', { engineFile });
  return executed;
}

function cover(task: CoverTask): CoveredRun {
  if (loaded === undefined) {
    session.connect();
    session.post('Profiler.enable');
    session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
    const { engine } = createRequire(import.meta.url)(task.engineFile) as { engine: Engine };
    loaded = { engine, executed: take(task) };
  }
  const { engine, executed: atLoad } = loaded;
  const { result } = engine.simulate({ plan: task.plan, keep: 'never' });
  const executed = take(task).map((bit, index) => bit | (atLoad[index] as number));
  return { result, executed };
}

serveCalls({ cover } satisfies CoverageWorker);
