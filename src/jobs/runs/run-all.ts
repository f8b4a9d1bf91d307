/** The one loop over runs: plans go in, and finished runs come out in the same order. Every run has a time limit. */

import { counted } from '../../base/counted.ts';
import { messageOf } from '../../base/thrown.ts';
import type { WorldName } from '../../harness/interfaces/world.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { lostRun } from '../../harness/run/one-run.ts';
import { holdNodeFiles } from '../../harness/store/node-files.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { isInspected } from '../../harness/support/inspector.ts';
import type { Say } from '../engine/debugging.ts';
import { mayStop } from '../engine/debugging.ts';
import {
  type Engine,
  type SimulationRun,
  type SimulationTask,
  toSimulationRun,
} from '../engine/engine.ts';
import { type Items, inOrder } from '../engine/in-order.ts';
import { lazyRecording } from '../engine/lazy-recording.ts';
import { cores, type FinishedRun, openPool, type RunContext } from '../engine/run-context.ts';
import type { WorkerPool } from '../engine/worker-pool.ts';
import { runForReal } from './real-run.ts';
import type { RunGroup } from './run-group.ts';

/** The caller may add members of its own. They come back with the run. Without `keep`, the run has its recording. */
export interface RunTask
  extends Partial<Pick<SimulationTask, 'keep' | 'isTwice' | 'isInert' | 'isLazy'>> {
  readonly plan: Plan;
}

type Ended = SimulationRun & Omit<FinishedRun, 'recording'>;

export type EndedRun<Task extends RunTask = RunTask> = Ended & {
  readonly task: Task;
} & ('keep' extends keyof Task ? unknown : FinishedRun);

interface Turn<Task extends RunTask> {
  readonly lines: readonly string[];
  readonly run: EndedRun<Task> | undefined;
}

export interface RunAllOptions {
  readonly world: WorldName;
  /** So many runs are under way at once. Default: one for each core in simulation, and one on real servers. */
  readonly workers?: number;
  /** The workers that simulate. They stay open. Default: new ones, with the planted bugs of the first plan. */
  readonly pool?: WorkerPool<Engine> | undefined;
  /** The runs on real servers that these overlap with. */
  readonly group?: RunGroup | undefined;
  /** Replaces the time limit that each run gets from its plan. */
  readonly limitMs?: number;
}

/** The time limit of a run beyond what its plan asks for. It leaves room for the checkers on a busy machine. */
const SPARE_MS = 900_000;
const TIMER_MAX_MS = 2 ** 31 - 1;
/** For each worker, so many finished runs may wait in memory for a slow one before them. */
const BACKLOG = 16;

/**
 * A task is taken only when a worker is free, so `tasks` may be endless, or end with a budget. To stop, leave the loop. The
 * number of workers changes neither the results nor their order.
 *
 * A run that throws or exceeds its time limit ends as a harness error. After an interrupt no run begins. A run on real servers
 * then ends as `unknown`, and a simulated one has no result.
 */
export async function* runAll<Task extends RunTask>(
  tasks: Items<Task>,
  options: RunAllOptions,
  context: RunContext,
): AsyncGenerator<EndedRun<Task>, void> {
  const { world, pool, workers = world === 'simulation' ? (pool?.size ?? cores) : 1 } = options;
  const { testbed, commit, progress, debug } = context;
  let opened: WorkerPool<Engine> | Promise<WorkerPool<Engine>> | undefined;

  const simulate = async (task: Task, lines: string[], signal: AbortSignal): Promise<Ended> => {
    const { plan, keep = 'always', isTwice = false, isInert = false, isLazy = false } = task;
    opened ??= pool ?? openPool(context, plan.zoo, workers);
    const used = await opened;
    const say: Say = (said) => {
      if (typeof said !== 'string') debug?.print(said);
      else if (debug === undefined) lines.push(said);
      else progress.line(said);
    };
    try {
      const asked = { plan, commit, keep, isTwice, isInert, isLazy, debugging: debug?.debugging };
      const { serialized, ...run } = await used.call('simulate', asked, say, signal);
      if (run.nodeFiles !== undefined) holdNodeFiles(run.nodeFiles);
      return { ...run, ...(serialized && { recording: lazyRecording(serialized) }), plan };
    } catch (error) {
      if (error instanceof HarnessError || (used.isClosed && !signal.aborted)) throw error;
      const why = `the simulation failed: ${messageOf(error)}`;
      return { ...toSimulationRun(lostRun(plan, world, why, commit), keep), plan };
    }
  };

  const runOne = async (
    task: Task,
    lines: string[],
    left: AbortSignal,
  ): Promise<Ended | undefined> => {
    const { plan, keep = 'always' } = task;
    const { limitMs = limitMsOf(plan) } = options;
    const late = new AbortController();
    const hasNoLimit = isInspected() || mayStop(debug?.debugging);
    const timer = hasNoLimit ? undefined : setTimeout(() => late.abort(), limitMs);
    const signal = AbortSignal.any([context.signal, left, late.signal]);
    try {
      let run: Ended;
      if (world === 'simulation') run = await simulate(task, lines, signal);
      else {
        const own = { testbed, commit, progress, signal, debug };
        const real = await runForReal(plan, world, own, options.group);
        const { recording: _, ...rest } = real;
        run = { ...rest, ...toSimulationRun(real, late.signal.aborted ? 'always' : keep) };
      }
      if (late.signal.aborted) return asLate(run, limitMs);
      return world === 'simulation' && signal.aborted ? undefined : run;
    } finally {
      clearTimeout(timer);
    }
  };

  // The output of a simulation waits for its turn too, so that the lines of several runs do not mix.
  const withTask = async (task: Task, left: AbortSignal): Promise<Turn<Task>> => {
    const lines: string[] = [];
    const run = await runOne(task, lines, left);
    return { lines, run: run && ({ ...run, task } as EndedRun<Task>) };
  };

  try {
    const taken = untilAborted(tasks, context.signal);
    for await (const { lines, run } of inOrder(taken, workers, withTask, BACKLOG * workers)) {
      for (const line of lines) progress.line(line);
      if (run !== undefined) yield run;
    }
  } finally {
    if (opened instanceof Promise) await (await opened.catch(() => undefined))?.close();
  }
}

async function* untilAborted<Task>(tasks: Items<Task>, signal: AbortSignal): AsyncGenerator<Task> {
  if (signal.aborted) return;
  for await (const task of tasks) {
    yield task;
    if (signal.aborted) return;
  }
}

function limitMsOf({ knobs, faults, final, phases = [] }: Plan): number {
  const waitsMs = faults.reduce(
    (sum, { start, end }) =>
      sum + (start.servingWithinMs ?? 0) + (end.on === 'failover' ? end.withinMs : 0),
    final.timeoutMs + (final.quietMs ?? 0) + (phases.length + 1) * (knobs.progressMs ?? 0),
  );
  return Math.min(TIMER_MAX_MS, SPARE_MS + 2 * (knobs.timeLimitMs + waitsMs));
}

function asLate(run: Ended, limitMs: number): Ended {
  if (run.result.verdict === 'violation') return run;
  const why = `it did not finish within ${counted(Math.ceil(limitMs / 1000), 'second')}. Look for an endless loop, also in the checkers.`;
  const sentence = `The run proves nothing: ${why}`;
  return { ...run, result: { ...run.result, verdict: 'harness-error', sentence, reasons: [why] } };
}
