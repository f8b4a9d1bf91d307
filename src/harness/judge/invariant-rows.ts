/** Matches the rows of an invariant's query with operations, and puts them into words. */

import { shortened } from '../../base/plain-text.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import type { Invariant, Observation, QueryResult } from '../interfaces/invariant.ts';

/** An observation with its time, in nanoseconds. */
export interface Observed {
  readonly value: Observation;
  readonly time: number;
}

export const ROWS_NOT_STORED = '. In CI the rows are not stored: replay the run to see them';
/** A finding names at most so many operations as the cause of a row. */
export const WRITERS_MAX = 3;
const VALUE_MAX = 60;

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

export function describeRows({ columns, rows }: QueryResult): string[] {
  return rows.map((row) => {
    const cells = row.map((value, index) => `${columns[index]}=${shortened(value, VALUE_MAX)}`);
    return `(${cells.join(', ')})`;
  });
}
