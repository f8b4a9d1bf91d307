/** Checks models in worker threads, so that the main thread stays free for progress and Ctrl-C. */

import {
  check,
  checkMutant,
  type MutantResult,
  type RunResult,
} from '../../../../spec/kernel/check.ts';
import type { Monitor, Progress } from '../../../../spec/kernel/explore.ts';
import type { Model, Run } from '../../../../spec/kernel/model.ts';

const PROGRESS_EVERY_MS = 200;

export type SpecTask = { readonly model: string; readonly maxStates?: number | undefined } & (
  | { readonly type: 'run'; readonly run: Run }
  | { readonly type: 'mutant'; readonly mutant: string }
);

export type SpecAnswer =
  | { readonly type: 'ran'; readonly result: RunResult }
  | { readonly type: 'tried'; readonly result: MutantResult };

export type SpecFunctions = {
  check(task: SpecTask, report: (progress: Progress) => void): SpecAnswer;
};

export const specFunctions = (models: ReadonlyMap<string, Model>): SpecFunctions => ({
  check(task, report) {
    const model = models.get(task.model) as Model;
    const monitor = watchWith(report);
    const limit = task.maxStates === undefined ? {} : { maxStates: task.maxStates };
    if (task.type === 'mutant') {
      return { type: 'tried', result: checkMutant(model, task.mutant, { monitor, ...limit }) };
    }
    return { type: 'ran', result: check(model, task.run, { monitor, ...limit }) };
  },
});

function watchWith(report: (progress: Progress) => void): Monitor {
  let reportedMs = performance.now();
  return {
    nowMs: () => performance.now(),
    // The main thread ends a worker that is not wanted any more.
    isAborted: () => false,
    progress(progress) {
      if (performance.now() - reportedMs < PROGRESS_EVERY_MS) return;
      reportedMs = performance.now();
      report(progress);
    },
  };
}
