/** The commands that make a living PostgreSQL server answer with errors, or late. */
import { counted } from '../../base/counted.ts';
import type { HostAndPort } from '../../harness/interfaces/node-address.ts';
import type { CommandsAt, ErrorCommands, Errors } from './description.ts';
import { takingAllSessions } from './full-sessions.ts';
import { OWN_NAME } from './postgres-protocol.ts';
import { REQUIRE_HOT_STANDBY } from './postgres-replication.ts';
import { inSession, OTHERS, runStatements, Session, textOf } from './postgres-session.ts';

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
END $$; SELECT string_agg(pid::text, ',') FROM ${STALLED}`;

/**
 * For a moment, it ends the wait of each commit except those of these sessions. Such a commit succeeds. No setting could do that,
 * because a role, a session or a transaction may override it. A second signal could cancel the next statement.
 */
const releaseAllBut = (pids: string): string => `DO $$ DECLARE waiter record; BEGIN
  FOR attempt IN 1..10 LOOP
    FOR waiter IN SELECT pid, backend_xid::text AS xid FROM ${STALLED} AND pid NOT IN (${pids}) LOOP
      CONTINUE WHEN current_setting('umpire.p' || waiter.pid, true) = waiter.xid;
      PERFORM pg_cancel_backend(waiter.pid), set_config('umpire.p' || waiter.pid, waiter.xid, false);
    END LOOP;
    PERFORM pg_sleep(0.005), pg_stat_clear_snapshot();
  END LOOP;
END $$`;

/** A server that finds this file at its start is a standby. */
const SIGNAL_STANDBY = `DO $$ BEGIN
  EXECUTE format('COPY (SELECT WHERE false) TO %L', current_setting('data_directory') || '/standby.signal');
END $$`;

/** `database` returns the name of the one that the nodes use. */
export function postgresRefusals(database: () => string): Errors {
  /** Resolves with the number of rows of the last statement. */
  const run = async (at: HostAndPort, ...statements: readonly string[]): Promise<number> =>
    (await runStatements(at, database(), ...statements)).rowCount;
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
  const askForStandby = async (at: HostAndPort): Promise<string | undefined> =>
    (await run(at, 'SELECT WHERE pg_is_in_recovery()')) === 0 ? undefined : 'it is a standby';
  return {
    'read-only': (at) => ({
      start: () => run(at, REQUIRE_HOT_STANDBY, SIGNAL_STANDBY).then(() => undefined),
      needsRestart: true,
      heal: () =>
        run(at, 'SET statement_timeout = 0', 'SELECT pg_promote() WHERE pg_is_in_recovery()'),
      trial: () => askForStandby(at),
    }),
    stall: (at) => stallingCommits(at, database()),
    cancel: ending(
      `SELECT pg_cancel_backend(pid) FROM ${OTHERS} AND state = 'active'`,
      'has cancelled',
      'statement',
    ),
    terminate: ending(`SELECT pg_terminate_backend(pid) FROM ${OTHERS}`, 'has ended', 'session'),
    full: (at) =>
      takingAllSessions({
        tooMany: /too many clients/,
        async open() {
          const session = new Session(at);
          await session.open(database());
          return session;
        },
        async endOthers(session) {
          await session.query(`SELECT pg_terminate_backend(pid) FROM ${OTHERS}`);
          const count = session.rowCount;
          if (count > 0) await session.query('SELECT pg_sleep(0.02)');
          return count;
        },
      }),
  };
}

/** A commit that waits for a synchronous standby keeps its locks, and its rows stay invisible. No such standby exists. */
function stallingCommits(at: HostAndPort, database: string): ErrorCommands {
  let isHealed = false;
  let releasing: Promise<unknown> | undefined;
  const alterSystem = async (change: string): Promise<undefined> => {
    await runStatements(at, database, `ALTER SYSTEM ${change}`, 'SELECT pg_reload_conf()');
  };
  const releaseLaterCommits = (pids: string): Promise<void> =>
    inSession(at, database, async (session) => {
      await session.query('SET statement_timeout = 0');
      while (!isHealed) {
        const error = await session.query(releaseAllBut(pids));
        if (error !== undefined) throw new Error(textOf(error));
      }
    });
  return {
    start: () => alterSystem(`SET synchronous_standby_names = '${OWN_NAME}'`),
    async catch() {
      const { value: pids } = await runStatements(at, database, AWAIT_STALL);
      if (!/^\d/.test(pids)) return undefined;
      // In a script, another fault may stop the server. That ends the stall too.
      releasing = releaseLaterCommits(pids).catch(() => {});
      return `has stalled the commit of ${counted(pids.split(',').length, 'transaction')}`;
    },
    async heal() {
      isHealed = true;
      await releasing;
      await alterSystem('RESET synchronous_standby_names');
    },
    async trial() {
      const isAwaited = `current_setting('synchronous_standby_names') = '${OWN_NAME}'`;
      const question = `SELECT WHERE ${isAwaited} OR EXISTS (SELECT FROM ${STALLED})`;
      const { rowCount } = await runStatements(at, database, question);
      return rowCount === 0 ? undefined : 'commits wait for a standby';
    },
  };
}
