/** Checks the result of an invariant's query against the operations of the run. */

import { required } from '../../base/assert.ts';
import { counted } from '../../base/counted.ts';
import { shortened } from '../../base/plain-text.ts';
import { property } from '../../base/properties.ts';
import type { Operation } from '../../checker/history.ts';
import {
  anomaly,
  duplicate,
  endOf,
  isOk,
  isRefused,
  operationText,
} from '../../checker/jepsen/elements.ts';
import { Findings, formatTime } from '../../checker/report.ts';
import type { Anomaly, CheckResult } from '../../checker/verdict.ts';
import { inClauses } from '../../checker/wording.ts';
import type { Invariant, Observation, QueryResult } from '../interfaces/invariant.ts';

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

export function promiseOf({ kind }: Invariant): string {
  if (kind === 'exactly-once') return 'its query returns each acknowledged operation exactly once';
  if (kind === 'always-empty') return 'its query never returns a row';
  return 'its query returns no row once the system has settled';
}

/** The text by which a row is matched with an operation. It is undefined for a value that no single column can hold. */
export function columnTextOf(value: unknown): string | undefined {
  return typeof value === 'string' || typeof value === 'number' ? `${value}` : undefined;
}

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
  const isOnce = invariant.kind === 'exactly-once';
  if (observed === undefined) findings.leaveOpen('its query gave no result at the end of the run');
  else if (isOnce) return checkOnce(invariant, own, observed);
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
  writes: readonly Operation[],
  returned: ReadonlyMap<string, number>,
): string | undefined {
  const isReturned = ({ invoke }: Operation): boolean =>
    returned.has(columnTextOf(invoke.value) ?? '');
  const present = new Set(writes.filter(isReturned).map(({ f }) => f));
  const absent = writes.find((one) => isOk(one) && !present.has(one.f));
  if (absent === undefined || present.size === 0) return undefined;
  const names = [...present].sort().map((f) => `'${f}'`);
  return `the query returns no value of ${absent.f}. Add of: [${names.join(', ')}] to the invariant, with ${absent.f} if the query is about it too`;
}

function checkOnce(
  { name, namesOperations }: Invariant,
  writes: readonly Operation[],
  { value: observation, time }: Observed,
): CheckResult {
  const { values = [], foreign = 0, sinceIndex, isEarly, sample, unsent } = observation;
  const initial = new Set(observation.initial);
  const findings = new Findings();
  const result = (): CheckResult =>
    findings.result(name, 'values', 'Each acknowledged value was returned once');
  if (values.length === 0 && foreign > 0 && unsent?.isOwn !== true) {
    const [row] = sample === undefined ? [] : describeRows(sample);
    const example = row === undefined ? '' : `, such as ${row}`;
    findings.leaveOpen(
      `the query returns ${counted(foreign, 'new row')}${example}, but no first column is the value of an operation`,
    );
    return { ...result(), isMistake: true };
  }

  const counts = new Map<string, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  const absence = namesOperations || isEarly ? undefined : describeAbsentKind(writes, counts);
  if (absence !== undefined) {
    findings.leaveOpen(absence);
    return { ...result(), isMistake: true };
  }
  const byValue = new Map<string, Operation[]>();
  for (const write of writes) {
    const value = columnTextOf(write.invoke.value);
    if (value === undefined) {
      findings.leaveOpen(`the value of ${operationText(write)} is not a number or a string`);
      return { ...result(), isMistake: true };
    }
    if (!initial.has(value)) byValue.set(value, [...(byValue.get(value) ?? []), write]);
  }

  const acknowledged: Operation[] = [];
  const lost: Operation[] = [];
  for (const [value, senders] of byValue) {
    const count = counts.get(value) ?? 0;
    const [first] = senders as [Operation];
    const success = senders.find((one) => isOk(one) && endOf(one) < sinceIndex);
    if (success !== undefined) acknowledged.push(success);
    if (success !== undefined && count === 0 && isEarly !== true) lost.push(success);
    const returned = `the query of "${name}" returns ${value}`;
    if (count > 1) {
      findings.add(duplicate('element-twice', `${returned} in ${count} rows`, success ?? first));
    } else if (count === 1 && senders.every(isRefused) && isEarly !== true) {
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
  findings.looked = acknowledged.length;
  if (foreign > 0) findings.count('rows of no operation', foreign);
  if (unsent !== undefined && unsent.isOwn !== true && isEarly !== true)
    findings.add(unsentRows(name, unsent, time));
  const hasOtherKinds = !namesOperations && new Set(writes.map(({ f }) => f)).size > 1;
  reportLoss(findings, name, lost, acknowledged.length, hasOtherKinds);
  return result();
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
