/** Turns two lists of the versions of a table's rows into the changes between them. */
import type { Cells, RowChange } from '../../harness/interfaces/running-service.ts';

const CANDIDATES_MAX = 100;

export interface VersionedTable {
  /** Its name in reports. */
  readonly title: string;
  readonly keyColumns: readonly string[];
  /** By version. */
  readonly rows: Map<string, { readonly key: string; readonly cells: Cells }>;
}

const equalCells = (one: Cells, other: Cells): number =>
  Object.keys(one).filter((column) => one[column] === other[column]).length;

/** Gives the table its present versions. Without a primary key, a new version continues the most similar one that is gone. */
export function updateVersions(
  table: VersionedTable,
  versions: readonly string[],
  recent: Readonly<Record<string, Cells>>,
): RowChange[] {
  const { keyColumns, title, rows } = table;
  const present = new Set(versions);
  const gone = new Map<string, Cells>();
  for (const [version, { key, cells }] of rows) {
    if (present.has(version)) continue;
    gone.set(key, cells);
    rows.delete(version);
  }
  const keyOf = (version: string, cells: Cells): string => {
    if (keyColumns.length > 0) return JSON.stringify(keyColumns.map((column) => cells[column]));
    const candidates = [...gone].slice(0, CANDIDATES_MAX);
    candidates.sort(([, one], [, other]) => equalCells(other, cells) - equalCells(one, cells));
    return candidates[0]?.[0] ?? version;
  };
  const changes: RowChange[] = [];
  for (const [version, cells] of Object.entries(recent)) {
    if (rows.has(version)) continue;
    const key = keyOf(version, cells);
    rows.set(version, { key, cells });
    changes.push({ table: title, key, before: gone.get(key), after: cells });
    gone.delete(key);
  }
  for (const [key, before] of gone) changes.push({ table: title, key, before, after: undefined });
  return changes;
}
