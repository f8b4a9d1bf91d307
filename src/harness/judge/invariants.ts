/** Checks the result of an invariant's query against the operations of the run. */

import { required } from '../../base/assert.ts';
import { counted } from '../../base/counted.ts';
import { shortened } from '../../base/plain-text.ts';
import { property } from '../../base/properties.ts';
import type { HistoryEntry, Operation } from '../../checker/history.ts';
import {
  anomaly,
  duplicate,
  endOf,
  factsOf,
  isOk,
  isRefused,
  operationText,
} from '../../checker/jepsen/elements.ts';
import { Findings, formatTime } from '../../checker/report.ts';
import type { Anomaly, CheckResult } from '../../checker/verdict.ts';
import { inClauses } from '../../checker/wording.ts';
import {
  countOf,
  type Invariant,
  type Observation,
  type QueryResult,
} from '../interfaces/invariant.ts';

/** An observation with its time, in nanoseconds. */
export interface Observed {
  readonly value: Observation;
  readonly time: number;
}

/** The kind of anomaly for rows that a longer wait might have removed. */
export const ROWS_REMAIN = 'rows-remain';

const ROWS_UNSENT = 'rows-unsent';

const ROWS_NOT_STORED = '. In CI the rows are not stored: replay the run to see them';
const IF_STORED =
  ". If the application stores such requests by design, exclude them in the query, or set the request's `outcome`";
const AT_START =
  'The row was there before the first operation, and several nodes had written. If --nodes 1 passes, their first starts race';
const WRITERS_MAX = 3;
const VALUE_MAX = 60;
const LISTED_MAX = 20;

const PROMISES: Readonly<Record<Invariant['kind'], string>> = {
  'always-empty': 'its query never returns a row',
  'eventually-empty': 'its query returns no row once the system has settled',
  'exactly-once': 'its query returns each acknowledged operation exactly once',
  'at-least-once': 'its query returns each acknowledged operation at least once',
  'at-most-once': 'its query returns no value twice',
};

export const promiseOf = ({ kind }: Invariant): string => PROMISES[kind];

/** The text by which a row is matched with an operation. It is undefined for a value that no single column can hold. */
export function columnTextOf(value: unknown): string | undefined {
  return typeof value === 'string' || typeof value === 'number' ? `${value}` : undefined;
}

/** The value that the query returns for the operation of this entry, if the entry shows it. */
export function valueIn(entry: HistoryEntry, { by }: Invariant): string | undefined {
  const { type, value, entities, created } = entry;
  if (by === undefined) return type === 'invoke' ? columnTextOf(value) : undefined;
  return columnTextOf(created?.kind === by ? created.id : entities?.[by]);
}

const valueOf = ({ invoke, completion }: Operation, invariant: Invariant): string | undefined =>
  (completion && valueIn(completion, invariant)) ?? valueIn(invoke, invariant);

export function describeRows({ columns, rows }: QueryResult): string[] {
  return rows.map((row) => {
    const cells = row.map((value, index) => `${columns[index]}=${shortened(value, VALUE_MAX)}`);
    return `(${cells.join(', ')})`;
  });
}

export function checkInvariant(
  invariant: Invariant,
  operations: readonly Operation[],
  observed: Observed | undefined,
): CheckResult {
  const findings = new Findings();
  const own = operations.filter(({ f }) => invariant.concerns(f));
  if (observed === undefined) findings.leaveOpen('its query gave no result at the end of the run');
  else if (countOf(invariant)) return checkCounts(invariant, own, observed);
  else checkEmpty(findings, invariant, own, observed);
  return findings.result(invariant.name, 'queries', 'The query returned no row');
}

function checkEmpty(
  findings: Findings,
  { name, kind }: Invariant,
  writes: readonly Operation[],
  { value, time }: Observed,
): void {
  const { count, sample, looks, appeared } = value;
  findings.looked = kind === 'always-empty' ? looks : 1;
  if (count === 0) return;
  const rows = sample === undefined ? [] : describeRows(sample);
  const when = kind === 'always-empty' ? 'returned' : 'still returned';
  const example = rows[0] === undefined ? ROWS_NOT_STORED : `, such as ${rows[0]}`;
  const { operations, text } = writersOf(writes, value);
  const wording = inClauses(
    name,
    `: its query ${when} ${counted(count, 'row')} at ${formatTime(time)}`,
    example,
    `. ${text}`,
  );
  findings.add({
    // A row that remains is found long after the faults that have caused it.
    time: appeared?.timeNs ?? time,
    ...anomaly(kind === 'always-empty' ? 'rows-found' : ROWS_REMAIN, wording, ...operations),
    property: property('Invariant broken'),
    story: rows,
  });
}

/** Finds the operations that were running when the first row appeared, and among them those whose value or key is in the row. */
function writersOf(
  writes: readonly Operation[],
  { appeared, sample, looks }: Observation,
): { readonly operations: readonly Operation[]; readonly text: string } {
  const { from, to, timeNs } = required(appeared, 'the appearance of the first row');
  if (looks === 1) return { operations: [], text: AT_START };
  const running = writes.filter(
    (one) => one.invoke.index < to && (one.completion?.index ?? to) >= from && !isRefused(one),
  );
  const row = sample?.rows[0] ?? [];
  const isInRow = (value: unknown): boolean => row.some((cell) => cell === columnTextOf(value));
  const matching = running.filter(({ key, invoke }) => isInRow(invoke.value) || isInRow(key));
  if (matching.length > 0) {
    const operations = matching.slice(-WRITERS_MAX);
    const listed = operations.map(operationText).join(' and ');
    return {
      operations,
      text: `The row has the value or key of ${listed}, which ran when it appeared`,
    };
  }
  if (running.length === 0)
    return { operations: [], text: 'No operation was writing when the row appeared' };
  if (running.length > WRITERS_MAX) {
    const during = `The row was first seen at ${formatTime(timeNs)}, after ${counted(running.length, 'write')}`;
    const advice = 'To see which one wrote it, select a column with the value of the operation';
    return { operations: [], text: `${during}. ${advice}` };
  }
  const listed = running.map(operationText).join('; ');
  return { operations: running, text: `The row appeared during: ${listed}` };
}

/** Describes a query that has values of some kinds of operations, and none of another kind. It is probably not about that kind. */
function describeAbsentKind(
  invariant: Invariant,
  writes: readonly Operation[],
  returned: ReadonlyMap<string, number>,
): string | undefined {
  const isReturned = (write: Operation): boolean => returned.has(valueOf(write, invariant) ?? '');
  const present = new Set(writes.filter(isReturned).map(({ f }) => f));
  const absent = writes.find((one) => isOk(one) && !present.has(one.f));
  if (absent === undefined || present.size === 0) return undefined;
  const names = [...present].sort().map((f) => `'${f}'`);
  return `the query returns no value of ${absent.f}. Add of: [${names.join(', ')}] to the invariant, with ${absent.f} if the query is about it too`;
}

/** Describes a query whose rows all have other values than the operations. */
function describeOtherValues(
  { by }: Invariant,
  writes: readonly Operation[],
  { foreign = 0, sample }: Observation,
): string {
  const [row] = sample === undefined ? [] : describeRows(sample);
  const example = row === undefined ? '' : `, such as ${row}`;
  const expected = by === undefined ? 'the value of an operation' : `the id of its ${by}`;
  const kinds = writes.flatMap(
    ({ invoke, completion }) => completion?.created?.kind ?? Object.keys(invoke.entities ?? {}),
  );
  const advice =
    by === undefined && kinds[0] !== undefined
      ? `. If it is the id of the ${kinds[0]}, add by: '${kinds[0]}' to the invariant`
      : '';
  return `the query returns ${counted(foreign, 'new row')}${example}, but no first column is ${expected}${advice}`;
}

/** Returns a sentence instead if an operation has no value that a column can hold. */
function groupByValue(
  invariant: Invariant,
  writes: readonly Operation[],
): Map<string, Operation[]> | string {
  const { by, namesOperations } = invariant;
  const byValue = new Map<string, Operation[]>();
  for (const write of writes) {
    const value = valueOf(write, invariant);
    if (value !== undefined) byValue.getOrInsert(value, []).push(write);
    else if (by !== undefined && namesOperations && isOk(write))
      return `${operationText(write)} neither creates nor uses an entity of the kind ${by}`;
    else if (by === undefined && countOf(invariant)?.isRequired === true)
      return `the value of ${operationText(write)} is not a number or a string`;
  }
  return byValue;
}

function checkCounts(
  invariant: Invariant,
  writes: readonly Operation[],
  { value: observation, time }: Observed,
): CheckResult {
  const { name, namesOperations } = invariant;
  const { isRequired, mayRepeat } = required(countOf(invariant), 'the count of an invariant');
  const { values = [], foreign = 0, sinceIndex, isEarly, unsent, repeated } = observation;
  const findings = new Findings();
  const howOften = mayRepeat ? 'at least once' : 'once';
  const summary = isRequired
    ? `Each acknowledged value was returned ${howOften}`
    : 'No value was returned twice';
  const result = (): CheckResult => findings.result(name, 'values', summary);
  const mistake = (why: string): CheckResult => {
    findings.leaveOpen(why);
    return { ...result(), isMistake: true };
  };
  if (isRequired && values.length === 0 && foreign > 0 && unsent?.isOwn !== true)
    return mistake(describeOtherValues(invariant, writes, observation));

  const counts = new Map<string, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  const mayBeAbsent = namesOperations || isEarly || !isRequired;
  const absence = mayBeAbsent ? undefined : describeAbsentKind(invariant, writes, counts);
  if (absence !== undefined) return mistake(absence);
  const byValue = groupByValue(invariant, writes);
  if (typeof byValue === 'string') return mistake(byValue);
  for (const value of observation.initial ?? []) byValue.delete(value);

  const acknowledged: Operation[] = [];
  const lost: Operation[] = [];
  for (const [value, senders] of byValue) {
    const count = counts.get(value) ?? 0;
    const [first] = senders as [Operation];
    const success = senders.find((one) => isOk(one) && endOf(one) < sinceIndex);
    const isDue = isRequired && isEarly !== true;
    if (success !== undefined) acknowledged.push(success);
    if (success !== undefined && count === 0 && isDue) lost.push(success);
    const returned = `the query of "${name}" returns ${value}`;
    if (count > 1 && !mayRepeat) {
      findings.add({
        ...duplicate('element-twice', `${returned} in ${count} rows`, success ?? first),
        ...(value === repeated?.value && repeated.timesNs && causesOf(repeated, senders)),
      });
    } else if (count > 0 && senders.every(isRefused) && isDue) {
      const refused = `${operationText(first)} was refused (${first.completion?.error})`;
      findings.add({
        ...anomaly(
          'refused-write-happened',
          inClauses(refused, `, but ${returned}`, IF_STORED),
          first,
        ),
        property: property('Wrong answer'),
      });
    }
  }
  if (repeated !== undefined && !byValue.has(repeated.value))
    findings.add(repeatedRows(name, repeated, writes, time));
  findings.looked = isRequired ? acknowledged.length : values.length + foreign;
  if (foreign > 0 && isRequired) findings.count('rows of no operation', foreign);
  if (unsent !== undefined && unsent.isOwn !== true && isEarly !== true)
    findings.add(unsentRows(name, unsent, time));
  const hasOtherKinds = !namesOperations && new Set(writes.map(({ f }) => f)).size > 1;
  reportLoss(findings, name, lost, acknowledged.length, hasOtherKinds);
  return result();
}

type Repeated = NonNullable<Observation['repeated']>;

/** Names the requests behind each row: those that were running at its time, or else the last one before it. */
function causesOf(
  { sample, timesNs = [] }: Repeated,
  writes: readonly Operation[],
): Pick<Anomaly, 'story' | 'entries'> {
  const rows = sample === undefined ? timesNs.map(formatTime) : describeRows(sample);
  const causes = new Set<Operation>();
  const story = rows.map((row, index) => {
    const timeNs = timesNs[index] ?? Number.NEGATIVE_INFINITY;
    const earlier = writes.filter(({ invoke }) => invoke.time <= timeNs);
    const running = earlier.filter(({ completion }) => (completion?.time ?? timeNs) >= timeNs);
    const shown = running.length > 0 ? running.slice(-WRITERS_MAX) : earlier.slice(-1);
    for (const one of shown) causes.add(one);
    if (shown.length === 0) return row;
    return `${row} ${running.length > 0 ? 'during' : 'after'} ${shown.map(operationText).join(' or ')}`;
  });
  return { story, entries: [...causes].flatMap((one) => factsOf(one).entries) };
}

function repeatedRows(
  name: string,
  repeated: Repeated,
  writes: readonly Operation[],
  time: number,
): Anomaly {
  const { value, count, timesNs } = repeated;
  const wording = inClauses(name, `: its query returns ${value} in ${count} rows`);
  return {
    ...anomaly('element-twice', wording),
    ...causesOf(repeated, writes),
    time: timesNs?.[1] ?? time,
    property: property('Invariant broken'),
  };
}

function unsentRows(
  name: string,
  { count, sample }: NonNullable<Observation['unsent']>,
  time: number,
): Anomaly {
  const rows = sample === undefined ? [] : describeRows(sample);
  const wording = inClauses(
    name,
    `: its query returns ${counted(count, 'new row')} that no operation sent`,
    rows[0] === undefined ? ROWS_NOT_STORED : `, such as ${rows[0]}`,
    '. If the application writes such rows by design, exclude them in the query',
  );
  return {
    time,
    ...anomaly(ROWS_UNSENT, wording),
    property: property('Invariant broken'),
    story: rows,
  };
}

function reportLoss(
  findings: Findings,
  name: string,
  lost: readonly Operation[],
  acknowledged: number,
  hasOtherKinds: boolean,
): void {
  const [first] = lost;
  if (first === undefined) return;
  const advice = hasOtherKinds
    ? `. If the query is not about ${first.f}, name its operations in \`of\``
    : '';
  const message = `${operationText(first)} succeeded, but the query of "${name}" does not return it${advice}`;
  findings.noteLoss(lost.map(endOf), acknowledged);
  findings.add({
    ...anomaly('element-lost', message, first),
    story: lost.slice(0, LISTED_MAX).map((one) => `lost: ${operationText(one)}`),
  });
}
