/**
 * Dumps the databases and accounts of a MySQL server as a list of statements. `mysqldump` cannot do that here: it is no part of the
 * server's package, and runs neither in a simulation nor for a server in an image.
 */
import { shortened } from '../../base/plain-text.ts';
import { messageOf } from '../../base/thrown.ts';
import type { Migrator } from './migration-run.ts';
import { APP, OWN_ACCOUNTS } from './mysql-accounts.ts';
import {
  BINARY_TYPE,
  IS_NO_SYSTEM_DATABASE,
  inSession,
  quotedName,
  type Session,
} from './mysql-session.ts';

/** The stock limit of a statement is 16 MB or more. */
const INSERT_CHARACTERS = 500_000;
const PLAIN_MODE = `SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO'`;
const OPENING = `${PLAIN_MODE}, time_zone = '+00:00', foreign_key_checks = 0`;

async function rowsOf(session: Session, table: string): Promise<string[]> {
  const { connection } = session;
  const columns = await session.rows(`SELECT COLUMN_NAME, DATA_TYPE FROM information_schema.COLUMNS
    WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = ${connection.escape(table)} AND coalesce(GENERATION_EXPRESSION, '') = ''
    ORDER BY ORDINAL_POSITION`);
  const names = columns.map(([name = '']) => quotedName(name));
  // The text of a FLOAT has only six digits.
  const read = names.map((name, index) =>
    columns[index]?.[1] === 'float' ? `${name} + 0e0` : name,
  );
  const isBinary = columns.map(([, type = '']) => BINARY_TYPE.test(type));
  const [result] = await session.results(`SELECT ${read.join()} FROM ${quotedName(table)}`);
  const batches: string[] = [];
  for (const row of result?.rows ?? []) {
    const values = row.map((bytes, index) =>
      connection.escape(isBinary[index] ? bytes : bytes?.toString()),
    );
    const hasRoom = (batches.at(-1)?.length ?? Infinity) < INSERT_CHARACTERS;
    const start = hasRoom
      ? `${batches.pop()},`
      : `INSERT INTO ${quotedName(table)} (${names.join()}) VALUES `;
    batches.push(`${start}(${values.join()})`);
  }
  return batches;
}

/** `listing` returns the kind and the name of each object. */
async function programsOf(session: Session, listing: string): Promise<string[]> {
  const statements: string[] = [];
  for (const [kind, name = ''] of await session.rows(listing)) {
    const [row = []] = await session.rows(`SHOW CREATE ${kind} ${quotedName(name)}`);
    const text = row.find((one) => one.startsWith('CREATE ')) as string;
    statements.push(`SET sql_mode = '${row[1]}'`, text, PLAIN_MODE);
  }
  return statements;
}

/** A view comes after the views that it names. */
function inOrderOfUse(views: Map<string, string>): string[] {
  const ordered: string[] = [];
  const add = (name: string, text: string): void => {
    views.delete(name);
    for (const [other, otherText] of views) if (text.includes(other)) add(other, otherText);
    ordered.push(text);
  };
  for (const [name, text] of views) add(name, text);
  return ordered;
}

/** Returns the statements for its tables, and those that have to follow the tables of all databases. */
async function databaseOf(
  session: Session,
  name: string,
  hasEvents: boolean,
): Promise<{ readonly first: string[]; readonly last: string[] }> {
  const use = `USE ${quotedName(name)}`;
  const creation = async (what: string): Promise<string> =>
    (await session.rows(`SHOW CREATE ${what}`))[0]?.[1] as string;
  const first = [`DROP DATABASE IF EXISTS ${quotedName(name)}`];
  first.push(await creation(`DATABASE ${quotedName(name)}`), use);
  const views = new Map<string, string>();
  const tables =
    await session.rows(`${use}; SELECT TABLE_NAME, TABLE_TYPE FROM information_schema.TABLES
    WHERE TABLE_SCHEMA = DATABASE() ORDER BY TABLE_TYPE <> 'SEQUENCE', TABLE_NAME`);
  for (const [table = '', type] of tables) {
    const text = await creation(`TABLE ${quotedName(table)}`);
    if (type === 'VIEW') views.set(quotedName(table), text);
    else first.push(text, ...(await rowsOf(session, table)));
  }
  const routines = `SELECT ROUTINE_TYPE, ROUTINE_NAME FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = DATABASE() ORDER BY 1, 2`;
  const triggers = `SELECT 'TRIGGER', TRIGGER_NAME FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = DATABASE() ORDER BY ACTION_ORDER, 2`;
  const events = `SELECT 'EVENT', EVENT_NAME FROM information_schema.EVENTS WHERE EVENT_SCHEMA = DATABASE() ORDER BY 2`;
  first.push(...(await programsOf(session, routines)));
  const last = [use, ...inOrderOfUse(views), ...(await programsOf(session, triggers))];
  if (hasEvents) last.push(...(await programsOf(session, events)));
  return { first, last };
}

async function accountsOf(session: Session): Promise<string[]> {
  const creations: string[] = [];
  const grants: string[] = [];
  const listing = `${PLAIN_MODE} /*!80017 , print_identified_with_as_hex = ON */; SELECT User, Host FROM ${OWN_ACCOUNTS} ORDER BY 1, 2`;
  for (const [user = '', host = ''] of await session.rows(listing)) {
    // A role of MariaDB has no host.
    const account = host === '' ? quotedName(user) : `${quotedName(user)}@${quotedName(host)}`;
    const creation =
      host === '' ? `CREATE ROLE ${account}` : await session.value(`SHOW CREATE USER ${account}`);
    creations.push(
      `DROP ${host === '' ? 'ROLE' : 'USER'} IF EXISTS ${account}`,
      creation as string,
    );
    grants.push(...(await session.rows(`SHOW GRANTS FOR ${account}`)).flat());
  }
  return [...creations, ...grants];
}

export const databasesOf = async (session: Session): Promise<string[]> =>
  (
    await session.rows(
      `SELECT SCHEMA_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME ${IS_NO_SYSTEM_DATABASE} ORDER BY 1`,
    )
  ).flat();

/** A replica does not run the scheduled events of its primary. */
export async function dumpOf(session: Session, { hasEvents = true } = {}): Promise<string[]> {
  await session.results(OPENING);
  const databases = [];
  for (const name of await databasesOf(session))
    databases.push(await databaseOf(session, name, hasEvents));
  return [
    OPENING,
    ...databases.flatMap(({ first }) => first),
    ...databases.flatMap(({ last }) => last),
    ...(await accountsOf(session)),
  ];
}

export async function loadDump(session: Session, statements: readonly string[]): Promise<void> {
  for (const statement of statements) {
    await session.results(statement).catch((cause: unknown) => {
      const start = shortened(statement.split('(', 1).join(), 80);
      throw new Error(`at ${start}: ${messageOf(cause)}`, { cause });
    });
  }
}

const isOwnWork = (statement: string): boolean =>
  statement.startsWith('CREATE ') && !statement.startsWith(`CREATE DATABASE ${quotedName(APP)}`);

export const mysqlMigrator: Migrator = {
  caller: 'mysql()',
  variablesOf: ({ host, port, password }) => ({
    MYSQL_HOST: host,
    MYSQL_TCP_PORT: `${port}`,
    MYSQL_PWD: password,
  }),
  async dump(at) {
    const statements = await inSession(at, dumpOf);
    return statements.some(isOwnWork) ? JSON.stringify(statements) : undefined;
  },
  load: (at, dump) => inSession(at, (session) => loadDump(session, JSON.parse(dump))),
};
