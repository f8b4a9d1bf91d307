/** Runs the queries of invariants on MySQL. */
import { messageOf } from '../../base/thrown.ts';
import { QueryError, type QueryResult } from '../../harness/interfaces/invariant.ts';
import type { Login } from './description.ts';
import { textOfValue } from './mysql-packets.ts';
import { errorNumberOf, IS_NO_SYSTEM_DATABASE, Session, TABLE_NAME } from './mysql-session.ts';
import { inOneSession } from './query-session.ts';

/** A query never waits long for a lock, because it would then block the application's statements behind it. */
const SETTINGS = `SET SESSION TRANSACTION READ ONLY; SET lock_wait_timeout = 1, innodb_lock_wait_timeout = 1, group_concat_max_len = 16777216`;
/** A fault can cause these errors: of the disk, a shutdown, a lock, and a killed statement or session. */
const OF_FAULT = [1021, 1030, 1053, 1114, 1205, 1213, 1317, 1412, 1927, 1969, 3024, 4031];

/** It reads each integer column that has a unique index of its own. */
export const GREATEST_KEY_SQL = `SET @umpire = (
  SELECT CONCAT('SELECT MAX(n) FROM (SELECT 0 AS n', COALESCE(GROUP_CONCAT(
      ' UNION ALL SELECT MAX(', name, ') FROM ', owner, ' WHERE ', name, ' < 1000000000' SEPARATOR ''), ''), ') greatest')
    FROM (SELECT ${TABLE_NAME} AS owner, CONCAT('\`', REPLACE(COLUMN_NAME, '\`', '\`\`'), '\`') AS name FROM information_schema.COLUMNS
      WHERE TABLE_SCHEMA ${IS_NO_SYSTEM_DATABASE} AND COLUMN_KEY IN ('PRI', 'UNI') AND DATA_TYPE LIKE '%int' AND DATA_TYPE NOT LIKE '%point') found);
  PREPARE umpire FROM @umpire; EXECUTE umpire`;

async function select(session: Session, sql: string): Promise<QueryResult> {
  const [result, other] = await session.results(sql).catch((error: unknown) => {
    const number = errorNumberOf(error) ?? 0;
    if (session.isClosed || OF_FAULT.includes(number)) throw error;
    throw new QueryError(`ERROR ${number}: ${messageOf(error)}`);
  });
  if (result === undefined || other !== undefined) throw new Error('it must be one SELECT');
  return {
    columns: result.fields.map(({ name }) => name),
    rows: result.rows.map((row) => row.map(textOfValue)),
  };
}

/** `database` returns the name of the database that the nodes use. */
export function mysqlQueries(
  database: () => string | undefined,
): (at: Login, sql: string) => Promise<QueryResult> {
  async function open(at: Login): Promise<Session> {
    const session = await Session.open(at, database());
    await session.results(SETTINGS);
    return session;
  }
  return inOneSession(open, select);
}
