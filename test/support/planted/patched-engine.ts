/** Simulates plans on patched sources. */

import { runInNewContext } from 'node:vm';
import type { SourcePatch } from '../../../src/build/bundle.ts';
import { observersExcept } from '../../../src/harness/interfaces/observer.ts';
import type { Runnable } from '../../../src/harness/interfaces/runnable.ts';
import type { Plan } from '../../../src/harness/plan/plan.ts';
import type * as OneRun from '../../../src/harness/run/one-run.ts';
import type { FailedRun } from '../../../src/harness/shrink/shrink.ts';
import type { Engine } from '../../../src/jobs/engine/engine.ts';
import { ENGINE } from '../../../src/main-job/testbeds/built-in.ts';
import { importWith } from './patched-modules.ts';

/** The limit only ends an endless loop. A long run computes for seconds, and in CI's lane of low priority it may get a twentieth of a core. */
const RUN_LIMIT_MS = 600_000;

/** `isJudged` is false for a run that only needs its trace and its history. */
export type Simulate = (plan: Plan, isJudged: boolean) => FailedRun;

function engineWith(patches: readonly SourcePatch[]): Engine & typeof OneRun {
  type Exports = { readonly engine: Engine } & typeof OneRun;
  const exports = importWith<Exports>(patches, ENGINE, 'src/harness/run/one-run.ts');
  return { ...exports.engine, ...exports };
}

/** The workloads of the present code. */
export const { workloads } = engineWith([]);

/** The checkers take half of the time of a run. Those of the harness stay, and report a server that crashes. */
function withoutCheckers(workload: Runnable): Runnable {
  const observers = observersExcept(workload.system, 'files', 'checks');
  const system = { ...workload.system, observers };
  return workload.kind === undefined
    ? { ...workload, system, checkers: [] }
    : { ...workload, system };
}

/** The returned function throws if a run takes longer than `limitMs`. */
export function simulatorWith(patches: readonly SourcePatch[], limitMs = RUN_LIMIT_MS): Simulate {
  const engine = engineWith(patches);
  return (plan, isJudged) => {
    const named = engine.workloads.get(plan.workload);
    if (named === undefined) throw new Error(`No workload is called ${plan.workload}.`);
    const workload = isJudged ? named : withoutCheckers(named);
    const run = () => engine.runSimulated(plan, workload, { now: Date.now, commit: null });
    try {
      const { result, recording }: OneRun.RunOutcome = runInNewContext(
        'run()',
        { run },
        { timeout: limitMs },
      );
      return { result, history: recording.history };
    } catch (cause) {
      if ((cause as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw cause;
      throw new Error(
        `The run ${plan.seed} did not end within ${limitMs / 1000} s. Look for an endless loop in the patched code.`,
        { cause },
      );
    }
  };
}
