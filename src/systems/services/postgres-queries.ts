/** Runs the queries of invariants in one read-only session. */
import type { QueryResult } from '../../harness/interfaces/invariant.ts';
import type { Login } from './description.ts';
import { Session, textOf } from './postgres-session.ts';
import { inOneSession } from './query-session.ts';

/** A query never waits long for a lock, because it would then block the application's statements behind it. */
const SETTINGS = `SET default_transaction_read_only = on; SET statement_timeout = 0; SET lock_timeout = '1s'`;

/** It reads each integer column that has a unique index of its own. `query_to_xml` is the only way to run generated SQL within one SELECT. */
export const GREATEST_KEY_SQL = `SELECT coalesce(max(substring(query_to_xml(
    format('SELECT max(%I) AS key FROM %s WHERE %1$I < 1000000000', attname, indrelid::regclass), false, true, ''
  )::text FROM '<key>(\\d+)')::int), 0)
  FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = indkey[0] JOIN pg_class ON pg_class.oid = indrelid
  WHERE indisunique AND indnkeyatts = 1 AND atttypid IN ('int2'::regtype, 'int4'::regtype, 'int8'::regtype)
    AND relkind = 'r' AND relpersistence <> 't' AND has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(indrelid, 'SELECT')`;

/** `database` returns the name of the database that the nodes use. */
export function postgresQueries(
  database: () => string,
): (at: Login, sql: string) => Promise<QueryResult> {
  async function open(at: Login): Promise<Session> {
    const session = new Session(at);
    await session.open(database());
    const error = await session.query(SETTINGS);
    if (error !== undefined) throw new Error(textOf(error));
    return session;
  }
  return inOneSession(open, (session, sql) => session.select(sql));
}
