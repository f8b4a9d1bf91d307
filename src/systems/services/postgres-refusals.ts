/** The commands that make a living PostgreSQL server answer with errors. */
import { counted } from '../../base/counted.ts';
import { messageOf } from '../../base/thrown.ts';
import type {
  HostAndPort,
  RefusalCommands,
  Refusals,
} from '../../harness/interfaces/service-program.ts';
import { errorField, OWN_NAME } from './postgres-protocol.ts';
import { Session, textOf } from './postgres-session.ts';

const OTHERS = `pg_stat_activity WHERE backend_type = 'client backend' AND application_name <> '${OWN_NAME}'`;
const READ_ONLY = '25006';
const TOO_MANY = /too many clients/;
const SESSIONS_MAX = 1000;
/** A client may take the place of its ended session before the fault does. */
const FILL_ROUNDS = 3;

/** A statement is over too soon to meet it. So the tables are locked for a moment, and the statements wait. */
const lockTables = (
  mode: string,
): string => `SET statement_timeout = 0; SET lock_timeout = 50; BEGIN;
DO $$ DECLARE name regclass; BEGIN
  FOR name IN SELECT oid FROM pg_class WHERE relkind IN ('r', 'p') AND relpersistence <> 't' AND oid >= 16384 ORDER BY oid LIMIT 500 LOOP
    BEGIN EXECUTE format('LOCK ONLY %s IN ${mode} MODE', name); EXCEPTION WHEN OTHERS THEN NULL; END;
  END LOOP;
END $$; SELECT pg_sleep(0.2)`;

/** `database` returns the name of the one that the nodes use. */
export function postgresRefusals(database: () => string): Refusals {
  async function inSession<T>(at: HostAndPort, use: (session: Session) => Promise<T>): Promise<T> {
    const session = new Session(at);
    try {
      await session.open(database());
      return await use(session);
    } finally {
      session.close();
    }
  }
  /** Resolves with the number of rows of the last statement. */
  const run = (at: HostAndPort, ...statements: readonly string[]): Promise<number> =>
    inSession(at, async (session) => {
      for (const statement of statements) {
        const error = await session.query(statement);
        if (error !== undefined) throw new Error(textOf(error));
      }
      return session.rowCount;
    });
  const ending =
    (select: string, verb: string, noun: string): Refusals['cancel'] =>
    (at, prng) => ({
      async start() {
        // In the first mode reads pass, so a transaction also stops at a later statement.
        const mode = prng.pick(['EXCLUSIVE', 'ACCESS EXCLUSIVE']);
        const count = await run(at, lockTables(mode), select);
        return count === 0 ? undefined : `${verb} ${counted(count, noun)}`;
      },
    });
  return {
    'read-only': (at) => {
      const alter = (change: string): Promise<undefined> =>
        run(at, `ALTER SYSTEM ${change}`, 'SELECT pg_reload_conf()').then(() => undefined);
      return {
        start: () => alter('SET default_transaction_read_only = on'),
        heal: () => alter('RESET default_transaction_read_only'),
        trial: () =>
          inSession(at, async (session) => {
            const error = await session.query('DELETE FROM pg_description WHERE false');
            if (error !== undefined && errorField(error, 'C') !== READ_ONLY)
              throw new Error(textOf(error));
            return error && textOf(error);
          }),
      };
    },
    cancel: ending(
      `SELECT pg_cancel_backend(pid) FROM ${OTHERS} AND state = 'active'`,
      'has cancelled',
      'statement',
    ),
    terminate: ending(`SELECT pg_terminate_backend(pid) FROM ${OTHERS}`, 'has ended', 'session'),
    full: (at) => takingAllSessions(at, database()),
  };
}

/** A pool that has its connections would notice nothing, so the sessions of the nodes are ended. */
function takingAllSessions(at: HostAndPort, database: string): RefusalCommands {
  const held: Session[] = [];
  let isHealed = false;
  /** Resolves with the server's error, if it has no place left. */
  const takeOne = async (): Promise<string | undefined> => {
    const session = new Session(at);
    try {
      await session.open(database);
    } catch (error) {
      if (TOO_MANY.test(messageOf(error))) return messageOf(error);
      throw error;
    }
    if (isHealed) session.close();
    else held.push(session);
    return undefined;
  };
  const takeAll = async (): Promise<string | undefined> => {
    while (held.length < SESSIONS_MAX) {
      const error = await takeOne();
      if (error !== undefined || isHealed) return error;
    }
    throw new Error(`it accepts more than ${SESSIONS_MAX} sessions`);
  };
  return {
    async start() {
      for (let round = 0; round < FILL_ROUNDS; round++) {
        await takeAll();
        await held[0]?.query(`SELECT pg_terminate_backend(pid) FROM ${OTHERS}`);
        if (!held[0]?.rowCount) break;
        await held[0].query('SELECT pg_sleep(0.02)');
      }
      return undefined;
    },
    async heal() {
      isHealed = true;
      for (const session of held.splice(0)) session.close();
    },
    trial: takeAll,
  };
}
