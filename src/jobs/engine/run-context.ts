/** The input that every run gets from its caller: the testbed, and where to report progress. */

import { availableParallelism } from 'node:os';
import { counted } from '../../base/counted.ts';
import { nodeWordOf } from '../../base/node-word.ts';
import type { RunResult } from '../../harness/interfaces/result.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import type { Recording } from '../../harness/recording/recording.ts';
import type { Debugging, PrintedLine } from './debugging.ts';
import type { Engine } from './engine.ts';
import type { RealWorldName, Testbed } from './testbed.ts';
import { WorkerPool } from './worker-pool.ts';

export interface DebugRequest {
  readonly debugging: Debugging;
  print(line: PrintedLine): void;
}

export interface RunContext<E extends Engine = Engine> {
  readonly testbed: Testbed<E>;
  /** Commit of the sources, for the results. */
  readonly commit: string | null;
  /** Stops all running work early. The results so far are kept. */
  readonly signal: AbortSignal;
  readonly progress: {
    /**
     * Shows a progress text in place of the last one. `share` is the part of the whole job that is done, from 0 to 1.
     * `failures` counts the runs that have failed so far.
     */
    update(text: string, status?: { readonly share?: number; readonly failures?: number }): void;
    /** Prints a line that stays. */
    line(text: string): void;
    /** Prints a line that only `--verbose` shows. */
    detail?(text: string): void;
  };
  /** Present in a replay under a debugger, or with logs. */
  readonly debug?: DebugRequest | undefined;
  /** Gets the result of each run of a job when that run has ended. */
  readonly onResult?: ((result: RunResult) => void) | undefined;
}

/** Never aborts and shows no progress, unless `more` says so. */
export function contextFor<E extends Engine>(
  testbed: Testbed<E>,
  more: Partial<RunContext<E>> = {},
): RunContext<E> {
  const { signal } = new AbortController();
  return { testbed, commit: null, signal, progress: { update() {}, line() {} }, ...more };
}

export interface FinishedRun {
  /** A temporary folder with the directories of the nodes, if a run of a test file did not pass. */
  readonly nodeFiles?: string;
  readonly plan: Plan;
  readonly result: RunResult;
  readonly recording: Recording;
}

export const cores = availableParallelism();

/** Simulates with these known bugs, until it is closed or the context's signal aborts. */
export async function openPool<E extends Engine>(
  { testbed, signal }: RunContext<E>,
  zoo: readonly string[] = [],
  size = cores,
): Promise<WorkerPool<E>> {
  return new WorkerPool<E>({ file: await testbed.engineFile(zoo), size, signal });
}

export function describeNodes(plan: Plan): string {
  return counted(plan.cluster.nodes, nodeWordOf(plan));
}

export function describeWorld(world: RealWorldName): string {
  const places = {
    process: 'real processes',
    namespace: 'network namespaces',
    container: 'containers',
    running: 'a running cluster',
  };
  return places[world];
}
