/**
 * Lists the rows that have changed in MySQL, with plain queries. A trigger or the binary log would change the tested server. The server
 * sorts the rows into buckets by their hashes, and only the buckets whose sums have changed are read.
 */
import type { Task } from '../../base/task.ts';
import type { ListChanges, Queries, RowChange } from '../../harness/interfaces/running-service.ts';
import {
  BINARY_TYPE,
  IS_NO_SYSTEM_DATABASE,
  quotedName,
  TABLE_NAME,
  TABLES,
} from './mysql-session.ts';
import { updateVersions, type VersionedTable } from './row-versions.ts';

/** A table with more rows at the start is read only if the nodes have named it in a write. */
const SMALL_ROWS = 5000;
const BUCKET_DIGITS = 2;

const COLUMNS = `SELECT ${TABLE_NAME}, TABLE_NAME, COLUMN_NAME, DATA_TYPE, COLUMN_KEY = 'PRI', CHARACTER_SET_NAME IS NOT NULL,
    IF(TABLE_SCHEMA = DATABASE(), TABLE_NAME, CONCAT(TABLE_SCHEMA, '.', TABLE_NAME))
  FROM information_schema.COLUMNS WHERE TABLE_SCHEMA ${IS_NO_SYSTEM_DATABASE} ORDER BY 1, ORDINAL_POSITION`;

interface Table extends VersionedTable {
  readonly name: string;
  /** A query for the `cells` of its rows, as JSON. */
  readonly cells: string;
  /** By bucket. */
  sums: ReadonlyMap<string, string>;
}

function cellOf([, , name = '', type = '', , isText]: readonly string[]): string {
  const column = quotedName(name);
  // One JSON_OBJECT cannot mix collations.
  const text = isText === '1' ? `CONVERT(${column} USING utf8mb4) COLLATE utf8mb4_bin` : column;
  const key = `_utf8mb4 X'${Buffer.from(name).toString('hex')}'`;
  return `${key}, ${BINARY_TYPE.test(type) ? `HEX(${column})` : text}`;
}

function tableOf(sql: string, columns: readonly (readonly string[])[]): Table {
  const [, name = '', , , , , title = ''] = columns[0] ?? [];
  return {
    title,
    name: name.toLowerCase(),
    keyColumns: columns.filter((column) => column[4] === '1').map((column) => column[2] as string),
    cells: `(SELECT CAST(JSON_OBJECT(${columns.map(cellOf).join()}) AS CHAR) AS cells FROM ${sql}) found`,
    rows: new Map(),
    sums: new Map(),
  };
}

const HASH = 'SHA2(cells, 256)';
const BUCKET = `LEFT(${HASH}, ${BUCKET_DIGITS})`;
const SUM = `SUM(CAST(CONV(RIGHT(${HASH}, 12), 16, 10) AS UNSIGNED))`;

function* changesOf(
  query: Queries['run'],
  table: Table,
  sums: ReadonlyMap<string, string>,
): Task<RowChange[]> {
  const buckets = new Set([...sums.keys(), ...table.sums.keys()]);
  const changed = [...buckets].filter((bucket) => sums.get(bucket) !== table.sums.get(bucket));
  if (changed.length === 0) return [];
  const { rows } = yield* query(
    `SELECT ${HASH}, cells FROM ${table.cells} WHERE ${BUCKET} IN ('${changed.join("', '")}')`,
  );
  // A table without a key may have equal rows.
  const copies = new Map<string, number>();
  const recent = Object.fromEntries(
    rows.map(([hash = '', cells = '']) => {
      copies.set(hash, (copies.get(hash) ?? 0) + 1);
      return [`${hash} ${copies.get(hash)}`, JSON.parse(cells)];
    }),
  );
  const kept = [...table.rows.keys()].filter(
    (one) => !changed.includes(one.slice(0, BUCKET_DIGITS)),
  );
  table.sums = sums;
  return updateVersions(table, [...kept, ...Object.keys(recent)], recent);
}

export function* followMysqlRows(query: Queries['run']): Task<ListChanges> {
  const names = new Set((yield* query(`SELECT ${TABLE_NAME} FROM ${TABLES}`)).rows.flat());
  const columns = Map.groupBy((yield* query(COLUMNS)).rows, ([sql = '']) => sql);
  const tables = [...columns]
    .filter(([sql]) => names.has(sql))
    .map(([sql, own]) => tableOf(sql, own));
  const large = new Set<Table>();
  function* list(written: ReadonlySet<string>): Task<readonly RowChange[]> {
    const read = tables.filter((table) => !large.has(table) || written.has(table.name));
    if (read.length === 0) return [];
    const parts = read.map(
      ({ cells }, index) => `SELECT ${index}, ${BUCKET}, ${SUM} FROM ${cells} GROUP BY 2`,
    );
    const { rows } = yield* query(parts.join(' UNION ALL '));
    const byTable = Map.groupBy(rows, ([index]) => Number(index));
    const changes: RowChange[][] = [];
    for (const [index, table] of read.entries()) {
      const sums = new Map(byTable.get(index)?.map(([, bucket = '', sum = '']) => [bucket, sum]));
      changes.push(yield* changesOf(query, table, sums));
    }
    return changes.flat();
  }
  yield* list(new Set());
  for (const table of tables) if (table.rows.size > SMALL_ROWS) large.add(table);
  return list;
}
