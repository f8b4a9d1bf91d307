/** The final polls of each replica must reach the end of every log that they read. */

import { formatCount } from '../../../base/counted.ts';
import type { Exact } from '../../history/numbers.ts';
import type { Operation } from '../../history.ts';
import type { Anomaly } from '../../verdict.ts';
import { inClauses } from '../../wording.ts';
import { anomaly, doneBy, endOf, isOk } from '../elements.ts';
import { replicaOf } from '../final-reads.ts';
import type { Log, LostRecord } from './log.ts';
import type { LogOperation } from './operations.ts';

/** The part of one log that the final polls of one replica have read. */
interface Reading {
  readonly from: Exact;
  readonly offsets: Set<Exact>;
  last: Operation;
}

export function* judgeFinalPolls(
  finalPolls: readonly LogOperation[],
  logs: ReadonlyMap<string, Log>,
): Generator<{ readonly anomaly: Anomaly; readonly records: readonly LostRecord[] }> {
  const answered = finalPolls.filter(({ operation }) => isOk(operation));
  for (const replica of new Set(answered.map(({ operation }) => replicaOf(operation)))) {
    const own = answered.filter(({ operation }) => replicaOf(operation) === replica);
    const due = [...readingsOf(own)].flatMap(([key, reading]) =>
      (logs.get(key)?.entries ?? [])
        .filter(
          ({ offset, knownBy }) =>
            offset >= reading.from && endOf(knownBy) < reading.last.invoke.index,
        )
        .map((entry) => ({ key, entry, reading })),
    );
    const lost = due.filter(({ entry, reading }) => !reading.offsets.has(entry.offset));
    lost.sort((a, b) => a.entry.source.invoke.index - b.entry.source.invoke.index);
    if (lost[0] === undefined) continue;
    const { key, entry, reading } = lost[0];
    const count = `${formatCount(lost.length)} of ${formatCount(due.length)} records lost on ${replica}`;
    const evidence =
      `${doneBy(reading.last, 'the final poll')} did not return ${entry.name} of ${key}, ` +
      `which ${doneBy(entry.knownBy, entry.knownBy.f)} had at offset ${entry.offset}`;
    const wording = inClauses(count, `: ${evidence}`);
    const found = anomaly('record-missing-at-end', wording, entry.knownBy, reading.last);
    const example = `on ${replica}, ${evidence}`;
    const records = lost.flatMap((one) =>
      one.entry.sender === undefined
        ? []
        : [{ key: one.key, name: one.entry.name, send: one.entry.sender }],
    );
    yield { anomaly: { ...found, example, causeTime: entry.source.invoke.time }, records };
  }
}

/** A reading begins where the client asked, or else at the first record that it got. */
function readingsOf(operations: readonly LogOperation[]): ReadonlyMap<string, Reading> {
  const readings = new Map<string, Reading>();
  for (const { operation, polls } of operations) {
    const readingOf = (key: string, from: Exact): Reading => {
      const reading = readings.get(key) ?? { from, offsets: new Set<Exact>(), last: operation };
      reading.last = operation;
      readings.set(key, reading);
      return reading;
    };
    for (const { from, records } of polls) {
      for (const [key, offset] of from) readingOf(key, offset);
      for (const { key, offset } of records) readingOf(key, offset).offsets.add(offset);
    }
  }
  return readings;
}
