/** Checks the result of an invariant's query against the operations of the run. */

import { required } from '../../base/assert.ts';
import { counted } from '../../base/counted.ts';
import { property } from '../../base/properties.ts';
import type { Operation } from '../../checker/history.ts';
import { anomaly, isRefused, operationText } from '../../checker/jepsen/elements.ts';
import { Findings, formatTime } from '../../checker/report.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { inClauses } from '../../checker/wording.ts';
import { countOf, type Invariant, type Observation } from '../interfaces/invariant.ts';
import { checkCounts } from './invariant-counts.ts';
import {
  columnTextOf,
  describeRows,
  type Observed,
  ROWS_NOT_STORED,
  WRITERS_MAX,
} from './invariant-rows.ts';

/** The kind of anomaly for rows that a longer wait might have removed. */
export const ROWS_REMAIN = 'rows-remain';

const AT_START =
  'The row was there before the first operation, and several nodes had written. If --nodes 1 passes, their first starts race';

const PROMISES: Readonly<Record<Invariant['kind'], string>> = {
  'always-empty': 'its query never returns a row',
  'eventually-empty': 'its query returns no row once the system has settled',
  'exactly-once': 'its query returns each acknowledged operation exactly once',
  'at-least-once': 'its query returns each acknowledged operation at least once',
  'at-most-once': 'its query returns no value twice',
};

export const promiseOf = ({ kind }: Invariant): string => PROMISES[kind];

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
  const matching = running.filter(({ key, invoke }) =>
    [invoke.value, key, ...Object.values(invoke.entities ?? {})].some(isInRow),
  );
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
