/** Turns the records of any format into the events of a history, and fills in what Jepsen and Elle leave out. */
import {
  type BuilderOptions,
  HistoryBuilder,
  type HistoryEvent,
  HistoryFormatError,
  isMarked,
} from '../history/builder.ts';
import type { History } from '../history/columns.ts';
import { canonicalText, isSameValue } from '../history/values.ts';
import { isNothing, isPair } from '../models/forms.ts';
import type { Misfit } from '../models/vocabulary.ts';

export type Fields = Readonly<Record<string, unknown>>;
type Draft = Record<keyof HistoryEvent, unknown>;

export interface ReadOptions extends BuilderOptions {
  /** Values are [key, value], as jepsen.independent makes them. */
  readonly isIndependent?: boolean;
  /** Returns what is wrong with a well-formed event, for example that the model does not have its operation. */
  readonly misfitOf?: (event: HistoryEvent) => Misfit | undefined;
  /** Called if the file may mean something else than the history does, for example if an answer is in an unknown field. */
  readonly onWarning?: (text: string) => void;
}

export const isOfNemesis = ({ process }: Fields): boolean =>
  process === 'nemesis' || process === ':nemesis';

/** Fields in which other recorders put an answer. */
const ANSWER_FIELDS = [
  'result',
  'results',
  'output',
  'answer',
  'response',
  'return',
  'ret',
  'val',
  'values',
  'Value',
];

/** Operations whose answer is at most a confirmation. */
const UPDATES = /^(write|put|add|append|enqueue|push|cas|release|transfer)$/;

export class Events {
  /** True if the file has only completions, as Elle allows. Then its order is not that of real time. */
  lacksInvocations = false;
  /** True if Umpire's harness recorded the file. */
  isOfHarness = false;
  readonly #options: ReadOptions;
  readonly #mayLackInvocations: boolean;
  #builder: HistoryBuilder;
  /** The open operations, if the file names no processes. */
  #unnamed: Set<Draft> | undefined;
  #unnamedCount = 0;
  #lacksF = false;
  #hasStrayAnswers = false;
  #firstLine = 0;

  constructor(options: ReadOptions, mayLackInvocations: boolean = false) {
    this.#options = options;
    this.#mayLackInvocations = mayLackInvocations;
    this.#builder = new HistoryBuilder(options);
  }

  get hasBegun(): boolean {
    return this.#firstLine > 0;
  }

  push(fields: Fields, line: number): void {
    if (isOfNemesis(fields)) return;
    if (!this.hasBegun) this.#begin(fields, line);
    const { process, type, f, key, value, node } = fields;
    if (type === 'ok' && isNothing(value)) this.#findStrayAnswer(fields, line);
    const time = timeOf(fields.time);
    const event: Draft = {
      process,
      type,
      f,
      key,
      value,
      time,
      node,
      isFinal: isFinal(fields, line),
    };
    // A process with a large number is identified by its digits.
    if (typeof process === 'bigint') event.process = String(process);
    if (this.#options.isIndependent === true) split(event, line);
    if (isNothing(f)) this.#nameTransaction(event);
    if (isNothing(process) && this.#unnamed !== undefined) this.#pair(event, this.#unnamed, line);
    if (this.lacksInvocations) this.#invoke(event, line);
    this.#builder.push(event as HistoryEvent, line);
    const misfit = this.#options.misfitOf?.(event as HistoryEvent);
    if (misfit !== undefined) throw new HistoryFormatError(line, misfit.field, misfit.why);
  }

  build(): History {
    return this.#builder.build();
  }

  #begin({ process, type, op, client }: Fields, line: number): void {
    this.#firstLine = line;
    if (isNothing(process) && type !== undefined) this.#unnamed = new Set();
    this.lacksInvocations = this.#mayLackInvocations && type !== 'invoke';
    // Without invocations the file shows no real time, so its times cannot contradict it.
    if (this.lacksInvocations)
      this.#builder = new HistoryBuilder({
        ...this.#options,
        orderBy: this.#options.orderBy ?? 'lines',
      });
    this.isOfHarness = typeof op === 'string' && typeof client === 'number';
  }

  #findStrayAnswer(fields: Fields, line: number): void {
    const field = ANSWER_FIELDS.find((name) => !isNothing(fields[name]) && fields[name] !== 'ok');
    if (field === undefined) return;
    const why = `the result belongs in "value", and "${field}" is not checked`;
    const isNeeded =
      fields[field] === false || (fields[field] !== true && !UPDATES.test(String(fields.f)));
    if (fields.value === undefined && isNeeded)
      throw new HistoryFormatError(line, 'value', `it is missing; ${why}`);
    if (!this.#hasStrayAnswers) this.#options.onWarning?.(`line ${line} has no value: ${why}.`);
    this.#hasStrayAnswers = true;
  }

  #nameTransaction(event: Draft): void {
    this.#lacksF ||= Array.isArray(event.value) && event.value.every(Array.isArray);
    if (this.#lacksF) event.f = 'txn';
  }

  #invoke(event: Draft, line: number): void {
    if (event.type === 'invoke') {
      throw new HistoryFormatError(
        this.#firstLine,
        'process',
        'it completes an operation that it never invoked',
      );
    }
    this.#builder.push({ ...event, type: 'invoke' } as HistoryEvent, line);
  }

  /** Gives each operation a process of its own. A completion must fit exactly one open operation. */
  #pair(event: Draft, open: Set<Draft>, line: number): void {
    if (event.type === 'invoke' || this.lacksInvocations) {
      event.process = `#${++this.#unnamedCount}`;
      if (!this.lacksInvocations) open.add(event);
      return;
    }
    const alike = [...open].filter(({ f, key }) => f === event.f && key === (event.key ?? key));
    const [invoke, other] =
      alike.length > 1 ? alike.filter(({ value }) => mayAnswer(value, event.value)) : alike;
    if (invoke === undefined || other !== undefined) {
      const why = `it is missing, and the event may complete ${alike.length} open operations; name the processes`;
      throw new HistoryFormatError(line, 'process', why);
    }
    open.delete(invoke);
    event.process = invoke.process;
  }
}

/** True if the answer is the request with its blanks filled in. */
function mayAnswer(asked: unknown, answer: unknown): boolean {
  if (!Array.isArray(asked) || !Array.isArray(answer))
    return isNothing(asked) || isSameValue(asked, answer);
  return asked.length === answer.length && asked.every((item, at) => mayAnswer(item, answer[at]));
}

/** Times only confirm the order of the lines. So a time may be rounded, and one that cannot be read is left out. */
function timeOf(time: unknown): number | undefined {
  if (typeof time === 'number') return time;
  if (time === '' || (typeof time !== 'bigint' && typeof time !== 'string')) return undefined;
  return [Number(time), isoTime(String(time))].find(Number.isFinite);
}

const iso = /^(\d{4})-(\d\d)-(\d\d)[T ](\d\d):(\d\d):(\d\d(?:\.\d+)?)(?:([+-])(\d\d):?(\d\d))?/;

/** Nanoseconds since 1970, or NaN. A time without a zone is in UTC, so that it is the same on every host. */
function isoTime(text: string): number {
  const match = iso.exec(text);
  if (match === null) return Number.NaN;
  const part = (at: number): number => Number(match[at] ?? 0);
  // Years that begin in March have their leap day at the end.
  const year = part(1) - (part(2) < 3 ? 1 : 0);
  const leapDays = Math.floor(year / 4) - Math.floor(year / 100) + Math.floor(year / 400);
  const days =
    365 * year + leapDays + Math.floor((153 * ((part(2) + 9) % 12) + 2) / 5) + part(3) - 719_469;
  const zone = (match[7] === '-' ? -1 : 1) * (part(8) * 60 + part(9));
  return (((days * 24 + part(4)) * 60 + part(5) - zone) * 60 + part(6)) * 1e9;
}

/** Jepsen marks final reads with `:final? true`, and the harness by the id of the operation. */
function isFinal(fields: Fields, line: number): boolean {
  const byJepsen = isMarked(fields['final?'], 'final?', line);
  const byFinal = isMarked(fields.final, 'final', line);
  const byIsFinal = isMarked(fields.isFinal, 'isFinal', line);
  const byHarness = typeof fields.op === 'string' && /(^|\.)final/.test(fields.op);
  return byJepsen || byFinal || byIsFinal || byHarness;
}

/** Some recorders write [key, from, to] for [key, [from, to]]. */
export const isKeyedCas = (f: unknown, value: unknown): value is readonly unknown[] =>
  f === 'cas' && Array.isArray(value) && value.length === 3;

function split(event: Draft, line: number): void {
  if (isNothing(event.value)) return;
  if (isKeyedCas(event.f, event.value)) event.value = [event.value[0], event.value.slice(1)];
  if (!isPair(event.value)) {
    if (event.type === 'fail' || event.type === 'info') return;
    throw new HistoryFormatError(
      line,
      'value',
      'it is not [key, value], which an independent history needs',
    );
  }
  const [inner, value] = event.value;
  const key = isNothing(event.key) ? inner : [event.key, inner];
  event.key = typeof key === 'object' ? canonicalText(key) : key;
  event.value = value;
}
