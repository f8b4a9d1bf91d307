/** Adds up the steps of a job, so that one bar shows the progress of all of them. */

import type { Engine } from './engine.ts';
import type { RunContext } from './run-context.ts';

export type Progress = RunContext['progress'];
export type JobStatus = NonNullable<Parameters<Progress['update']>[1]>;

/** Passes lines on, and gives updates to `update`. */
export function withUpdate(progress: Progress, update: Progress['update']): Progress {
  return { update, line: (text) => progress.line(text), detail: (text) => progress.detail?.(text) };
}

export class Meter<E extends Engine> {
  /** The work of a step takes this context. A share that the work reports counts as a share of its step. */
  readonly context: RunContext<E>;
  #before = 0;
  #weight = 0;
  /** The share of the current step that is done. Of several runs at once, the foremost counts. */
  #inStep = 0;

  /** `total` is the sum of the weights of all steps. The job takes at least `leastMs`. */
  constructor(context: RunContext<E>, total: number, leastMs = 0) {
    const { testbed, commit, signal, onResult, progress: outer } = context;
    const startedMs = performance.now();
    const progress = withUpdate(outer, (text, status) => {
      this.#inStep = Math.max(this.#inStep, status?.share ?? 0);
      const ofWork = total === 0 ? 1 : (this.#before + this.#inStep * this.#weight) / total;
      const ofTime = leastMs === 0 ? 1 : (performance.now() - startedMs) / leastMs;
      outer.update(text, { ...status, share: Math.min(ofWork, ofTime, 1) });
    });
    this.context = { testbed, commit, signal, onResult, progress };
  }

  /** Ends the current step, and begins the next one. */
  step(weight = 1): void {
    this.#before += this.#weight;
    this.#weight = weight;
    this.#inStep = 0;
  }

  /** Begins a step whose weight is its expected time. Its work takes the returned context, and never seems to be ahead of that time. */
  timedStep(expectedMs: number): RunContext<E> {
    this.step(expectedMs);
    const startedMs = performance.now();
    const { progress } = this.context;
    const update: Progress['update'] = (text, status) => {
      const share = Math.min(status?.share ?? 0, (performance.now() - startedMs) / expectedMs);
      progress.update(text, { ...status, share });
    };
    return { ...this.context, progress: withUpdate(progress, update) };
  }
}

/** The weight of a run in a job that has several worlds. A run on real servers takes as long as many simulated ones. */
export const weightIn = (world: string): number => (world === 'simulation' ? 1 : 40);
