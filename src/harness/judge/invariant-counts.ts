/** Checks how often a query returns the value of each operation: exactly once, at least once, or at most once. */

import { required } from '../../base/assert.ts';
import { counted } from '../../base/counted.ts';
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
import { countOf, type Invariant, type Observation } from '../interfaces/invariant.ts';
import {
  columnTextOf,
  describeRows,
  type Observed,
  ROWS_NOT_STORED,
  valueIn,
  WRITERS_MAX,
} from './invariant-rows.ts';

const ROWS_UNSENT = 'rows-unsent';
const IF_STORED =
  ". If the application stores such requests by design, exclude them in the query, or set the request's `outcome`";
const LISTED_MAX = 20;

const valueOf = ({ invoke, completion }: Operation, invariant: Invariant): string | undefined =>
  (completion && valueIn(completion, invariant)) ?? valueIn(invoke, invariant);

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

export function checkCounts(
  invariant: Invariant,
  writes: readonly Operation[],
  { value: observation, time }: Observed,
): CheckResult {
  const { name, by, namesOperations } = invariant;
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
    const returned = `the query of "${name}" returns ${by === undefined ? '' : `${by} `}${value}`;
    if (count > 1 && isRequired && !mayRepeat) {
      const hasTimes = value === repeated?.value && repeated.timesNs !== undefined;
      const causes = hasTimes ? causesOf(repeated, senders) : undefined;
      const [cause = success ?? first, ...others] = causes?.operations ?? [];
      const listed = others.slice(0, WRITERS_MAX).map(operationText).join(' and ');
      const text = `${returned} in ${count} rows${listed && `, counting ${listed}`}`;
      findings.add({
        ...duplicate('element-twice', text, cause, ...others),
        ...(causes && { story: causes.story }),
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
  if (repeated !== undefined && !(isRequired && byValue.has(repeated.value)))
    findings.add(repeatedRows(name, repeated, writes, time));
  findings.looked = isRequired ? acknowledged.length : values.length + foreign;
  if (foreign > 0 && isRequired) findings.count('rows of no operation', foreign);
  if (unsent !== undefined && unsent.isOwn !== true && isEarly !== true)
    findings.add(unsentRows(name, unsent, time));
  const hasOtherKinds = !namesOperations && new Set(writes.map(({ f }) => f)).size > 1;
  reportLoss(findings, invariant, lost, acknowledged.length, hasOtherKinds);
  return result();
}

type Repeated = NonNullable<Observation['repeated']>;

/** Names the requests behind each row: those that were running at its time, or else the last one before it. */
function causesOf(
  { sample, timesNs = [] }: Repeated,
  writes: readonly Operation[],
): { readonly operations: readonly Operation[]; readonly story: readonly string[] } {
  const rows = sample === undefined ? timesNs.map(formatTime) : describeRows(sample);
  const causes = new Set<Operation>();
  const story = rows.map((row, index) => {
    const timeNs = timesNs[index] ?? Number.NEGATIVE_INFINITY;
    const earlier = writes.filter(({ invoke }) => invoke.time <= timeNs);
    const running = earlier.filter(({ completion }) => (completion?.time ?? timeNs) >= timeNs);
    const shown = running.length > 0 ? running.slice(-WRITERS_MAX) : earlier.slice(-1);
    for (const one of shown) causes.add(one);
    if (shown.length === 0) return row;
    const when = running.length > 0 ? 'during' : 'after';
    return `${row} ${when} ${shown.map(operationText).join(' or ')}`;
  });
  return { operations: [...causes], story };
}

/** The operations that have this value, or an entity with this id, are its likeliest cause. */
function repeatedRows(
  name: string,
  repeated: Repeated,
  writes: readonly Operation[],
  time: number,
): Anomaly {
  const { value, count, timesNs } = repeated;
  const users = writes.filter(({ invoke }) =>
    [invoke.value, ...Object.values(invoke.entities ?? {})].some(
      (id) => columnTextOf(id) === value,
    ),
  );
  const causes = causesOf(repeated, users.length > 0 ? users : writes);
  const operations = timesNs === undefined ? users.slice(-WRITERS_MAX) : causes.operations;
  const listed = operations.slice(0, WRITERS_MAX).map(operationText).join(' and ');
  const wording = inClauses(
    name,
    `: its query returns ${value} in ${count} rows`,
    listed === '' ? '' : `. They follow from ${listed}`,
  );
  return {
    ...anomaly('element-twice', wording, ...operations),
    story: causes.story,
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
  invariant: Invariant,
  lost: readonly Operation[],
  acknowledged: number,
  hasOtherKinds: boolean,
): void {
  const [first] = lost;
  if (first === undefined) return;
  const advice = hasOtherKinds
    ? `. If the query is not about ${first.f}, name its operations in \`of\``
    : '';
  const { name, by } = invariant;
  const what = by === undefined ? 'it' : `its ${by} ${valueOf(first, invariant)}`;
  const message = `${operationText(first)} succeeded, but the query of "${name}" does not return ${what}${advice}`;
  findings.noteLoss(lost.map(endOf), acknowledged);
  findings.add({
    ...anomaly('element-lost', message, first),
    story: lost.slice(0, LISTED_MAX).map((one) => `lost: ${operationText(one)}`),
  });
}
