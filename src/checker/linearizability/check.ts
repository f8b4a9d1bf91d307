/**
 * Judges the paired operations of a recorded run. It builds the columns that the checkers need, and
 * translates their findings back to the operations.
 */

import {
  type History,
  History as HistoryColumns,
  NEVER,
  newDictionaries,
  Outcome,
} from '../history/columns.ts';
import type { Operation } from '../history.ts';
import { fromInitialState } from '../input/initial-state.ts';
import { type Call, callOf, type Model } from '../models/model.ts';
import { declaredNameOf } from '../models/vocabulary.ts';
import { produced } from '../produced.ts';
import type { Budget, UnknownCause } from './budget.ts';
import { check } from './check-history.ts';
import { type CheckOptions, check as decide, type PartVerdict } from './decide.ts';
import type { ExactEngine } from './engines.ts';
import type { WayOut } from './ways-out.ts';

export type LinearizabilityBudget = Budget;

export interface LinearizabilityOptions extends CheckOptions {
  /** The part of the history that an operation belongs to; its key by default. */
  readonly partition?: (operation: Operation) => string;
  /** Reads the values of an operation, in place of the forms that the model declares. */
  readonly callOf?: (operation: Operation) => Call;
}

export interface Explanation {
  /** First call that no order of the calls before its completion allows. */
  readonly blocked: Call;
  /** Completed calls of the shortest failing beginning. */
  readonly prefix: readonly Call[];
  /** The calls that contradict each other, whichever other calls happened. */
  readonly core: readonly Call[];
  readonly waysOut: readonly (Omit<WayOut, 'order' | 'next'> & {
    readonly order: readonly Call[];
    readonly next: Call;
  })[];
  /** True if every call of the core is needed; false if the budget ended before that was certain. */
  readonly isIrreducible: boolean;
  /** The budget ended while the core was still large. `core` then has only its last calls, which need not contradict each other. */
  readonly isExcerpt: boolean;
  /** True if another engine also refuted the core. */
  readonly isConfirmed: boolean;
  readonly confirmedBy: ExactEngine | undefined;
  readonly steps: number;
}

interface PartitionCommon {
  readonly key: string;
  readonly engine: string;
  readonly operations: number;
  readonly crashed: number;
  readonly steps: number;
  readonly configurations: number;
}

export type PartitionResult = PartitionCommon &
  (
    | { readonly verdict: 'linearizable'; readonly order: readonly Call[] }
    | {
        readonly verdict: 'non-linearizable';
        /** First call that cannot be linearized. */
        readonly blocked: Call;
        /** Why the call is not legal in any state that the other calls can lead to. */
        readonly reasons: readonly string[];
        readonly explanation: Explanation | undefined;
      }
    | {
        readonly verdict: 'unknown';
        readonly cause: UnknownCause | 'skipped' | 'not-applicable';
        readonly message?: string;
        readonly progress: { readonly passed: number; readonly total: number };
      }
  );

export interface LinearizabilityResult {
  readonly verdict: 'linearizable' | 'non-linearizable' | 'unknown';
  readonly partitions: readonly PartitionResult[];
  /** Set if no operation succeeded, or one kind never did. Then the history must not count as a passed test. */
  readonly notExercised?: string;
  readonly operations: number;
  readonly steps: number;
}

/** As `check`, for the paired operations of a run. */
export function checkLinearizable<State>(
  operations: readonly Operation[],
  model: Model<State>,
  { callOf: ownCallOf, partition, ...options }: LinearizabilityOptions = {},
): LinearizabilityResult {
  return produced(() => {
    const toCall = ownCallOf ?? callOf;
    const keyOf = partition ?? ((operation: Operation) => operation.key ?? '');
    const calls = fromInitialState(declaredNameOf(model as Model), operations, model)
      .map(toCall)
      .sort((a, b) => a.start - b.start);
    const keys = calls.map(({ operation }) => keyOf(operation));
    const history = columnsOf(calls, keys);
    const judge = ownCallOf === undefined ? check : decide;
    const { parts, model: _, ...verdict } = judge(history, model, options);
    const partitions = parts.map((part) => withCalls(part, calls));
    return { ...verdict, partitions };
  });
}

/** Calls in the order of their starts. */
function columnsOf(calls: readonly Call[], keys: readonly string[]): History {
  const dictionaries = newDictionaries();
  const { names, values } = dictionaries;
  const column = (of: (call: Call, row: number) => number): Int32Array =>
    Int32Array.from(calls, of);
  const lastRank = calls.reduce((last, { start, end }) => {
    return Math.max(last, start, end === Infinity ? 0 : end);
  }, 0);
  return new HistoryColumns(
    {
      count: calls.length,
      process: column(({ operation }) => dictionaries.processes.numberOf(operation.process)),
      f: column(({ f }) => names.idOf(f)),
      key: column((_, row) => dictionaries.keys.idOf(keys[row] as string)),
      input: column(({ input }) => values.idOf(input)),
      output: column(({ output }) => values.idOf(output)),
      outcome: Uint8Array.from(calls, ({ outcome }) => Outcome[outcome]),
      start: column(({ start }) => start),
      end: column(({ end }) => (end === Infinity ? NEVER : end)),
      ...(calls.some(({ hint }) => hint !== undefined)
        ? { hint: Float64Array.from(calls, ({ hint }) => Number(hint ?? Number.NaN)) }
        : {}),
      eventCount: lastRank + 1,
    },
    dictionaries,
  );
}

function withCalls(part: PartVerdict, calls: readonly Call[]): PartitionResult {
  const at = (row: number): Call => calls[row] as Call;
  switch (part.verdict) {
    case 'linearizable':
      return { ...part, order: Array.from(part.order, at) };
    case 'non-linearizable': {
      const { violation, ...rest } = part;
      const { blocked, reasons, explanation } = violation;
      return { ...rest, blocked: at(blocked), reasons, explanation: explained(explanation, at) };
    }
    default:
      return part;
  }
}

type Violation = Extract<PartVerdict, { readonly verdict: 'non-linearizable' }>['violation'];

function explained(
  explanation: Violation['explanation'],
  at: (row: number) => Call,
): Explanation | undefined {
  if (explanation === undefined) return undefined;
  return {
    ...explanation,
    blocked: at(explanation.blocked),
    prefix: explanation.prefix.map(at),
    core: explanation.core.map(at),
    waysOut: explanation.waysOut.map(({ order, next, reason }) => {
      return { order: order.map(at), next: at(next), reason };
    }),
    isConfirmed: explanation.confirmedBy !== undefined,
  };
}
