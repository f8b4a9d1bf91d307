/**
 * Lists the rows that have changed in PostgreSQL, with plain queries. A trigger or logical decoding would change the tested server.
 * Each version of a row has its own place and transaction, so one list of versions shows what is new and what is gone.
 */
import type { Task } from '../../base/task.ts';
import type { ListChanges, Queries, RowChange } from '../../harness/interfaces/running-service.ts';
import { updateVersions, type VersionedTable } from './row-versions.ts';

/** Of a table that is larger at the start, only the rows that the run has written are followed. */
const SMALL_BYTES = 1 << 20;

const TABLES = `SELECT oid::regclass::text, lower(relname), pg_relation_size(oid) > ${SMALL_BYTES},
    (SELECT coalesce(json_agg(attname), '[]') FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey)
      WHERE indrelid = pg_class.oid AND indisprimary)
  FROM pg_class WHERE relkind = 'r' AND relpersistence <> 't' AND oid >= 16384
    AND relnamespace <> 'information_schema'::regnamespace AND has_table_privilege(oid, 'SELECT') ORDER BY 1`;

/** Each transaction before this one had ended when the query began. */
const HORIZON = 'txid_snapshot_xmin(txid_current_snapshot()) % 4294967296';

interface Table extends VersionedTable {
  readonly sql: string;
  readonly name: string;
  readonly isLarge: boolean;
  /** The horizon of its last query. */
  horizon: string | undefined;
}

const isSince = (horizon: string | undefined): string =>
  horizon === undefined ? 'true' : `age(umpire_row.xmin) <= age('${horizon}'::xid)`;

function queryOf({ sql, isLarge, horizon }: Table, index: number, start: string): string {
  const version = 'concat(umpire_row.ctid, umpire_row.xmin)';
  return `SELECT ${index}, ${HORIZON}, coalesce(string_agg(${version}, ' '), ''),
      coalesce(json_object_agg(${version}, umpire_row.*) FILTER (WHERE ${isSince(horizon)}), '{}')
    FROM ONLY ${sql} umpire_row WHERE ${isSince(isLarge ? start : undefined)}`;
}

export function* followRows(query: Queries['run']): Task<ListChanges> {
  const start = (yield* query(`SELECT ${HORIZON}`)).rows[0]?.[0] as string;
  const tables = (yield* query(TABLES)).rows.map(
    ([sql = '', name = '', isLarge, keyColumns = '']): Table => ({
      sql,
      title: sql,
      name,
      isLarge: isLarge === 't',
      keyColumns: JSON.parse(keyColumns),
      rows: new Map(),
      horizon: undefined,
    }),
  );
  function* list(written: ReadonlySet<string>): Task<readonly RowChange[]> {
    const read = tables.filter(({ name, isLarge }) => !isLarge || written.has(name));
    if (read.length === 0) return [];
    const parts = read.map((table, index) => queryOf(table, index, start));
    const { rows: results } = yield* query(parts.join(' UNION ALL '));
    return results.flatMap(([index, horizon, versions = '', recent = '']) => {
      const table = read[Number(index)] as Table;
      table.horizon = horizon;
      return updateVersions(table, versions.split(' '), JSON.parse(recent));
    });
  }
  yield* list(new Set());
  return list;
}
