/** Runs a script on a new PostgreSQL server as `psql -v ON_ERROR_STOP=1` would, such as a dump of `pg_dump`. */
import { messageOf } from '../../base/thrown.ts';
import type { Login } from './description.ts';
import { errorField } from './postgres-protocol.ts';
import { Session, textOf } from './postgres-session.ts';
import { readPsqlCommand } from './psql-commands.ts';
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

/** These statements may fail with an expected error, or lack a role. That must not abort a transaction of the script. */
const MAY_BE_EXCUSED = /^(create|alter|drop|grant|revoke|set (role|session auth))/i;
const CHANGES_OWN_PASSWORD =
  /^alter\s+(role|user)\s+"?(postgres|current_user|session_user)\b.*\bpassword\b/is;

const quotedName = (name: string): string => `"${name.replaceAll('"', '""')}"`;
const quotedText = (text: string): string => `'${text.replaceAll("'", "''")}'`;

async function attempt(
  session: Session,
  { text, rows }: SqlStatement,
): Promise<Buffer | undefined> {
  const isGuarded = session.isInTransaction && MAY_BE_EXCUSED.test(text);
  for (const made = new Set<string>(); ;) {
    if (isGuarded) await session.query('SAVEPOINT umpire');
    const error = await session.query(text, rows);
    if (isGuarded) await session.query(`${error ? 'ROLLBACK TO umpire; ' : ''}RELEASE umpire`);
    // A dump names the roles of its server as owners, and does not make them.
    const role = error && /^role "(.*)" does not exist$/.exec(errorField(error, 'M') ?? '')?.[1];
    if (role === undefined || made.has(role)) return error;
    made.add(role);
    if (await session.query(`CREATE ROLE ${quotedName(role)} LOGIN`)) return error;
  }
}

function describeError(error: Buffer, { text, line }: SqlStatement): string {
  const position = Number(errorField(error, 'P') ?? 0);
  const row = Number(/^COPY .*?, line (\d+)/.exec(errorField(error, 'W') ?? '')?.[1] ?? 0);
  const before = row > 0 ? text : [...text].slice(0, position).join('');
  return `at line ${line + linesIn(before) + row} with ${textOf(error)}`;
}

/** Another user's password is unknown, so it has that of the run while its session opens. */
async function openAs(session: Session, at: Login, database: string, user: string): Promise<void> {
  if (user === 'postgres' || at.password === undefined) return await session.open(database, user);
  const admin = new Session(at);
  const own = `WHERE rolname = ${quotedText(user)}`;
  try {
    await admin.open(database);
    await admin.query(`SELECT set_config('umpire.password', coalesce(rolpassword, ''), false) FROM pg_authid ${own};
      ALTER ROLE ${quotedName(user)} PASSWORD '${at.password}'`);
    await session.open(database, user);
    await admin.query(
      `UPDATE pg_authid SET rolpassword = nullif(current_setting('umpire.password'), '') ${own}`,
    );
  } finally {
    admin.close();
  }
}

/** The state that psql keeps between the lines of a script. */
class Psql {
  session: Session;
  database = 'postgres';
  #user = 'postgres';
  /** Set between `\restrict` and `\unrestrict`. */
  #key: string | undefined;
  readonly #at: Login;

  constructor(at: Login) {
    this.#at = at;
    this.session = new Session(at);
  }

  async carryOut(text: string): Promise<void> {
    const command = readPsqlCommand(text);
    if (command.name === 'unrestrict') {
      if (command.argument !== this.#key) throw new Error('\\unrestrict has the wrong key');
      this.#key = undefined;
    } else if (this.#key !== undefined) throw new Error(`${text} is not allowed after \\restrict`);
    else if (command.name === 'restrict') this.#key = command.argument;
    else if (command.name === 'encoding') {
      const error = await this.session.query(
        `SET client_encoding = ${quotedText(command.argument)}`,
      );
      if (error !== undefined) throw new Error(textOf(error));
    } else if (command.name === 'connect') {
      this.database = command.database ?? this.database;
      this.#user = command.user ?? this.#user;
      this.session.close();
      this.session = new Session(this.#at);
      await openAs(this.session, this.#at, this.database, this.#user);
    }
  }
}

/** Resolves with the last database that the script has connected to. Rejects with the first error, and its line. */
export async function runScript(at: Login, script: string): Promise<string> {
  const expected = SIGN_OF_DUMP.test(script) ? EXPECTED_IN_DUMP : HARMLESS;
  const psql = new Psql(at);
  try {
    await psql.session.open(psql.database);
    for (const statement of splitSql(script)) {
      const { text, line } = statement;
      if (text.startsWith('\\')) {
        await psql.carryOut(text).catch((error: unknown) => {
          throw new Error(`at line ${line}: ${messageOf(error)}`);
        });
        continue;
      }
      const error = await attempt(psql.session, statement);
      if (error && !expected.some((one) => one.test(`${errorField(error, 'C')} ${text}`)))
        throw new Error(describeError(error, statement));
      if (at.password !== undefined && CHANGES_OWN_PASSWORD.test(text))
        await psql.session.query(`ALTER ROLE postgres PASSWORD '${at.password}'`);
    }
    return psql.database;
  } finally {
    psql.session.close();
  }
}
