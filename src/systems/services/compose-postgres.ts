/** PostgreSQL in a Compose file. Its settings are read as the official image reads them. */
import type { ComposeDatabase } from '../../harness/interfaces/compose-database.ts';
import type { ComposeService } from '../../harness/world/container/compose/compose-file.ts';
import { keepsData } from '../../harness/world/container/compose/host-paths.ts';
import { commandLineOf } from './compose-recognition.ts';
import { afterStart, faultsOf, guarded, variableOf } from './compose-support.ts';
import { guardedReaderOf, type Login } from './description.ts';
import { openScript } from './postgres.ts';
import { followRows } from './postgres-changes.ts';
import { postgresMeaningOf, postgresProtocol } from './postgres-protocol.ts';
import { GREATEST_KEY_SQL, postgresQueries } from './postgres-queries.ts';
import { postgresRefusals } from './postgres-refusals.ts';
import { Session } from './postgres-session.ts';

const NOT_STARTED = /starting up|closed the connection|ECONN|EPIPE/;

export function composePostgres(service: ComposeService): ComposeDatabase {
  let database = 'postgres';
  async function requireSuperuserOfPrimary(at: Login): Promise<void> {
    const session = new Session(at);
    try {
      await session.open(database);
      await session.query(
        `SELECT WHERE current_setting('is_superuser') = 'on' AND NOT pg_is_in_recovery()`,
      );
      if (session.rowCount !== 1) throw new Error('it is a standby, or its user is no superuser');
    } finally {
      session.close();
    }
  }
  const port = /(?:\s-p\s*|\bport=)(\d+)/.exec(` ${commandLineOf(service)}`)?.[1];
  const all = postgresRefusals(() => database);
  // This fault restarts the server, which empties a tmpfs.
  const { 'read-only': _, ...withoutRestart } = all;
  const refusals = keepsData(service, { isDurable: true }) ? all : withoutRestart;
  return {
    port: Number(port ?? service.environment?.PGPORT ?? 5432),
    faults: faultsOf(guarded(refusals, requireSuperuserOfPrimary)),
    isDurable: true,
    accessTo(container) {
      const select = postgresQueries(() => database);
      let account: { readonly user: string; readonly password: string | undefined } | undefined;
      async function readAccount(): Promise<NonNullable<typeof account>> {
        if (account !== undefined) return account;
        const user = (await variableOf(container, 'POSTGRES_USER')) ?? 'postgres';
        database = (await variableOf(container, 'POSTGRES_DB')) ?? user;
        account = { user, password: await variableOf(container, 'POSTGRES_PASSWORD') };
        return account;
      }
      return {
        loginAt: async (at) => ({ ...at, ...(await readAccount()) }),
        greatestKeyQuery: GREATEST_KEY_SQL,
        followChanges: followRows,
        reader: (fail) => guardedReaderOf(postgresProtocol, fail),
        meaningOf: postgresMeaningOf,
        select: afterStart(select, NOT_STARTED),
        async data() {
          const { user } = await readAccount();
          const { PGDATA = '/var/lib/postgresql/data' } = container.environment;
          return { paths: [`${PGDATA}/.`], folder: 'main', openScript: openScript(database, user) };
        },
      };
    },
  };
}
