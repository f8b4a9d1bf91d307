/** Runs plans on real nodes, several at once, and says which of them fail as an earlier run did. */

import type { RunResult } from '../../harness/interfaces/result.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { failsAlike } from '../../harness/shrink/shrink.ts';
import { discardNodeFiles } from '../../harness/store/node-files.ts';
import { cores, type FinishedRun, type RunContext } from '../engine/run-context.ts';
import type { RealWorldName } from '../engine/testbed.ts';
import { runAll } from './run-all.ts';

/** A short run mostly waits. */
const WIDTH = Math.min(8, 2 * cores);
const LISTENERS_PER_RUN = 20;

export class SideBySide {
  /** The runs that have ended. */
  runs = 0;
  /** The length of the last one. */
  lastMs = 0;
  width: number;
  readonly #world: RealWorldName;
  readonly #first: RunResult;
  readonly #context: RunContext;

  constructor(world: RealWorldName, first: RunResult, context: RunContext) {
    this.width = world === 'running' ? 1 : WIDTH;
    // Each world listens for the end of the process.
    process.setMaxListeners(Math.max(process.getMaxListeners(), LISTENERS_PER_RUN * WIDTH));
    this.#world = world;
    this.#first = first;
    this.#context = context;
  }

  isAlike({ result }: FinishedRun): boolean {
    return failsAlike(result, this.#first);
  }

  /** Yields the runs in the order of the plans, but none that was interrupted. */
  async *run(plans: readonly Plan[], workers = this.width): AsyncGenerator<FinishedRun, void> {
    const context = { ...this.#context, progress: { update(): void {}, line(): void {} } };
    const tasks = plans.map((plan) => ({ plan }));
    for await (const run of runAll(tasks, { world: this.#world, workers }, context)) {
      if (run.nodeFiles !== undefined && !this.isAlike(run)) discardNodeFiles(run.nodeFiles);
      if (run.recording.isInterrupted === true) continue;
      this.runs++;
      this.lastMs = run.result.durationMs;
      yield run;
    }
  }

  /**
   * Returns the first run that fails alike. Runs of one test file may share a port or a variable. So if a plan without faults goes
   * wrong beside others but not alone, all later runs take turns.
   */
  async firstFailure(plans: readonly Plan[]): Promise<FinishedRun | undefined> {
    let doubted: FinishedRun | undefined;
    for await (const run of this.run(plans)) {
      if (this.width > 1 && run.plan.faults.length === 0 && isWrong(run)) doubted = run;
      if (doubted !== undefined) break;
      if (this.isAlike(run)) return run;
    }
    if (doubted === undefined) return undefined;
    for await (const alone of this.run([doubted.plan])) {
      if (this.isAlike(alone)) return alone;
      if (isWrong(alone)) continue;
      this.width = 1;
      this.#context.progress.line(
        'the parallel runs slow each other down, so the remaining runs start one at a time',
      );
    }
    return await this.firstFailure(plans.filter((plan) => plan !== doubted.plan));
  }
}

const isWrong = ({ result: { verdict } }: FinishedRun): boolean =>
  verdict === 'violation' || verdict === 'harness-error';
