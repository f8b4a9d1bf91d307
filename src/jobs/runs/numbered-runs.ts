/** Does runs by their numbers, one at a time. Workers of a campaign use this, and so does its coordinator for its report. */
import type { Engine } from '../engine/engine.ts';
import { openPool, type RunContext } from '../engine/run-context.ts';
import type { WorkerPool } from '../engine/worker-pool.ts';
import type { Series } from '../plans/series.ts';
import { type EndedRun, type RunTask, runAll } from './run-all.ts';
import { type KeptRun, type PortfolioRun, portfolioRun, worthKeeping } from './tally.ts';

export type NumberedPlans = Pick<Series, 'total' | 'planAt' | 'isTwice' | 'isShown'>;

export class NumberedRunner {
  readonly #plans: NumberedPlans;
  readonly #context: RunContext;
  readonly #pool: WorkerPool<Engine>;

  constructor(plans: NumberedPlans, context: RunContext, pool: WorkerPool<Engine>) {
    this.#plans = plans;
    this.#context = context;
    this.#pool = pool;
  }

  static async open(
    plans: NumberedPlans,
    zoo: readonly string[] | undefined,
    context: RunContext,
  ): Promise<NumberedRunner> {
    return new NumberedRunner(plans, context, await openPool(context, zoo, 1));
  }

  async run(index: number): Promise<PortfolioRun> {
    return portfolioRun(index, await this.#simulate(index, 'never'));
  }

  /** With its recording. */
  async runInFull(index: number): Promise<KeptRun> {
    const { plan, result, recording } = await this.#simulate(index, 'always');
    return { index, plan, result, recording: recording as KeptRun['recording'] };
  }

  close(): Promise<void> {
    return this.#pool.close();
  }

  async #simulate(index: number, keep: 'never' | 'always'): Promise<EndedRun> {
    const { planAt, isTwice } = this.#plans;
    const task: RunTask = { plan: await planAt(index), keep, isTwice: isTwice(index) };
    const options = { world: 'simulation', pool: this.#pool } as const;
    for await (const run of runAll([task], options, this.#context)) return run;
    throw new Error('the workers were stopped');
  }
}

export interface RepeatedRuns {
  /** Those that the report shows in full. */
  readonly kept: readonly KeptRun[];
  /** As given, with the second trace where it differs. */
  readonly runs: readonly PortfolioRun[];
}

/**
 * Repeats the runs that the report shows in full: results travel without recordings, because a plan has only one. If a run
 * gives another trace here than where it ran first, this counts like a plan that ran twice.
 */
export async function repeatForReport(
  runs: readonly PortfolioRun[],
  plans: NumberedPlans,
  runner: NumberedRunner,
): Promise<RepeatedRuns> {
  const kept: KeptRun[] = [];
  const different = new Map<number, string | null>();
  const traces = new Map(runs.map(({ index, result }) => [index, result.traceHash] as const));
  for (const index of worthKeeping(runs, plans.isShown)) {
    const run = await runner.runInFull(index);
    kept.push(run);
    const { traceHash } = run.result;
    if (traceHash !== traces.get(index)) different.set(index, traceHash);
  }
  return {
    kept,
    runs: runs.map((run) => {
      const secondTraceHash = different.get(run.index);
      return secondTraceHash === undefined ? run : { ...run, secondTraceHash };
    }),
  };
}
