/** The query of one invariant, and what it has returned so far. */

import { required } from '../../base/assert.ts';
import { shortened } from '../../base/plain-text.ts';
import { sleep, type Task } from '../../base/task.ts';
import { messageOf } from '../../base/thrown.ts';
import { pairLeniently } from '../../checker/pairing.ts';
import { formatTime } from '../../checker/report.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import {
  type Appearance,
  countOf,
  type Invariant,
  type Observation,
  QueryError,
  type QueryResult,
  type Row,
} from '../interfaces/invariant.ts';
import { valueIn } from '../judge/invariant-rows.ts';
import { checkInvariant } from '../judge/invariants.ts';
import { mayStoreData } from '../support/service-files.ts';
import type { Source } from './invariant-source.ts';
import type { Run } from './run.ts';

export const EVERY_MS = 500;
const FIRST_LOOK_MS = 5000;
const SAMPLE_ROWS = 10;
const SAMPLE_CHARACTERS = 1000;
/** The time of their first appearance is kept for so many rows of a query. */
const FOLLOWED_ROWS = 1000;

/** Returns nothing where rows must not be stored. */
function sampleOf(columns: Row, rows: readonly Row[]): { readonly sample?: QueryResult } {
  if (!mayStoreData()) return {};
  const shorten = (row: Row): Row => row.map((value) => shortened(value, SAMPLE_CHARACTERS));
  return { sample: { columns, rows: rows.slice(0, SAMPLE_ROWS).map(shorten) } };
}

function repetitionOf(
  { columns, rows, timesNs }: QueryResult,
  value: string,
  wasSent: boolean,
): NonNullable<Observation['repeated']> {
  const own = rows.filter(([first]) => first === value);
  return {
    value: wasSent || mayStoreData() ? value : '…',
    count: own.length,
    ...sampleOf(columns, own),
    ...(timesNs && {
      timesNs: timesNs.filter((_, index) => rows[index]?.[0] === value).slice(0, SAMPLE_ROWS),
    }),
  };
}

export class InvariantWatch {
  readonly invariant: Invariant;
  readonly source: Source;
  /** The error of the last query, if it failed. */
  error: string | undefined;
  /** The run has recorded a violation, which no later result can undo. */
  isBroken = false;
  /** The last result had a value twice. */
  hadDuplicate = false;
  /** The last two looks between which rows of no operation arrived, while no row of an operation did. */
  ownRows = { fromNs: 0, toNs: 0 };
  readonly #run: Run;
  #looks = 0;
  #hasReportedError = false;
  /** How often each first column occurred before the first operation. */
  #initial: ReadonlyMap<string, number> | undefined;
  #counts = { sent: 0, unsent: 0 };
  /** By the first column of each present row. */
  #appeared = new Map<string, Appearance>();
  #lastSinceIndex = 0;
  #lastLookNs = 0;
  /** The sent values that the query has returned at any time. */
  readonly #returned = new Set<string>();
  #mayExpire = false;

  constructor(run: Run, invariant: Invariant, source: Source) {
    this.invariant = invariant;
    this.source = source;
    this.#run = run;
  }

  /** The values that a query which counts has returned before the first operation. */
  get initialValues(): Iterable<string> {
    return this.#initial?.keys() ?? [];
  }

  /** A value that was returned once then counts as present. */
  allowExpiry(): void {
    this.#mayExpire = true;
  }

  /** Returns undefined if the query fails, as it does while a fault affects the database. */
  *look(): Task<Observation | undefined> {
    const { name } = this.invariant;
    const sinceIndex = this.#run.recorder.entries.length;
    let result: QueryResult;
    try {
      result = yield* this.source.run();
    } catch (error) {
      this.#noteError(error);
      return undefined;
    }
    this.error = undefined;
    const { columns, rows } = result;
    return {
      invariant: name,
      sinceIndex,
      count: rows.length,
      looks: ++this.#looks,
      ...sampleOf(columns, rows),
      ...(countOf(this.invariant) ? this.#match(result) : this.#follow(result, sinceIndex)),
    };
  }

  /** The data can make a query fail, and then the query hides exactly the state that it should have shown. */
  #noteError(error: unknown): void {
    this.error = messageOf(error);
    if (!(error instanceof QueryError) || this.#looks === 0 || this.#hasReportedError) return;
    this.#hasReportedError = true;
    const run = this.#run;
    run.problem(
      `the query of the invariant "${this.invariant.name}" failed at ${formatTime(run.world.nowNs())}: ${this.error}. ` +
        'The data may be wrong at such a moment, so write the query to work on any data',
    );
  }

  /** An application may listen before it has created its tables. */
  *firstLook(): Task<Observation | undefined> {
    for (let waitedMs = 0; ; waitedMs += EVERY_MS) {
      const observation = yield* this.look();
      if (observation !== undefined || waitedMs >= FIRST_LOOK_MS) return observation;
      yield* sleep(this.#run.world, EVERY_MS);
    }
  }

  check(observation: Observation): CheckResult {
    const { recorder, world } = this.#run;
    const { operations } = pairLeniently(recorder.entries);
    // All values of one kind of operation may only be late, so the run waits for them before it calls that a mistake.
    const invariant = { ...this.invariant, namesOperations: true };
    return checkInvariant(invariant, operations, { value: observation, time: world.nowNs() });
  }

  /** The rows from before the first operation are not recorded, because they may come from a dump. */
  #match(
    result: QueryResult,
  ): Pick<Observation, 'values' | 'initial' | 'foreign' | 'unsent' | 'repeated'> {
    const { columns, rows } = result;
    const { invariant } = this;
    const { recorder, world } = this.#run;
    const byValue = Map.groupBy(rows, ([first = '']) => first);
    this.#initial ??= new Map(Array.from(byValue, ([value, own]) => [value, own.length]));
    const initial = this.#initial;
    const sent = new Set<string | undefined>();
    const sentByAny = new Set<string | undefined>();
    for (const entry of recorder.entries) {
      const value = valueIn(entry, invariant);
      sentByAny.add(value);
      if (invariant.concerns(entry.f)) sent.add(value);
    }

    const added = [...byValue].flatMap(([value, own]) => own.slice(initial.get(value) ?? 0));
    const returned = added.map(([first = '']) => first);
    const values = returned.filter((value) => sent.has(value) && !initial.has(value));
    const { isRequired, mayRepeat } = required(countOf(invariant), 'the count of an invariant');
    // The id of an entity is unknown if the response to its creation was lost.
    const knowsAllValues = isRequired && invariant.by === undefined;
    const unsent = knowsAllValues ? added.filter(([first]) => !sentByAny.has(first)) : [];
    const isRepeated = ([value, { length }]: [string, Row[]]): boolean =>
      length > Math.max(1, initial.get(value) ?? 0) &&
      (!knowsAllValues || (sent.has(value) && !initial.has(value)));
    const twice = mayRepeat ? undefined : byValue.entries().find(isRepeated);
    const before = this.#counts;
    this.#counts = { sent: values.length, unsent: unsent.length };
    if (unsent.length > before.unsent && values.length <= before.sent)
      this.ownRows = { fromNs: this.#lastLookNs, toNs: world.nowNs() };
    this.#lastLookNs = world.nowNs();
    for (const value of values) this.#returned.add(value);
    const expired = this.#mayExpire ? [...this.#returned].filter((one) => !byValue.has(one)) : [];
    return {
      values: [...values, ...expired],
      initial: [...sent].filter((value) => value !== undefined).filter((one) => initial.has(one)),
      foreign: returned.filter((value) => !sent.has(value)).length,
      ...(unsent.length > 0 && { unsent: { count: unsent.length, ...sampleOf(columns, unsent) } }),
      ...(twice && { repeated: repetitionOf(result, twice[0], sent.has(twice[0])) }),
    };
  }

  #follow({ rows }: QueryResult, sinceIndex: number): Pick<Observation, 'appeared'> {
    const { recorder, world } = this.#run;
    const sinceLastLook = {
      from: this.#lastSinceIndex,
      to: recorder.entries.length,
      timeNs: world.nowNs(),
    };
    const before = this.#appeared;
    const keys = rows.slice(0, FOLLOWED_ROWS).map(([first = '']) => first);
    this.#appeared = new Map(keys.map((key) => [key, before.get(key) ?? sinceLastLook]));
    this.#lastSinceIndex = sinceIndex;
    const [appeared] = this.#appeared.values();
    return appeared === undefined ? {} : { appeared };
  }
}
