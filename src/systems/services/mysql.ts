/** MySQL or MariaDB as a service that an application under test uses. */

import type { OwnFaults, ServiceFault } from '../../harness/define/checked-names.ts';
import type { UsedService } from '../../harness/interfaces/used-service.ts';
import { checkOptionsBy } from '../../harness/support/arguments.ts';
import { MOUNT } from '../../harness/world/container/agent-protocol.ts';
import type { ServiceAccess } from './access.ts';
import type { SimulatedServer } from './controls.ts';
import {
  type CommandsAt,
  type DatabaseDetails,
  type Login,
  randomPassword,
  type ServerOptions,
} from './description.ts';
import { MigratedData, type MigrateOptions, migrateRules } from './migration.ts';
import { APP, addDefiners, firstStatements, sharePassword } from './mysql-accounts.ts';
import { followMysqlRows } from './mysql-changes.ts';
import { mysqlMigrator } from './mysql-dump.ts';
import { mysqlMeaningOf } from './mysql-meaning.ts';
import {
  FIRST_STATEMENTS,
  installScript,
  openScript,
  startScript,
  VERSION_SCRIPT,
} from './mysql-program.ts';
import { mysqlProtocol } from './mysql-protocol.ts';
import { GREATEST_KEY_SQL, mysqlQueries } from './mysql-queries.ts';
import { mysqlRefusals } from './mysql-refusals.ts';
import { mysqlReplication } from './mysql-replication.ts';
import { runScript } from './mysql-script.ts';
import { askValue, inSession } from './mysql-session.ts';
import { orphanNoteOf, type Remedies } from './orphan-notes.ts';
import {
  type CommonServiceOptions,
  commonOptionsOf,
  DATABASE_RULES,
  DETAILS,
  SETTINGS,
  service,
  TEXT,
} from './service.ts';

/** The faults that only `mysql` has. */
export type MysqlFault = 'deadlock' | 'lock-timeout';

/** The options of `mysql`. */
export interface MysqlOptions extends CommonServiceOptions<MysqlFault>, MigrateOptions {
  /** SQL that runs once, after `migrate` and before the nodes start. It can be a dump from `mysqldump`. */
  readonly schema?: string;
  /**
   * The number of replicas, up to 4. Connect to them with `readUrl`. Replication is asynchronous unless you change that in `settings`.
   * Default: 0.
   */
  readonly replicas?: number;
  /** Settings of the server, as in `my.cnf`, such as `{ transaction_isolation: 'READ-COMMITTED' }`. */
  readonly settings?: Readonly<Record<string, string | number>>;
}

const REMEDIES: Readonly<Record<'mariadb' | 'mysql', Remedies>> = {
  mariadb: {
    ofSessions:
      'By default MariaDB notices a dead client only after two hours. Set tcp_keepalive_time: 10 in `settings` of mysql(), and in production',
    ofTransactions: 'idle_transaction_timeout: 10',
  },
  mysql: {
    ofSessions:
      'By default MySQL notices a dead client only after two hours. Set wait_timeout: 10 in `settings` of mysql(), and in production, and let your pool close idle connections sooner than that',
  },
};

/** The interval of the kernel applies unless MariaDB sets its own. */
async function askKeepAliveMs(at: Login): Promise<number> {
  const rows = await inSession(at, (session) =>
    session.rows(`SHOW VARIABLES LIKE 'tcp_keepalive_time'`),
  );
  return 1000 * (Number(rows[0]?.[1]) || 7200);
}

/** After one login, MySQL takes the user's password without the key exchange that some drivers refuse on a connection without TLS. */
const logIn = (at: Login): Promise<unknown> => askValue({ ...at, user: APP }, 'DO 0');

/** Real servers differ in their ports, and simulated servers in their addresses. */
const serverIdOf = ({ host, port }: Login): number =>
  port + 65_536 * (Number(/\d*$/.exec(host)?.[0]) % 256);

/**
 * Starts a real MariaDB or MySQL server for the system under test, whichever comes first in the `PATH`. The user and the database are
 * `app`, and `url` contains the password.
 *
 * @example
 * ```ts
 * import { mysql } from 'umpire/services';
 * export const uses = { db: mysql({ schema: 'CREATE TABLE charges (order_id INT)' }) };
 * ```
 */
export function mysql(
  options: MysqlOptions = {},
): UsedService<ServiceAccess & OwnFaults<MysqlFault>, SimulatedServer> {
  checkOptionsBy('mysql', options, {
    ...DATABASE_RULES,
    ...migrateRules(options),
    schema: TEXT,
    settings: SETTINGS,
  });
  const { image, schema = '', settings = {}, replicas = 0 } = options;
  // The official images and the packages of Linux distributions set this too.
  const all = { character_set_server: 'utf8mb4', ...settings };
  const flags = Object.entries(all).map(([name, value]) => `--${name}=${value}`);
  const wantsTls = Object.keys(settings).some((name) => /^(ssl|tls|require.secure)/.test(name));
  let database = APP;
  let flavor: keyof typeof REMEDIES = 'mariadb';
  const migrated = new MigratedData(options, mysqlMigrator);
  const queriesOf = new WeakMap<Login, ReturnType<typeof mysqlQueries>>();
  const details: DatabaseDetails = {
    makePassword: randomPassword,
    keepAliveMs: askKeepAliveMs,
    greatestKeyQuery: GREATEST_KEY_SQL,
    followChanges: followMysqlRows,
    meaningOf: mysqlMeaningOf,
    openScript: () => openScript(database, flags),
    orphanNote: (orphans) =>
      orphanNoteOf(orphans, Number(settings.max_connections ?? 151), REMEDIES[flavor]),
    stepped: {
      versionScript: VERSION_SCRIPT,
      installScript: installScript(flags),
      stopSignal: 'SIGTERM',
      dataVersion: () => migrated.version,
    },
  };
  const serverWith = (hasAllRights: boolean): ServerOptions => ({
    port: 3306,
    protocol: mysqlProtocol,
    variable: 'DATABASE_URL',
    query: (at, sql) =>
      queriesOf.getOrInsertComputed(at, () => mysqlQueries(() => database))(at, sql),
    clock: async (at) => 1000 * Number(await askValue(at, 'SELECT UNIX_TIMESTAMP(NOW(6))')),
    program(at: Login) {
      const place = [
        `--bind-address=${at.host}`,
        `--port=${at.port}`,
        `--server-id=${serverIdOf(at)}`,
      ];
      return {
        command: ['sh', '-c', startScript(flags), 'sh', ...flags, ...place],
        environment: {
          UMPIRE_FOLDER: image === undefined ? '' : MOUNT,
          UMPIRE_REPLICAS: replicas > 0 ? '1' : '',
          UMPIRE_TLS: wantsTls ? '1' : '',
        },
        files: { [FIRST_STATEMENTS]: firstStatements(at.password ?? '', hasAllRights) },
        ...(image === undefined ? { refusesRoot: true } : { user: 'mysql' }),
      };
    },
    url: ({ host, port, password }: Login) =>
      `mysql://${APP}${password ? `:${password}` : ''}@${host}:${port}/${encodeURIComponent(database)}`,
    ping: logIn,
  });
  const ofDatabase = {
    [DETAILS]: { ...details, replication: mysqlReplication(replicas, settings) },
  };
  const described = service<MysqlFault>({
    ...serverWith(false),
    ...ofDatabase,
    ...commonOptionsOf<MysqlFault>(options),
    errors: mysqlRefusals() as Record<ServiceFault | MysqlFault, CommandsAt>,
    async setup(at: Login) {
      await migrated.load(at);
      await inSession(at, async (session) => {
        flavor = (await session.isMariaDb()) ? 'mariadb' : 'mysql';
        await session.results(`USE ${APP}`);
        await runScript(session, schema).catch((cause: Error) => {
          throw new Error(`its \`schema\` failed ${cause.message}`, { cause });
        });
        database = (await session.value(`SELECT COALESCE(DATABASE(), '${APP}')`)) as string;
      });
      await inSession(at, async (session) => {
        await addDefiners(session, schema);
        if (at.password !== undefined) await sharePassword(session, at.password);
        // The schema has to outlast a power loss, also if the settings do not flush each commit.
        await session.results('FLUSH LOCAL ENGINE LOGS');
      });
      await logIn(at);
    },
  });
  // MySQL lets only an administrator create triggers, which a migration may do.
  return migrated.addTo(described, { ...serverWith(true), ...details, image });
}
