/** PostgreSQL as a service that an application under test uses. */

import type { ServiceFault } from '../../harness/define/checked-names.ts';
import { PRELOAD } from '../../harness/interfaces/group.ts';
import type { UsedService } from '../../harness/interfaces/used-service.ts';
import { checkOptionsBy } from '../../harness/support/arguments.ts';
import { installAdvice } from '../../harness/support/install-advice.ts';
import { mayStoreData } from '../../harness/support/service-files.ts';
import { shellWord } from '../../harness/support/shell-word.ts';
import { MOUNT } from '../../harness/world/container/agent-protocol.ts';
import type { ServiceAccess } from './access.ts';
import type { SimulatedServer } from './controls.ts';
import {
  COPY_DATA,
  type CommandsAt,
  type DatabaseDetails,
  type Login,
  randomPassword,
  type ServerOptions,
} from './description.ts';
import { MigratedData, type MigrateOptions, migrateRules } from './migration.ts';
import { orphanNoteOf, type Remedies } from './orphan-notes.ts';
import { POOLER, type PoolerOption, pgbouncer, pooledOrphanNoteOf } from './pgbouncer.ts';
import { followRows } from './postgres-changes.ts';
import { postgresMigrator } from './postgres-dump.ts';
import { postgresMeaningOf, postgresProtocol } from './postgres-protocol.ts';
import { GREATEST_KEY_SQL, postgresQueries } from './postgres-queries.ts';
import { postgresRefusals } from './postgres-refusals.ts';
import {
  CLONE,
  isSynchronous,
  postgresReplication,
  REPLICATION_SETTINGS,
} from './postgres-replication.ts';
import { runScript } from './postgres-script.ts';
import { inSession } from './postgres-session.ts';
import {
  type CommonServiceOptions,
  commonOptionsOf,
  DATABASE_RULES,
  DETAILS,
  SETTINGS,
  service,
  TEXT,
} from './service.ts';

/** The options of `postgres`. */
export interface PostgresOptions extends CommonServiceOptions, MigrateOptions {
  /** SQL that runs once, after `migrate` and before the nodes start. It can be a plain-text dump from `pg_dump`. */
  readonly schema?: string;
  /**
   * The number of streaming replicas, up to 4. Connect to them with `readUrl`. Replication is asynchronous unless you change that in
   * `settings`. Default: 0.
   */
  readonly replicas?: number;
  /**
   * Puts PgBouncer in front of the primary, so that `url` connects through it. Pass a pool mode, or an object with `pgbouncer.ini`
   * settings.
   */
  readonly pooler?: PoolerOption;
  /** Settings for `postgresql.conf`, such as `{ max_connections: 200 }`. */
  readonly settings?: Readonly<Record<string, string | number>>;
}

/** Where installations lie that are not in the PATH: conda, Homebrew, Red Hat and Debian. A later folder wins, and so does a later version. */
const USUAL_FOLDERS = [
  '"$HOME"/miniforge3/bin "$HOME"/miniconda3/bin "$HOME"/micromamba/bin',
  '/home/linuxbrew/.linuxbrew/opt/postgresql*/bin /usr/local/opt/postgresql*/bin /opt/homebrew/opt/postgresql*/bin',
  '/usr/local/bin /usr/pgsql-[1-9][0-9]/bin /usr/lib/postgresql/[1-9][0-9]/bin',
].join(' ');

/** Puts the first complete installation at the front of the PATH. Client packages, such as Homebrew's libpq, have initdb but no server. */
const FIND = `set -e
usual=
for folder in ${USUAL_FOLDERS}; do usual=$folder:$usual; done
folders=$PATH:$usual
until folder=\${folders%%:*} && [ -x "$folder/postgres" ] && [ -x "$folder/initdb" ]; do
  folders=\${folders#*:}
  [ -z "$folders" ] || continue
  echo 'error: the PostgreSQL server is not installed. Give postgres() an image, or ${installAdvice('PostgreSQL')}' >&2
  exit 1
done
PATH=$folder:$PATH`;

/** The server keeps only a hash of the password. Every client knows the method `password`, and the connection stays on this host. */
const installScript = (mayReplicate: boolean): string => `${FIND}
if [ ! -e "$PGDATA" ]; then
  auth=trust
  [ -z "$UMPIRE_PASSWORD" ] || auth=password
  echo "$UMPIRE_PASSWORD" | initdb --no-sync --auth=$auth \${UMPIRE_PASSWORD:+--pwfile=/dev/stdin} \\
    --username=postgres --encoding=UTF8 --locale=C --wal-segsize=1 >/dev/null
  echo "host all all all $auth${mayReplicate ? '\nhost replication all all $auth' : ''}" >>"$PGDATA/pg_hba.conf"
fi`;

/** A role that the schema has made without a password could not log in otherwise. */
const sharePassword = (password: string): string => `DO $$ DECLARE name name; BEGIN
  FOR name IN SELECT rolname FROM pg_authid WHERE rolcanlogin AND rolpassword IS NULL LOOP
    EXECUTE format('ALTER ROLE %I PASSWORD %L', name, '${password}');
  END LOOP;
END $$`;

const askKeepAliveMs = (at: Login, database: string): Promise<number> =>
  inSession(at, database, async (session) => {
    await session.query('SHOW tcp_keepalives_idle');
    return 1000 * Number(session.value);
  });

const askClockMs = (at: Login): Promise<number> =>
  inSession(at, 'postgres', async (session) => {
    await session.query('SELECT extract(epoch FROM clock_timestamp())');
    return 1000 * Number(session.value);
  });

/** The details of an error have rows, and so does a failed statement of a dump. */
const LOG_WITHOUT_ROWS = { log_error_verbosity: 'terse', log_min_error_statement: 'panic' };

const REMEDIES: Remedies = {
  ofSessions:
    'By default PostgreSQL notices a dead client only after two hours. Set tcp_keepalives_idle: 10 in `settings` of postgres(), and in production',
  ofTransactions: "idle_in_transaction_session_timeout: '10s'",
};

/**
 * After a kill, the pid in the lock file may belong to another process. SIGTERM becomes the fast shutdown that service managers use,
 * because the server would otherwise wait for all clients to leave.
 */
const startScript = (
  mayReplicate: boolean,
): string => `${installScript(mayReplicate)}${mayReplicate ? CLONE : ''}
rm -f "$PGDATA/postmaster.pid"
[ -z "$${PRELOAD}" ] || LD_PRELOAD=$${PRELOAD} exec postgres -k '' "$@"
postgres -k '' "$@" &
trap 'kill -INT $!; wait $!; exit' TERM
wait $!`;

/**
 * A server maps only shared memory that it has made. The inode of a System V segment is its id. The control segment, which begins
 * with the number 0x9a503d32, also has the numbers of the segments that no process had mapped.
 */
const REMOVE_SHARED_MEMORY = `while read -r _ _ _ _ inode path _; do
  case $path in
    /SYSV*) echo "segment $inode" ;;
    /dev/shm/PostgreSQL.*) echo "file $path" ;;
  esac
done | sort -u | while read -r kind name; do
  if [ "$kind" = segment ]; then
    ipcrm -m "$name"
    continue
  fi
  if [ "$(od -An -tx4 -N4 "$name")" = ' 9a503d32' ]; then
    for number in $(od -An -tu4 "$name"); do
      [ ! -e "/dev/shm/PostgreSQL.$number" ] || rm -f "/dev/shm/PostgreSQL.$number"
    done
  fi
  rm -f "$name"
done`;

/** PostgreSQL refuses to run as root. */
export const openScript = (
  database: string,
  user = 'postgres',
): string => `# Opens the kept data with psql, which gets the arguments of this script.
${FIND}
stop() { $as pg_ctl -D "$copy/data/main" -m immediate stop; }
${COPY_DATA}
rm -f "$copy/data/main/postmaster.pid"
echo 'local all all trust' >"$copy/data/main/pg_hba.conf"
chmod -R go= "$copy"
if [ "$(id -u)" = 0 ]; then chown -R nobody "$copy"; as='setpriv --reuid nobody --clear-groups'; fi
(cd "$copy"; $as pg_ctl -D data/main -o "-k $copy -h ''" -l log -s -w start || { cat log >&2; exit 1; })
PGDATABASE=${shellWord(database)} psql -h "$copy" -U ${shellWord(user)} "$@"`;

/**
 * Starts a real PostgreSQL server for the system under test. The user and the database are `postgres`, and `url` contains the password.
 *
 * @example
 * ```ts
 * import { postgres } from 'umpire/services';
 * export const uses = { db: postgres({ schema: 'CREATE TABLE charges (order_id INT)' }) };
 * ```
 */
export function postgres(
  options: PostgresOptions = {},
): UsedService<ServiceAccess, SimulatedServer> {
  checkOptionsBy('postgres', options, {
    ...DATABASE_RULES,
    ...migrateRules(options),
    schema: TEXT,
    pooler: POOLER,
    settings: SETTINGS,
  });
  const { image, schema = '', settings = {}, replicas = 0, pooler } = options;
  const hasReplicas = replicas > 0;
  const mayReplicate = image === undefined;
  const all = {
    ...(mayStoreData() ? {} : LOG_WITHOUT_ROWS),
    ...(hasReplicas && REPLICATION_SETTINGS),
    ...settings,
  };
  const flags = Object.entries(all).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
  let database = 'postgres';
  const migrated = new MigratedData(options, postgresMigrator);
  const { stall, ...refusals } = postgresRefusals(() => database);
  const queriesOf = new WeakMap<Login, ReturnType<typeof postgresQueries>>();
  const details: DatabaseDetails = {
    makePassword: randomPassword,
    removeSharedMemory: REMOVE_SHARED_MEMORY,
    keepAliveMs: (at) => askKeepAliveMs(at, database),
    greatestKeyQuery: GREATEST_KEY_SQL,
    followChanges: followRows,
    meaningOf: postgresMeaningOf,
    openScript: () => openScript(database),
    orphanNote: (orphans) =>
      pooler
        ? pooledOrphanNoteOf(orphans)
        : orphanNoteOf(orphans, Number(settings.max_connections ?? 100), REMEDIES),
    stepped: {
      versionScript: `${FIND}\ncommand -v postgres; postgres --version`,
      installScript: installScript(mayReplicate),
      stopSignal: 'SIGINT',
      dataVersion: () => migrated.version,
    },
  };
  const empty: ServerOptions = {
    port: 5432,
    protocol: postgresProtocol,
    variable: 'DATABASE_URL',
    query: (at, sql) =>
      queriesOf.getOrInsertComputed(at, () => postgresQueries(() => database))(at, sql),
    clock: askClockMs,
    program: ({ host, port, password = '' }: Login) => ({
      command: ['sh', '-c', startScript(mayReplicate), 'sh', ...flags, '-h', host, '-p', `${port}`],
      environment: {
        PGDATA: `${image === undefined ? '.' : MOUNT}/data/main`,
        UMPIRE_PASSWORD: password,
      },
      ...(image === undefined ? { refusesRoot: true } : { user: 'postgres' }),
    }),
    url: ({ host, port, password }: Login) =>
      `postgres://postgres${password ? `:${password}` : ''}@${host}:${port}/${encodeURIComponent(database)}`,
    ping: (at) => runScript(at, ''),
  };
  const ofDatabase = {
    [DETAILS]: {
      ...details,
      replication: postgresReplication(replicas, isSynchronous(settings)),
      pooler: pooler && pgbouncer(pooler),
    },
  };
  const described = service({
    ...empty,
    ...ofDatabase,
    ...commonOptionsOf(options),
    errors: {
      ...refusals,
      // This fault needs the setting for itself.
      ...(!(hasReplicas && 'synchronous_standby_names' in settings) && { stall }),
    } as Record<ServiceFault, CommandsAt>,
    async setup(at: Login) {
      await migrated.load(at);
      database = await runScript(at, schema).catch((cause: Error) => {
        throw new Error(`its \`schema\` failed ${cause.message}`, { cause });
      });
      if (at.password !== undefined) await runScript(at, sharePassword(at.password));
      // The schema has to outlast a power loss, also with synchronous_commit=off.
      await runScript(at, 'CHECKPOINT');
    },
  });
  return migrated.addTo(described, { ...empty, ...details, image });
}
