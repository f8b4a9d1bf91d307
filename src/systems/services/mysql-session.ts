/** The harness's own connections to a MySQL or MariaDB server. */
import type * as Driver from 'mysql2/promise';
import { fileOfLibrary } from '../../build/separate-libraries.ts';
import { outside } from '../../harness/world/programs/guest.ts';
import { sharedLibrary } from '../../harness/world/programs/own-library.ts';
import type { Login } from './description.ts';
import { OWN_NAME, textOfValue } from './mysql-packets.ts';

export type RawRow = readonly (Buffer | null)[];

export interface RawResult {
  readonly fields: readonly Driver.FieldPacket[];
  readonly rows: readonly RawRow[];
}

const ANSWER_MS = 60_000;
/** The user `root` may be the application's too, so each session of the harness marks itself with a named lock. */
const OPENING = `SET autocommit = 1; DO GET_LOCK(CONCAT('${OWN_NAME} ', CONNECTION_ID()), 0)`;
/** The end of a query that lists the sessions of all clients but the harness. */
export const OTHERS = `information_schema.PROCESSLIST WHERE COMMAND NOT IN ('Daemon', 'Connect', 'Killed') AND COMMAND NOT LIKE 'Binlog Dump%'
  AND USER NOT IN ('system user', 'event_scheduler', 'unauthenticated user') AND IS_USED_LOCK(CONCAT('${OWN_NAME} ', ID)) IS NULL`;
const NO_SUCH_SESSION = 1094;

let driver: typeof Driver | undefined;

/** All runs can share one instance, because it keeps no state outside of its connections. */
function loadDriver(): typeof Driver {
  driver ??= sharedLibrary(outside(() => fileOfLibrary('mysql2/promise'))) as typeof Driver;
  return driver;
}

export const quotedName = (name: string): string => `\`${name.replaceAll('`', '``')}\``;
/** The server's number of an error, or a negative number or undefined if the connection has failed. */
export const errorNumberOf = (error: unknown): number | undefined =>
  (error as { readonly errno?: number }).errno;

/** Its calls reject with the first error. */
export class Session {
  readonly connection: Driver.Connection;
  isClosed = false;

  private constructor(connection: Driver.Connection) {
    this.connection = connection;
    const end = (): void => {
      this.isClosed = true;
    };
    connection.on('error', end).on('end', end);
  }

  static async open(at: Login, database?: string): Promise<Session> {
    const { host, port, user = 'root', password = '' } = at;
    const connection = await loadDriver().createConnection({
      host,
      port,
      user,
      password,
      ...(database !== undefined && { database }),
      multipleStatements: true,
      // The run has started this server itself.
      allowPublicKeyRetrieval: true,
      connectTimeout: ANSWER_MS,
      enableKeepAlive: false,
      connectAttributes: { program_name: OWN_NAME },
    });
    const session = new Session(connection);
    await session.results(OPENING).catch((error: unknown) => {
      session.close();
      throw error;
    });
    return session;
  }

  /** Resolves with the result of each statement that returns rows. */
  async results(sql: string): Promise<RawResult[]> {
    const options = { sql, rowsAsArray: true, typeCast: false, timeout: ANSWER_MS };
    const [rows, described] = await this.connection.query(options).catch((error: unknown) => {
      if ((error as { readonly sqlState?: string }).sqlState === undefined) this.close();
      throw error;
    });
    // A statement without rows has no fields, although the type says so.
    const fields = Array.isArray(described) ? described : [];
    const isOne = fields[0] !== undefined && !Array.isArray(fields[0]);
    const results = isOne
      ? [{ fields, rows }]
      : fields.map((own, index) => ({ fields: own, rows: (rows as unknown[])[index] }));
    return results.filter((result) => result.fields !== undefined) as unknown as RawResult[];
  }

  /** The rows of the last result, as text. */
  async rows(sql: string): Promise<string[][]> {
    const { rows = [] } = (await this.results(sql)).at(-1) ?? {};
    return rows.map((row) => row.map(textOfValue));
  }

  /** The same rows, by the names of their columns. */
  async records(sql: string): Promise<Record<string, string>[]> {
    const { fields = [], rows = [] } = (await this.results(sql)).at(-1) ?? {};
    return rows.map((row) =>
      Object.fromEntries(fields.map(({ name }, index) => [name, textOfValue(row[index] ?? null)])),
    );
  }

  async value(sql: string): Promise<string | undefined> {
    return (await this.rows(sql))[0]?.[0];
  }

  async isMariaDb(): Promise<boolean> {
    return (await this.value(`SELECT VERSION() LIKE '%MariaDB%'`)) === '1';
  }

  /** Ends the sessions of all other clients, or only their running statements. Resolves with their number. */
  async killOthers(what: 'CONNECTION' | 'QUERY' = 'CONNECTION'): Promise<number> {
    const running = what === 'QUERY' ? ` AND COMMAND IN ('Query', 'Execute')` : '';
    const ids = await this.rows(`SELECT ID FROM ${OTHERS}${running} ORDER BY ID`);
    for (const [id] of ids) {
      await this.results(`KILL ${what} ${id}`).catch((error: unknown) => {
        if (errorNumberOf(error) !== NO_SUCH_SESSION) throw error;
      });
    }
    return ids.length;
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.connection.end().catch(() => this.connection.destroy());
  }
}

export async function inSession<T>(at: Login, use: (session: Session) => Promise<T>): Promise<T> {
  const session = await Session.open(at);
  try {
    return await use(session);
  } finally {
    session.close();
  }
}

/** Runs the statements in a new session, and resolves with the first value of the last result. */
export const askValue = (at: Login, sql: string): Promise<string | undefined> =>
  inSession(at, (session) => session.value(sql));

/** A condition on a column with the name of a database. */
export const IS_NO_SYSTEM_DATABASE = `NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')`;
/** The end of a query that lists the tables of the application. */
export const TABLES = `information_schema.TABLES WHERE TABLE_SCHEMA ${IS_NO_SYSTEM_DATABASE} AND TABLE_TYPE IN ('BASE TABLE', 'SYSTEM VERSIONED')`;
/** An expression for the quoted name of the table in a row of `information_schema`. */
export const TABLE_NAME =
  "CONCAT('`', REPLACE(TABLE_SCHEMA, '`', '``'), '`.`', REPLACE(TABLE_NAME, '`', '``'), '`')";
/** The values of `DATA_TYPE` whose bytes are no text. */
export const BINARY_TYPE = /binary|blob|^bit$|geom|point|linestring|polygon|vector/;
