/** MySQL or MariaDB in a Compose file. Its settings are read as the official images read them. */
import type {
  ComposeDatabase,
  DatabaseContainer,
} from '../../harness/interfaces/compose-database.ts';
import type { ComposeService } from '../../harness/world/container/compose/compose-file.ts';
import { commandLineOf } from './compose-recognition.ts';
import { afterStart, faultsOf, guarded, variableOf } from './compose-support.ts';
import { guardedReaderOf, type Login } from './description.ts';
import { followMysqlRows } from './mysql-changes.ts';
import { mysqlMeaningOf } from './mysql-meaning.ts';
import { openScript } from './mysql-program.ts';
import { mysqlProtocol } from './mysql-protocol.ts';
import { GREATEST_KEY_SQL, mysqlQueries } from './mysql-queries.ts';
import { mysqlRefusals } from './mysql-refusals.ts';
import { inSession } from './mysql-session.ts';

const NOT_STARTED = /Connection lost|closed state|ECONN|EPIPE/;

interface Account {
  readonly user: string;
  readonly password: string | undefined;
  readonly database: string | undefined;
}

/** The image of MariaDB reads both forms of each variable. */
async function accountOf(container: DatabaseContainer): Promise<Account> {
  const read = async (name: string): Promise<string | undefined> =>
    (await variableOf(container, `MARIADB_${name}`)) ??
    (await variableOf(container, `MYSQL_${name}`));
  const database = await read('DATABASE');
  const password = await read('ROOT_PASSWORD');
  const user = await read('USER');
  const isRootLocked =
    (await read('ROOT_HOST')) === 'localhost' ||
    (await read('RANDOM_ROOT_PASSWORD')) !== undefined ||
    (await read('ROOT_PASSWORD_HASH')) !== undefined;
  if (!isRootLocked || user === undefined) return { user: 'root', password, database };
  return { user, password: await read('PASSWORD'), database };
}

/** The heal of a fault would make a replica writable. */
async function requireRootOfPrimary(at: Login): Promise<void> {
  if (at.user !== 'root') throw new Error('the Compose file has no password of root for Umpire');
  const status = await inSession(at, (session) => session.rows('SHOW REPLICA STATUS'));
  if (status.length > 0) throw new Error('it is a replica');
}

export function composeMysql(service: ComposeService): ComposeDatabase {
  const port = /(?:\s-P\s*|--port[= ])(\d+)/.exec(` ${commandLineOf(service)}`)?.[1];
  return {
    port: Number(port ?? service.environment?.MYSQL_TCP_PORT ?? 3306),
    faults: faultsOf(guarded(mysqlRefusals(), requireRootOfPrimary)),
    isDurable: true,
    accessTo(container) {
      let account: Account | undefined;
      const readAccount = async (): Promise<Account> => (account ??= await accountOf(container));
      const select = mysqlQueries(() => account?.database);
      return {
        loginAt: async (at) => ({ ...at, ...(await readAccount()) }),
        greatestKeyQuery: GREATEST_KEY_SQL,
        followChanges: followMysqlRows,
        reader: (fail) => guardedReaderOf(mysqlProtocol, fail),
        meaningOf: mysqlMeaningOf,
        select: afterStart(select, NOT_STARTED),
        data: async () => ({
          paths: ['/var/lib/mysql/.'],
          folder: 'main',
          openScript: openScript((await readAccount()).database, container.command),
        }),
      };
    },
  };
}
