/** PostgreSQL as a service that an application under test uses. */
import { PRELOAD, type UsedService } from '../../harness/doors/basics.ts';
import { checkOptionsBy } from '../../harness/doors/programs.ts';
import { MOUNT } from '../../harness/doors/running.ts';
import { shellWord } from '../../harness/doors/store.ts';
import type { SimulatedServer } from './controls.ts';
import { COPY_DATA } from './description.ts';
import { postgresProtocol } from './postgres-protocol.ts';
import { postgresRefusals } from './postgres-refusals.ts';
import { runScript } from './postgres-script.ts';
import {
  type CommonServiceOptions,
  DATABASE_RULES,
  describedService,
  SETTINGS,
  type ServiceAccess,
  TEXT,
} from './service.ts';

/** The options of `postgres`. */
export interface PostgresOptions extends CommonServiceOptions {
  /** SQL that runs once, before the nodes start. It may be a plain dump of `pg_dump`. */
  readonly schema?: string;
  /** Settings of `postgresql.conf`. */
  readonly settings?: Readonly<Record<string, string | number>>;
}

/** Distributions keep the server out of the PATH. */
const FIND = `set -e
for folder in /usr/lib/postgresql/*/bin /usr/pgsql-*/bin /opt/homebrew/opt/postgresql*/bin; do usual=$folder:$usual; done
PATH=$PATH:$usual/usr/local/bin
if ! command -v initdb >/dev/null; then
  echo 'error: PostgreSQL is not installed. Run apt-get install postgresql, or give postgres() an image.' >&2
  exit 1
fi`;

const INSTALL = `${FIND}
if [ ! -e "$PGDATA" ]; then
  initdb --no-sync --auth=trust --username=postgres --encoding=UTF8 --locale=C --wal-segsize=1 >/dev/null
  echo 'host all all all trust' >>"$PGDATA/pg_hba.conf"
fi`;

/**
 * A simulated node that loses its power closes no connection, so by default its transactions would keep their locks for two hours.
 * With these probes the server notices the reboot, and still outlasts any cut.
 */
const PROBES = '-c tcp_keepalives_idle=10 -c tcp_keepalives_interval=10 -c tcp_keepalives_count=60';

/**
 * After a kill, the pid in the lock file may belong to another process. SIGTERM becomes the fast shutdown that service managers use,
 * because the server would otherwise wait for all clients to leave.
 */
const START = `${INSTALL}
rm -f "$PGDATA/postmaster.pid"
[ -z "$${PRELOAD}" ] || LD_PRELOAD=$${PRELOAD} exec postgres -k '' ${PROBES} "$@"
postgres -k '' "$@" &
trap 'kill -INT $!; wait $!; exit' TERM
wait $!`;

/** PostgreSQL refuses to run as root. */
const openScript = (
  database: string,
): string => `# Opens the kept data with psql, which gets the arguments of this script.
${FIND}
stop() { $as pg_ctl -D "$copy/data/main" -m immediate stop; }
${COPY_DATA}
rm -f "$copy/data/main/postmaster.pid"
chmod -R go= "$copy"
if [ "$(id -u)" = 0 ]; then chown -R nobody "$copy"; as='setpriv --reuid nobody --clear-groups'; fi
(cd "$copy"; $as pg_ctl -D data/main -o "-k $copy -h ''" -l log -s -w start || { cat log >&2; exit 1; })
PGDATABASE=${shellWord(database)} psql -h "$copy" -U postgres "$@"`;

/**
 * A real PostgreSQL server beside the system under test. User and database are `postgres`, and any password is accepted.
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
  checkOptionsBy('postgres', options, { ...DATABASE_RULES, schema: TEXT, settings: SETTINGS });
  const { image, schema = '', settings = {} } = options;
  const flags = Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
  let database = 'postgres';
  return describedService(options, {
    port: 5432,
    protocol: postgresProtocol,
    refusals: postgresRefusals(() => database),
    stepped: {
      versionScript: `${FIND}\ncommand -v postgres; postgres --version`,
      installScript: INSTALL,
      stopSignal: 'SIGINT',
    },
    program: ({ host, port }) => ({
      command: ['sh', '-c', START, 'sh', ...flags, '-h', host, '-p', `${port}`],
      environment: { PGDATA: `${image === undefined ? '.' : MOUNT}/data/main` },
      ...(image === undefined ? { refusesRoot: true } : { user: 'postgres' }),
    }),
    urlOf: ({ host, port }) =>
      `postgres://postgres@${host}:${port}/${encodeURIComponent(database)}`,
    openScript: () => openScript(database),
    ping: (at) => runScript(at, ''),
    async prepare(at) {
      database = await runScript(at, schema).catch((cause: Error) => {
        throw new Error(`its \`schema\` failed ${cause.message}`, { cause });
      });
      // The schema has to outlast a power loss, also with synchronous_commit=off.
      await runScript(at, 'CHECKPOINT');
    },
  });
}
