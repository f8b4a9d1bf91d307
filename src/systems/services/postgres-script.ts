/** Runs a script on a new PostgreSQL server, such as a dump of `pg_dump`. */
import { shortened } from '../../base/plain-text.ts';
import type { HostAndPort } from '../../harness/doors/basics.ts';
import { errorField } from './postgres-protocol.ts';
import { Session, textOf } from './postgres-session.ts';
import { linesIn, type SqlStatement, splitSql } from './sql-statements.ts';

/** Tools such as dbmate and Rails remove the comments of a dump, but keep the statements that pg_dump writes first. */
const SIGN_OF_DUMP =
  /^(-- PostgreSQL database (cluster )?dump|SET statement_timeout = 0;|SELECT pg_catalog\.set_config\('search_path', '')/m;
/** These errors are harmless in any script. It makes what a new server has, or has a setting of another version of pg_dump. */
const HARMLESS = [
  /^42(710|P04|P06) CREATE ((ROLE|DATABASE) postgres|SCHEMA public)\b/,
  /^42704 SET transaction_timeout = 0\b/,
];
/** A dump also drops what a new server lacks. */
const EXPECTED_IN_DUMP = [
  ...HARMLESS,
  /^(42P01|42704|42883|3F000|3D000) (ALTER .*)?DROP /,
  /^42704 SET /,
];

/** Statements share a transaction, for deferred constraints. One that fails in it, as CREATE DATABASE does, runs alone. */
async function attempt(
  session: Session,
  { text, rows }: SqlStatement,
): Promise<Buffer | undefined> {
  await session.query(session.isInTransaction ? 'SAVEPOINT umpire' : 'BEGIN; SAVEPOINT umpire');
  const first = await session.query(text, rows);
  if (first === undefined) return undefined;
  const isOwnCommit = !session.isInTransaction;
  if (isOwnCommit || (await session.query('ROLLBACK TO umpire; COMMIT'))) return first;
  for (const made = new Set<string>(); ; ) {
    const error = await session.query(text, rows);
    // A dump names the roles of its server as owners, and does not make them.
    const role = error && /^role "(.*)" does not exist$/.exec(errorField(error, 'M') ?? '')?.[1];
    if (role === undefined || made.has(role)) return error;
    made.add(role);
    await session.query(`CREATE ROLE "${role.replaceAll('"', '""')}" LOGIN`);
  }
}

function describeError(error: Buffer, { text, line }: SqlStatement): string {
  const position = Number(errorField(error, 'P') ?? 0);
  const row = Number(/^COPY .*?, line (\d+)/.exec(errorField(error, 'W') ?? '')?.[1] ?? 0);
  const before = row > 0 ? text : [...text].slice(0, position).join('');
  return `at line ${line + linesIn(before) + row} with ${textOf(error)}`;
}

/** The database that a command `\connect` names. */
const databaseOf = ({ text }: SqlStatement): string | undefined =>
  /^\\c(?:onnect)? +(?:.*dbname='(.*)'"|"(.*)"|(\S+))$/.exec(text)?.slice(1).join('');

/** Resolves with the last database that the script has connected to. Rejects with the first error, and its line. */
export async function runScript(at: HostAndPort, script: string): Promise<string> {
  const expected = SIGN_OF_DUMP.test(script) ? EXPECTED_IN_DUMP : HARMLESS;
  let [session, last] = [new Session(at), 'postgres'];
  const commit = async (): Promise<void> => {
    const error = session.isInTransaction ? await session.query('COMMIT') : undefined;
    if (error !== undefined) throw new Error(`at its commit with ${textOf(error)}`);
  };
  try {
    await session.open(last);
    for (const statement of splitSql(script)) {
      const { text, line } = statement;
      const database = databaseOf(statement);
      if (database !== undefined) {
        await commit();
        session.close();
        [session, last] = [new Session(at), database];
        await session.open(database).catch(({ message }: Error) => {
          throw new Error(`at line ${line}: ${message}`);
        });
      } else if (!text.startsWith('\\')) {
        const error = await attempt(session, statement);
        if (error === undefined) continue;
        const seen = `${errorField(error, 'C')} ${text}`;
        if (!expected.some((one) => one.test(seen)))
          throw new Error(describeError(error, statement));
      } else if (!/^\\((un)?restrict|encoding SQL_ASCII|set ON_ERROR_STOP)\b/.test(text))
        throw new Error(
          `at line ${line}: ${shortened(text, 40)} is a command of psql. Write SQL in its place`,
        );
    }
    await commit();
    return last;
  } finally {
    session.close();
  }
}
