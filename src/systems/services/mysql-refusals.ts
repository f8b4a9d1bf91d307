/** The commands that make a living MySQL server answer with errors. */
import { counted } from '../../base/counted.ts';
import type { Prng } from '../../base/prng.ts';
import type { CommandsAt, ErrorCommands, Errors, Login } from './description.ts';
import { takingAllSessions } from './full-sessions.ts';
import { OWN_NAME } from './mysql-packets.ts';
import {
  askValue,
  errorNumberOf,
  inSession,
  OTHERS,
  Session,
  TABLE_NAME,
  TABLES,
} from './mysql-session.ts';

const MOST_TABLES = 500;
const MOST_ROWS = 10_000;
const LOCK_ERRORS = { timeout: 1205, deadlock: 1213 };
const DEADLOCK_ATTEMPTS = 6;
/** It is short enough for a statement to time out during the fault. */
const LOCK_TIMEOUT_SECONDS = 1;
const OPENING =
  'SET lock_wait_timeout = 1, innodb_lock_wait_timeout = 1; SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ';
/** The server ends the smaller transaction of a deadlock. These rows make the harness's the larger one, and are never committed. */
const WEIGHT = `CREATE TEMPORARY TABLE mysql.umpire_weight (n INT) ENGINE = InnoDB; BEGIN;
  INSERT INTO mysql.umpire_weight VALUES ${Array(2000).fill('(0)').join()}`;

export const setReadOnly = (isOn: boolean): string =>
  `SET lock_wait_timeout = 5; SET GLOBAL read_only = ${Number(isOn)} /*!80000 , GLOBAL super_read_only = ${Number(isOn)} */`;

async function tablesOf(session: Session): Promise<string[]> {
  const listing = `SELECT ${TABLE_NAME} FROM ${TABLES} ORDER BY 1 LIMIT ${MOST_TABLES}`;
  return (await session.rows(`${OPENING}; ${listing}`)).flat();
}

/** Resolves with the number of the error, if the locks were not free. */
const tryToLock = (session: Session, sql: string): Promise<number | undefined> =>
  session.results(sql).then(
    () => undefined,
    (error: unknown) => {
      if (!Object.values(LOCK_ERRORS).includes(errorNumberOf(error) ?? 0)) throw error;
      return errorNumberOf(error);
    },
  );

const lockAllRows = (tables: readonly string[], ending = ''): string =>
  [
    'DO 0',
    ...tables.map((table) => `SELECT 1 FROM ${table} LIMIT ${MOST_ROWS} FOR UPDATE${ending}`),
  ].join('; ');

/** Locks the free rows of some tables, and half the rows of others. A transaction then also waits at a later statement. */
async function lockSomeRows(
  session: Session,
  tables: readonly string[],
  prng: Prng,
): Promise<void> {
  const first = prng.int(0, tables.length - 1);
  for (const [index, table] of tables.entries()) {
    const share = prng.pick(index === first ? [0.5, 1] : [0, 0, 0.5, 1]);
    if (share === 0) continue;
    const count = Number(
      await session.value(`SELECT COUNT(*) FROM (SELECT 1 FROM ${table} LIMIT ${MOST_ROWS}) found`),
    );
    const limit = share === 1 ? MOST_ROWS : Math.ceil(count * share);
    await tryToLock(session, `SELECT 1 FROM ${table} LIMIT ${limit} FOR UPDATE SKIP LOCKED`);
  }
}

const countOf = async (session: Session, metric: string): Promise<number> =>
  Number(
    await session.value(
      `SELECT \`COUNT\` FROM information_schema.INNODB_METRICS WHERE NAME = '${metric}'`,
    ),
  );

/** A statement is over too soon to meet it. So rows or tables are locked for a moment, and the statements wait. */
const ending =
  (what: 'CONNECTION' | 'QUERY', verb: string, noun: string): CommandsAt =>
  (at, prng) => ({
    start: () =>
      inSession(at, async (session) => {
        const tables = await tablesOf(session);
        await session.results('BEGIN');
        // Reads wait only for the lock of a table.
        if (tables.length > 0 && prng.pick([true, false]))
          await tryToLock(session, `LOCK TABLES ${tables.map((table) => `${table} WRITE`).join()}`);
        else if (tables.length > 0) await lockSomeRows(session, tables, prng);
        await session.results('DO SLEEP(0.2)');
        const count = await session.killOthers(what);
        return count === 0 ? undefined : `${verb} ${counted(count, noun)}`;
      }),
  });

/** A transaction that waits for the first rows may hold one of the others, which the harness asks for next. */
const causingDeadlock: CommandsAt = (at, prng) => ({
  start: () =>
    inSession(at, async (session) => {
      const tables = await tablesOf(session);
      for (let attempt = 0; attempt < DEADLOCK_ATTEMPTS && tables.length > 0; attempt++) {
        await session.results(WEIGHT);
        await lockSomeRows(session, tables, prng);
        await session.results('DO SLEEP(0.15)');
        const before = await countOf(session, 'lock_deadlocks');
        const isVictim = (await tryToLock(session, lockAllRows(tables))) === LOCK_ERRORS.deadlock;
        const count = (await countOf(session, 'lock_deadlocks')) - before - Number(isVictim);
        await session.results('ROLLBACK; DROP TEMPORARY TABLE mysql.umpire_weight');
        if (count > 0) return `has rolled back ${counted(count, 'transaction')} in a deadlock`;
      }
      return undefined;
    }),
});

/** The stock timeout is 50 s. A session takes it over when it begins, so the sessions are ended when it changes. */
function holdingLocks(at: Login, prng: Prng): ErrorCommands {
  const mark = `'${OWN_NAME} holds rows'`;
  let holder: Session | undefined;
  let tables: readonly string[] = [];
  let usualSeconds = 0;
  let before = 0;
  const setTimeoutTo = async (session: Session, seconds: number): Promise<void> => {
    if (usualSeconds <= LOCK_TIMEOUT_SECONDS) return;
    await session.results(`SET GLOBAL innodb_lock_wait_timeout = ${seconds}`);
    await session.killOthers();
  };
  return {
    async start() {
      holder = await Session.open(at);
      tables = await tablesOf(holder);
      before = await countOf(holder, 'lock_timeouts');
      usualSeconds = Number(await holder.value('SELECT @@GLOBAL.innodb_lock_wait_timeout'));
      await setTimeoutTo(holder, LOCK_TIMEOUT_SECONDS);
      await holder.results(`DO GET_LOCK(${mark}, 0); BEGIN`);
      if (tables.length > 0) await lockSomeRows(holder, tables, prng);
      await holder.results('DO SLEEP(0.5)');
      return undefined;
    },
    async catch() {
      const session = holder as Session;
      const count = (await countOf(session, 'lock_timeouts')) - before;
      if (count > 0) return `has let ${counted(count, 'statement')} time out at a lock`;
      if ((await countOf(session, 'lock_row_lock_current_waits')) === 0)
        await tryToLock(session, lockAllRows(tables, ' SKIP LOCKED'));
      return undefined;
    },
    async heal() {
      holder?.close();
      await inSession(at, (session) => setTimeoutTo(session, usualSeconds));
    },
    trial: async () =>
      (await askValue(at, `SELECT IS_FREE_LOCK(${mark})`)) === '1'
        ? undefined
        : 'its rows are locked',
  };
}

/** In MariaDB, `read_only` does not apply to an administrator. */
const ONLY_ADMINISTRATORS = `SELECT VERSION() LIKE '%MariaDB%' AND MIN(USER = 'root') FROM ${OTHERS}`;

export const mysqlRefusals = (): Errors => ({
  'read-only': (at) => ({
    start: () =>
      inSession(at, async (session) => {
        if ((await session.value(ONLY_ADMINISTRATORS)) === '1')
          throw new Error('its clients log in as root, whose writes MariaDB never refuses');
        await session.results(setReadOnly(true));
        return undefined;
      }),
    heal: () => askValue(at, setReadOnly(false)),
    trial: async () =>
      (await askValue(at, "SELECT CONCAT(@@read_only) IN ('1', 'ON')")) === '1'
        ? 'it is read-only'
        : undefined,
  }),
  cancel: ending('QUERY', 'has cancelled', 'statement'),
  terminate: ending('CONNECTION', 'has ended', 'session'),
  deadlock: causingDeadlock,
  'lock-timeout': holdingLocks,
  full: (at) =>
    takingAllSessions({
      tooMany: /Too many connections/,
      open: () => Session.open(at),
      async endOthers(session) {
        const count = await session.killOthers();
        await session.results('DO SLEEP(0.02)');
        return count;
      },
    }),
});
