/**
 * A history as columns: one row per operation, in the order of the invocations. Positions are ranks of events
 * in the order in which they were recorded. They are never times, because clocks of several machines do not
 * give a reliable order of events.
 */
import { Processes, type ProcessName } from './processes.ts';
import { ABSENT, Names, Values } from './values.ts';

/** End of an operation that never completed or completed as `info`: later than every event. */
export const NEVER = 0x7fffffff;

export const Outcome = { ok: 0, fail: 1, info: 2 } as const;
export type Outcome = (typeof Outcome)[keyof typeof Outcome];
export const outcomeNames = ['ok', 'fail', 'info'] as const;
export type OutcomeName = (typeof outcomeNames)[number];

/** The part of an operation that a model sees. */
export interface Op {
  readonly f: string;
  readonly input: unknown;
  /** The answer; undefined if the operation did not end as `ok`. */
  readonly output: unknown;
  /** `info`: may take effect at any time after its invocation, or never. Its answer is not known. */
  readonly outcome: OutcomeName;
}

/** Data that derived histories share with the original one. */
export interface Dictionaries {
  readonly names: Names;
  readonly keys: Names;
  readonly values: Values;
  readonly processes: Processes;
}

export function newDictionaries(): Dictionaries {
  return {
    names: new Names(),
    keys: new Names(),
    values: new Values(),
    processes: new Processes(),
  };
}

/** A list that an operation reported although it did not succeed, such as the polls of an aborted transaction. */
export interface PartialAnswer {
  /** Rank of the completion. */
  readonly rank: number;
  readonly value: number;
}

export interface Columns {
  readonly count: number;
  /** Negative if the process has a name: `History.processOf` returns it. */
  readonly process: Int32Array;
  readonly f: Int32Array;
  /** -1 where the operation has no key. */
  readonly key: Int32Array;
  readonly input: Int32Array;
  readonly output: Int32Array;
  readonly outcome: Uint8Array;
  /** Rank of the invocation. */
  readonly start: Int32Array;
  /** Rank of the completion, or NEVER. */
  readonly end: Int32Array;
  /** Nanoseconds, for people only; absent if no times were recorded. */
  readonly startTime?: Float64Array;
  readonly endTime?: Float64Array;
  /** A guess at each operation's place in the order, such as a revision; NaN if there is none. */
  readonly hint?: Float64Array;
  /** By rank: the event's line in its file, counted from 1. */
  readonly lines?: Int32Array;
  /** By the rank of the invocation. */
  readonly partialAnswers?: ReadonlyMap<number, PartialAnswer> | undefined;
  /** The reads that are marked as final, by the rank of their invocation, each with its node if that is known. */
  readonly finals?: ReadonlyMap<number, number | string | undefined>;
  /** One more than the greatest rank. */
  readonly eventCount: number;
}

/** The operations of a history as columns, in the order of their invocations. `historyOf` and `readHistory` make one. */
export class History implements Columns {
  readonly count: number;
  readonly process: Int32Array;
  readonly f: Int32Array;
  readonly key: Int32Array;
  readonly input: Int32Array;
  readonly output: Int32Array;
  readonly outcome: Uint8Array;
  readonly start: Int32Array;
  readonly end: Int32Array;
  readonly startTime?: Float64Array;
  readonly endTime?: Float64Array;
  readonly hint?: Float64Array;
  readonly lines?: Int32Array;
  readonly partialAnswers?: ReadonlyMap<number, PartialAnswer> | undefined;
  readonly finals?: ReadonlyMap<number, number | string | undefined>;
  readonly eventCount: number;
  readonly dictionaries: Dictionaries;

  constructor(columns: Columns, dictionaries: Dictionaries) {
    this.count = columns.count;
    this.process = columns.process;
    this.f = columns.f;
    this.key = columns.key;
    this.input = columns.input;
    this.output = columns.output;
    this.outcome = columns.outcome;
    this.start = columns.start;
    this.end = columns.end;
    if (columns.startTime !== undefined) this.startTime = columns.startTime;
    if (columns.endTime !== undefined) this.endTime = columns.endTime;
    if (columns.hint !== undefined) this.hint = columns.hint;
    if (columns.lines !== undefined) this.lines = columns.lines;
    this.partialAnswers = columns.partialAnswers;
    if (columns.finals !== undefined) this.finals = columns.finals;
    this.eventCount = columns.eventCount;
    this.dictionaries = dictionaries;
  }

  /** Returns the operation as a model sees it. */
  op(index: number): Op {
    const { names, values } = this.dictionaries;
    const input = values.at(this.input[index] as number);
    const isEcho = this.output[index] === this.input[index];
    return {
      f: names.list[this.f[index] as number] as string,
      input,
      output: isEcho ? input : values.at(this.output[index] as number),
      outcome: outcomeNames[this.outcome[index] as Outcome],
    };
  }

  /** Returns the process as the history names it. */
  processOf(index: number): ProcessName {
    return this.dictionaries.processes.nameOf(this.process[index] as number);
  }

  keyOf(index: number): string | undefined {
    return this.dictionaries.keys.list[this.key[index] as number];
  }

  /** Lines of an operation's invocation and of its completion, if it has one; empty if they are not known. */
  linesOf(index: number): number[] {
    const ranks = [this.start[index], this.end[index]] as number[];
    return ranks.flatMap((rank) => this.lines?.[rank] ?? []);
  }

  /** The rows at `indices` (ascending) as a history of its own, with the same ranks, without times. */
  select(indices: Int32Array): History {
    const { hint, lines, finals } = this;
    const outcome = new Uint8Array(indices.length);
    for (let at = 0; at < indices.length; at++) {
      outcome[at] = this.outcome[indices[at] as number] as number;
    }
    const columns: Columns = {
      count: indices.length,
      process: pick(this.process, indices),
      f: pick(this.f, indices),
      key: pick(this.key, indices),
      input: pick(this.input, indices),
      output: pick(this.output, indices),
      outcome,
      start: pick(this.start, indices),
      end: pick(this.end, indices),
      partialAnswers: this.partialAnswers,
      eventCount: this.eventCount,
      ...(lines === undefined ? {} : { lines }),
      ...(finals === undefined ? {} : { finals }),
      ...(hint === undefined
        ? {}
        : { hint: Float64Array.from(indices, (row) => hint[row] as number) }),
    };
    return new History(columns, this.dictionaries);
  }

  /** The same rows with some of the columns replaced. */
  with(columns: Partial<Columns>): History {
    return new History({ ...this, ...columns }, this.dictionaries);
  }
}

function pick(column: Int32Array, indices: Int32Array): Int32Array {
  const picked = new Int32Array(indices.length);
  for (let at = 0; at < indices.length; at++) picked[at] = column[indices[at] as number] as number;
  return picked;
}

/**
 * The same operations, but some of them without an answer: they may have happened, also later than recorded,
 * or not at all.
 */
export function relax(history: History, isRelaxed: (index: number) => boolean): History {
  const outcome = history.outcome.slice();
  const output = history.output.slice();
  const end = history.end.slice();
  for (let index = 0; index < history.count; index++) {
    if (!isRelaxed(index)) continue;
    end[index] = NEVER;
    // A failed operation had no effect, and its reason does not change the state.
    if (outcome[index] === Outcome.fail) continue;
    outcome[index] = Outcome.info;
    output[index] = ABSENT;
  }
  return history.with({ outcome, output, end });
}
