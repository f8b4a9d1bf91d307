/**
 * Builds a history from events, one at a time. A verdict on an inconsistent history would be worthless. So
 * the first inconsistency is an error that names the line, the field and the reason.
 */

import type { OperationType } from '../history.ts';
import { checkOptions } from '../options.ts';
import {
  type Dictionaries,
  History,
  NEVER,
  newDictionaries,
  Outcome,
  type PartialAnswer,
} from './columns.ts';
import { IntList } from './int-list.ts';
import { KeyTypes } from './key-types.ts';
import { ABSENT, canonicalText } from './values.ts';

/** The fields of an event that the builder needs. Recorders may add more. */
export interface HistoryEvent {
  readonly process: number | string;
  readonly type: OperationType;
  readonly f: string;
  readonly key?: string | number | null | undefined;
  readonly value?: unknown;
  /** Nanoseconds. */
  readonly time?: number | undefined;
  /** Marks a read at the end of a test, when the system has had time to catch up. */
  readonly isFinal?: boolean | undefined;
  /** The replica that a final read asks: a name or a number. Other operations may have anything here. */
  readonly node?: unknown;
}

/** A history is malformed. The error names the line, the field and the reason. */
export class HistoryFormatError extends Error {
  override readonly name = 'HistoryFormatError';
  /** Counted from 1. */
  readonly line: number;
  /** Undefined if the whole line is wrong. */
  readonly field: string | undefined;
  readonly why: string;

  constructor(line: number, field: string | undefined, why: string) {
    super(field === undefined ? `line ${line}: ${why}` : `line ${line}, ${field}: ${why}`);
    this.line = line;
    this.field = field;
    this.why = why;
  }
}

const isType = (type: unknown): type is OperationType =>
  type === 'invoke' || type === 'ok' || type === 'fail' || type === 'info';

export interface BuilderOptions {
  /**
   * What it means if a process sends a new request before it got an answer. Either the recorder made a
   * mistake, or (`crash`) the answer was lost; some tools record lost answers in this way.
   */
  readonly lostCalls?: 'error' | 'crash';
  /**
   * Which order counts if the times of the events contradict their order, as in joined logs. `lines` ignores the times, and
   * `time` sorts the events. Without it, such a history is refused, because the two orders may give different verdicts.
   */
  readonly orderBy?: 'lines' | 'time' | undefined;
}

/** An `info` ends a process for good, so its number must not be used again. */
const ENDED = -1;

/** Builds a history from events, one at a time. It throws at the first inconsistent event. */
export class HistoryBuilder {
  readonly #dictionaries: Dictionaries;
  readonly #options: BuilderOptions;
  #capacity = 64;
  #count = 0;
  #process = new Int32Array(64);
  #f = new Int32Array(64);
  #key = new Int32Array(64);
  #input = new Int32Array(64);
  #output = new Int32Array(64);
  #outcome = new Uint8Array(64);
  #start = new Int32Array(64);
  #end = new Int32Array(64);
  /** By rank. */
  readonly #lines = new IntList();
  #startTime = new Float64Array(64);
  #endTime = new Float64Array(64);
  readonly #partialAnswers = new Map<number, PartialAnswer>();
  #rank = 0;
  #hasTimes = false;
  /** The greatest times so far. */
  #lastStart = Number.NEGATIVE_INFINITY;
  #lastEnd = Number.NEGATIVE_INFINITY;
  /** With `orderBy: 'time'`, the events wait here until the end. */
  readonly #unsorted: { readonly event: HistoryEvent; readonly line: number }[] = [];
  readonly #finals = new Map<number, number | string | undefined>();
  /** The node in the latest invocation of each process. */
  readonly #askedNodes = new Map<number | string, unknown>();
  readonly #keyTypes = new KeyTypes();
  /** By the keys as the invocations give them, so that a number is converted to text only once. */
  readonly #keyIds = new Map<string | number, number>();
  /** Open operation of each process, or ENDED. No entry is deleted, because that makes a map rebuild its table again and again. */
  readonly #open = new Map<number | string, number | undefined>();

  constructor(options: BuilderOptions = {}, dictionaries: Dictionaries = newDictionaries()) {
    if (![undefined, 'lines', 'time'].includes(options.orderBy))
      throw new TypeError('The option orderBy must be "lines" or "time".');
    this.#options = options;
    this.#dictionaries = dictionaries;
  }

  /** Number of operations so far. */
  get count(): number {
    return this.#count;
  }

  /** `line`: the event's line in its file; by default the event's number. */
  push(event: HistoryEvent, line: number = this.#rank + this.#unsorted.length + 1): void {
    if (event.process === 'nemesis') return;
    this.#validate(event, line);
    const { orderBy } = this.#options;
    if (orderBy === undefined) this.#checkTime(event, line);
    if (orderBy !== 'time') this.#add(event, line);
    else if (event.time !== undefined) this.#unsorted.push({ event, line });
    else
      throw new HistoryFormatError(line, 'time', 'it is missing, so the events cannot be sorted');
  }

  /** Only the order between an invocation and a completion can change a verdict. */
  #checkTime({ type, time }: HistoryEvent, line: number): void {
    if (time === undefined || Number.isNaN(time) || type === 'info') return;
    const back = (type === 'invoke' ? this.#lastEnd : this.#lastStart) - time;
    if (type === 'invoke') this.#lastStart = Math.max(this.#lastStart, time);
    else this.#lastEnd = Math.max(this.#lastEnd, time);
    if (back <= 0) return;
    const why = `it goes back by ${back}, so the lines and the times give different orders. Set the option orderBy to "lines" or "time"`;
    throw new HistoryFormatError(line, 'time', why);
  }

  #add(event: HistoryEvent, line: number): void {
    const { process } = event;
    const rank = this.#rank++;
    this.#lines.push(line);
    const open = this.#open.get(process);
    if (event.type === 'invoke') {
      if (open === ENDED) {
        throw new HistoryFormatError(
          line,
          'process',
          `process ${process} cannot invoke another operation after an info event. Give the client a new process number`,
        );
      }
      if (open !== undefined && this.#options.lostCalls !== 'crash') {
        const since = this.#lineOf(open);
        throw new HistoryFormatError(
          line,
          'process',
          `process ${process} has not completed the operation that it invoked on line ${since}. Record a call without a response as an info event`,
        );
      }
      const key = this.#idOfKey(event.key, line);
      if (event.node !== undefined || this.#askedNodes.size > 0)
        this.#askedNodes.set(process, event.node);
      this.#noteFinal(event, rank, line);
      this.#open.set(process, this.#append(event, key, rank));
      return;
    }
    if (open === undefined || open === ENDED) {
      throw new HistoryFormatError(
        line,
        'process',
        `process ${process} completes an operation that it never invoked`,
      );
    }
    this.#complete(open, event, rank, line);
  }

  #idOfKey(key: HistoryEvent['key'], line: number): number {
    if (key === undefined || key === null) return -1;
    const known = this.#keyIds.get(key);
    if (known !== undefined) return known;
    const clash = this.#keyTypes.clashOf(key);
    if (clash !== undefined) throw new HistoryFormatError(line, 'key', clash);
    const id = this.#dictionaries.keys.idOf(`${key}`);
    this.#keyIds.set(key, id);
    return id;
  }

  #lineOf(index: number): number {
    return this.#lines.at(this.#start[index] as number);
  }

  /** Ends the history. Operations that never completed stay `info`. */
  build(): History {
    const unsorted = this.#unsorted.splice(0);
    unsorted.sort((a, b) => (a.event.time as number) - (b.event.time as number));
    for (const { event, line } of unsorted) this.#add(event, line);
    const count = this.#count;
    const times = this.#hasTimes
      ? { startTime: this.#startTime.subarray(0, count), endTime: this.#endTime.subarray(0, count) }
      : {};
    return new History(
      {
        count,
        process: this.#process.subarray(0, count),
        f: this.#f.subarray(0, count),
        key: this.#key.subarray(0, count),
        input: this.#input.subarray(0, count),
        output: this.#output.subarray(0, count),
        outcome: this.#outcome.subarray(0, count),
        start: this.#start.subarray(0, count),
        end: this.#end.subarray(0, count),
        lines: this.#lines.view().slice(),
        partialAnswers: this.#partialAnswers,
        eventCount: this.#rank,
        ...times,
        ...(this.#finals.size > 0 ? { finals: this.#finals } : {}),
      },
      this.#dictionaries,
    );
  }

  #validate(event: HistoryEvent, line: number): void {
    const { process, type, f, key, time } = event;
    if (!isType(type)) {
      const why = `${show(type)} is not one of invoke, ok, fail, info`;
      throw new HistoryFormatError(line, 'type', why);
    }
    if (typeof process !== 'string' && !Number.isSafeInteger(process)) {
      const why = `${show(process)} is neither a whole number nor a name`;
      throw new HistoryFormatError(line, 'process', why);
    }
    if (typeof f !== 'string') {
      throw new HistoryFormatError(line, 'f', `${show(f)} is not the name of an operation`);
    }
    const hasKey = key === undefined || key === null || typeof key !== 'object';
    if (!hasKey) throw new HistoryFormatError(line, 'key', `${show(key)} is not a name`);
    if (time !== undefined && typeof time !== 'number') {
      throw new HistoryFormatError(line, 'time', `${show(time)} is not a number`);
    }
  }

  #append(event: HistoryEvent, key: number, rank: number): number {
    if (this.#count === this.#capacity) this.#grow();
    const index = this.#count++;
    const { names, values, processes } = this.#dictionaries;
    this.#process[index] = processes.numberOf(event.process);
    this.#f[index] = names.idOf(event.f);
    this.#key[index] = key;
    this.#input[index] = values.idOf(event.value);
    this.#output[index] = ABSENT;
    this.#outcome[index] = Outcome.info;
    this.#start[index] = rank;
    this.#end[index] = NEVER;
    if (event.time !== undefined) this.#hasTimes = true;
    this.#startTime[index] = event.time ?? Number.NaN;
    this.#endTime[index] = Number.NaN;
    return index;
  }

  /** `start`: the rank of the invocation. The mark and the node may stand in either event. */
  #noteFinal(event: HistoryEvent, start: number, line: number): void {
    if (
      !isMarked(event.isFinal, 'isFinal', line) &&
      (this.#finals.size === 0 || !this.#finals.has(start))
    )
      return;
    const node = event.node ?? this.#askedNodes.get(event.process) ?? undefined;
    if (node === undefined || typeof node === 'string' || typeof node === 'number')
      this.#finals.set(start, node);
    else if (typeof node === 'bigint') this.#finals.set(start, String(node));
    else throw new HistoryFormatError(line, 'node', `${show(node)} is neither a name nor a number`);
  }

  #complete(index: number, event: HistoryEvent, rank: number, line: number): void {
    const { names, keys, values } = this.#dictionaries;
    const invoked = names.list[this.#f[index] as number];
    if (invoked !== event.f) {
      throw new HistoryFormatError(
        line,
        'f',
        `the invocation has ${invoked}, but its completion has ${event.f}`,
      );
    }
    const { key } = event;
    if (
      key !== undefined &&
      key !== null &&
      (this.#keyIds.get(key) ?? keys.idOf(`${key}`)) !== this.#key[index]
    ) {
      const was = keys.list[this.#key[index] as number];
      const why =
        was === undefined
          ? `it has the key ${key}, but its invocation on line ${this.#lineOf(index)} has none. ` +
            'Give the key there too; in an independent history, a read is invoked with [key, null]'
          : `the invocation has ${was}, but its completion has ${key}`;
      throw new HistoryFormatError(line, 'key', why);
    }
    this.#endTime[index] = event.time ?? Number.NaN;
    if (event.type !== 'ok' && Array.isArray(event.value)) {
      const value = values.idOf(event.value);
      const start = this.#start[index] as number;
      if (value !== this.#input[index]) this.#partialAnswers.set(start, { rank, value });
    }
    this.#noteFinal(event, this.#start[index] as number, line);
    if (event.type === 'info') {
      this.#open.set(event.process, ENDED);
      return;
    }
    this.#open.set(event.process, undefined);
    this.#end[index] = rank;
    if (event.type === 'ok') {
      this.#outcome[index] = Outcome.ok;
      this.#output[index] = values.idOf(event.value);
    } else {
      this.#outcome[index] = Outcome.fail;
    }
  }

  #grow(): void {
    this.#capacity *= 2;
    this.#process = grown(this.#process);
    this.#f = grown(this.#f);
    this.#key = grown(this.#key);
    this.#input = grown(this.#input);
    this.#output = grown(this.#output);
    this.#start = grown(this.#start);
    this.#end = grown(this.#end);
    const outcome = new Uint8Array(this.#capacity);
    outcome.set(this.#outcome);
    this.#outcome = outcome;
    this.#startTime = grownTimes(this.#startTime);
    this.#endTime = grownTimes(this.#endTime);
  }
}

/** The value of a field that is true, false or absent. */
export function isMarked(mark: unknown, field: string, line: number): boolean {
  if (mark === undefined || mark === null || typeof mark === 'boolean') return mark === true;
  throw new HistoryFormatError(
    line,
    field,
    `it must be true or false, without quotes, not ${show(mark)}`,
  );
}

function grown(column: Int32Array): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(column.length * 2);
  larger.set(column);
  return larger;
}

function grownTimes(column: Float64Array): Float64Array<ArrayBuffer> {
  const larger = new Float64Array(column.length * 2);
  larger.set(column);
  return larger;
}

function show(value: unknown): string {
  return value === undefined ? 'nothing' : canonicalText(value);
}

/** Builds a history from all of its events. */
export function historyOf(events: Iterable<HistoryEvent>, options: BuilderOptions = {}): History {
  checkOptions('historyOf', options, { lostCalls: ['error', 'crash'], orderBy: ['lines', 'time'] });
  const builder = new HistoryBuilder(options);
  for (const event of events) builder.push(event);
  return builder.build();
}
