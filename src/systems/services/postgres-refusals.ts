/** The commands that make a living PostgreSQL server answer with errors, or late. */
import { counted } from '../../base/counted.ts';
import { messageOf } from '../../base/thrown.ts';
import type {
  CommandsAt,
  HostAndPort,
  RefusalCommands,
  Refusals,
} from '../../harness/interfaces/service-program.ts';
import { errorField, OWN_NAME } from './postgres-protocol.ts';
import { inSession, Session, textOf } from './postgres-session.ts';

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

const STALLED = `${OTHERS} AND wait_event = 'SyncRep'`;
/** It returns soon after the first commit has stalled, so that few others stall with it. */
const AWAIT_STALL = `SET statement_timeout = 0; DO $$ BEGIN
  FOR attempt IN 1..50 LOOP
    EXIT WHEN EXISTS (SELECT FROM ${STALLED});
    PERFORM pg_sleep(0.005), pg_stat_clear_snapshot();
  END LOOP;
END $$; SELECT FROM ${STALLED}`;

/** `database` returns the name of the one that the nodes use. */
export function postgresRefusals(database: () => string): Refusals {
  /** Resolves with the number of rows of the last statement. */
  const run = (at: HostAndPort, ...statements: readonly string[]): Promise<number> =>
    inSession(at, database(), async (session) => {
      for (const statement of statements) {
        const error = await session.query(statement);
        if (error !== undefined) throw new Error(textOf(error));
      }
      return session.rowCount;
    });
  const ending =
    (select: string, verb: string, noun: string): CommandsAt =>
    (at, prng) => ({
      async start() {
        // In the first mode reads pass, so a transaction also stops at a later statement.
        const mode = prng.pick(['EXCLUSIVE', 'ACCESS EXCLUSIVE']);
        const count = await run(at, lockTables(mode), select);
        return count === 0 ? undefined : `${verb} ${counted(count, noun)}`;
      },
    });
  const alterSystem = async (
    at: HostAndPort,
    ...changes: readonly string[]
  ): Promise<undefined> => {
    await run(at, ...changes.map((change) => `ALTER SYSTEM ${change}`), 'SELECT pg_reload_conf()');
  };
  /** It affects only new sessions, for as long as they live. The commit is flushed, so that no power loss undoes a heal. */
  const alterNewSessions = (at: HostAndPort, change: string): Promise<number> =>
    run(
      at,
      `BEGIN READ WRITE; SET LOCAL synchronous_commit = local; ALTER ROLE ALL ${change}; COMMIT`,
    );
  const tryWrite = (at: HostAndPort): Promise<string | undefined> =>
    inSession(at, database(), async (session) => {
      const error = await session.query('DELETE FROM pg_description WHERE false');
      if (error !== undefined && errorField(error, 'C') !== READ_ONLY)
        throw new Error(textOf(error));
      return error && textOf(error);
    });
  return {
    'read-only': (at) => ({
      start: () => alterSystem(at, 'SET default_transaction_read_only = on'),
      heal: () => alterSystem(at, 'RESET default_transaction_read_only'),
      trial: () => tryWrite(at),
    }),
    // A primary becomes a standby only by a restart. Clients that reconnect before its address has moved reach it again, and stay.
    failover: (at) => ({
      async start() {
        await alterNewSessions(at, 'SET default_transaction_read_only = on');
        return undefined;
      },
      async catch() {
        const count = await run(at, `SELECT pg_terminate_backend(pid) FROM ${OTHERS}`);
        if (count === 0) return undefined;
        return `has ended ${counted(count, 'session')}, and those that begin now stay read-only for good`;
      },
      heal: () => alterNewSessions(at, 'RESET default_transaction_read_only'),
      trial: () => tryWrite(at),
    }),
    // A commit that waits for a synchronous standby keeps its locks, and its rows stay invisible. No such standby exists.
    stall: (at) => ({
      start: () => alterSystem(at, `SET synchronous_standby_names = '${OWN_NAME}'`),
      async catch() {
        const count = await run(at, AWAIT_STALL);
        if (count === 0) return undefined;
        // Later commits do not wait, and the stalled ones go on waiting.
        await alterSystem(at, 'SET synchronous_commit = local');
        return `has stalled the commit of ${counted(count, 'transaction')}`;
      },
      heal: () => alterSystem(at, 'RESET synchronous_standby_names', 'RESET synchronous_commit'),
      async trial() {
        const isAwaited = `current_setting('synchronous_standby_names') = '${OWN_NAME}'`;
        const count = await run(at, `SELECT WHERE ${isAwaited} OR EXISTS (SELECT FROM ${STALLED})`);
        return count === 0 ? undefined : 'commits wait for a standby';
      },
    }),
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
