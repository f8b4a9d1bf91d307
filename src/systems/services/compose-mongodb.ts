/** MongoDB in a Compose file. Its settings are read as the official image reads them. */
import type { ComposeDatabase } from '../../harness/interfaces/compose-database.ts';
import { resultOf } from '../../harness/interfaces/query-results.ts';
import type { ComposeService } from '../../harness/world/container/compose/compose-file.ts';
import { commandLineOf } from './compose-recognition.ts';
import { afterStart, faultsOf, guarded, variableOf } from './compose-support.ts';
import { guardedReaderOf, type Login } from './description.ts';
import { openScript } from './mongodb.ts';
import { followDocuments } from './mongodb-changes.ts';
import { runCommand } from './mongodb-client.ts';
import { mongodbMeaningOf } from './mongodb-commands.ts';
import { mongodbProtocol } from './mongodb-protocol.ts';
import { MongodbQueries, runText } from './mongodb-queries.ts';
import { mongodbRefusals } from './mongodb-refusals.ts';

const NOT_STARTED = /closed|ECONN|EPIPE|not primary|not in primary/;

/** A fault could leave another member as the primary, and the invariants would then read a secondary. */
async function requireLonePrimary(at: Login): Promise<void> {
  const { isWritablePrimary, hosts = [] } = await runCommand(at, { hello: 1 });
  if (!isWritablePrimary || hosts.length > 1)
    throw new Error('it is a secondary, or its replica set has further members');
}

export function composeMongodb(service: ComposeService): ComposeDatabase {
  const optionOf = (name: string): string | undefined =>
    new RegExp(`--${name}[\\s=]+["']?([^\\s"']+)`).exec(commandLineOf(service))?.[1];
  const isMember = optionOf('replSet') !== undefined;
  const refusals = mongodbRefusals({
    members: Number(isMember),
    limitsConnections: optionOf('maxConns') !== undefined,
  });
  return {
    port: Number(optionOf('port') ?? 27_017),
    faults: faultsOf(guarded(refusals, requireLonePrimary)),
    isDurable: true,
    accessTo(container) {
      const database = container.environment.MONGO_INITDB_DATABASE || undefined;
      const queries = new MongodbQueries(database);
      const connect = afterStart((at) => queries.connect(at), NOT_STARTED);
      const aggregate = afterStart(
        (at, query: object) => queries.aggregate(at, query),
        NOT_STARTED,
      );
      let account: Pick<Login, 'user' | 'password'> | undefined;
      async function readAccount(): Promise<NonNullable<typeof account>> {
        const user = await variableOf(container, 'MONGO_INITDB_ROOT_USERNAME');
        const password = await variableOf(container, 'MONGO_INITDB_ROOT_PASSWORD');
        return user === undefined ? {} : { user, password };
      }
      return {
        loginAt: async (at) => ({ ...at, ...(account ??= await readAccount()) }),
        select: afterStart(runText, NOT_STARTED),
        connect: (at) => connect(at, undefined),
        queryObject: async (at, query) => resultOf(await aggregate(at, query)),
        whyUnseen: () => queries.whyUnseen(),
        followChanges: followDocuments,
        reader: (fail) => guardedReaderOf(mongodbProtocol, fail),
        meaningOf: mongodbMeaningOf,
        save: (at) => runCommand(at, { fsync: 1 }),
        data: async () => ({
          paths: [`${optionOf('dbpath') ?? '/data/db'}/.`],
          folder: '.',
          openScript: openScript(queries.database, isMember),
        }),
      };
    },
  };
}
