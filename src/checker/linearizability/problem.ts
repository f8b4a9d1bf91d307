/**
 * The input of an exact engine: the operations of one part of a history that can matter, with their classes,
 * and the order of their returns.
 */
import { sortByEnd } from '../history/by-end.ts';
import { type History, NEVER, Outcome } from '../history/columns.ts';
import type { UnknownCause } from './budget.ts';
import type { StateSpace } from './state-space.ts';

export interface Problem {
  readonly space: StateSpace;
  readonly history: History;
  readonly count: number;
  /** Row of the history that each operation stands for; ascending by invocation. */
  readonly row: Int32Array;
  readonly classOf: Int32Array;
  readonly start: Int32Array;
  /** NEVER for an operation that crashed. */
  readonly end: Int32Array;
  readonly isPure: Uint8Array;
  /** Completed operations in the order of their returns. */
  readonly returns: Int32Array;
  readonly hint: Float64Array | undefined;
}

/** What an engine found; operations are rows of the problem's history. */
export type EngineResult = { readonly configurations: number } & (
  | { readonly verdict: 'linearizable'; readonly order: Int32Array }
  | {
      readonly verdict: 'non-linearizable';
      /** No configuration can pass this operation's return. */
      readonly blocked: number;
      /** States of (at most ten) configurations that reach that return. */
      readonly states: readonly unknown[];
    }
  | {
      readonly verdict: 'unknown';
      readonly cause: UnknownCause;
      /** What the model threw. */
      readonly message?: string;
      /** Number of completed operations whose return was passed, of all. */
      readonly progress: { readonly passed: number; readonly total: number };
    }
);

export const MAX_REPORTED_STATES = 10;

/**
 * Leaves out failed operations if the model ignores failures. With `dropsPureCrashed` it also leaves out
 * crashed operations that change nothing, because no client saw their answer.
 */
export function problemOf(
  space: StateSpace,
  history: History,
  dropsPureCrashed: boolean = true,
): Problem {
  const { count: total, outcome } = history;
  const { model } = space;
  const row = new Int32Array(total);
  const classOf = new Int32Array(total);
  const isPure = new Uint8Array(total);
  let count = 0;
  for (let index = 0; index < total; index++) {
    const isFailed = outcome[index] === Outcome.fail;
    if (isFailed && model.observesFailure?.(history.op(index)) !== true) continue;
    const classId = space.classOf(history, index);
    if (space.isPure(classId)) {
      if (dropsPureCrashed && history.end[index] === NEVER) continue;
      isPure[count] = 1;
    }
    row[count] = index;
    classOf[count++] = classId;
  }
  const start = new Int32Array(count);
  const end = new Int32Array(count);
  const hint = history.hint === undefined ? undefined : new Float64Array(count);
  for (let at = 0; at < count; at++) {
    const index = row[at] as number;
    start[at] = history.start[index] as number;
    end[at] = history.end[index] as number;
    if (hint !== undefined) hint[at] = history.hint?.[index] as number;
  }
  const returns = sortByEnd(end, count);
  return { space, history, count, row, classOf, start, end, isPure, returns, hint };
}
