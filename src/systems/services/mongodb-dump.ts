/** Dumps the databases, users and roles of a MongoDB server as the commands that create them, one on each line in Extended JSON. */
import type { CollectionInfo, Db, Document } from 'mongodb';
import { messageOf } from '../../base/thrown.ts';
import type { Login } from './description.ts';
import type { Migrator } from './migration-run.ts';
import { driver, userCollections, userDatabases, withClient } from './mongodb-client.ts';
import { EXACT } from './mongodb-wire.ts';

/** The user in the URLs of a real server. */
export const ROOT = 'root';
/** A command may have 16 MB, and so may one document. */
const BATCH_BYTES = 1 << 20;

async function insertionsOf(db: Db, name: string, filter: Document = {}): Promise<Document[]> {
  const batches: Document[][] = [];
  let sizeBytes = Infinity;
  for await (const document of db.collection(name).find(filter, EXACT)) {
    const ownBytes = driver().BSON.calculateObjectSize(document);
    sizeBytes += ownBytes;
    if (sizeBytes > BATCH_BYTES) {
      batches.push([]);
      sizeBytes = ownBytes;
    }
    batches.at(-1)?.push(document);
  }
  return batches.map((documents) => ({ insert: name, documents, bypassDocumentValidation: true }));
}

async function commandsOf(db: Db, { name, type, options }: CollectionInfo): Promise<Document[]> {
  const creation = { create: name, ...options };
  if (type === 'view') return [creation];
  const all = await db.collection(name).indexes();
  const indexes = all.filter((index) => index.name !== '_id_');
  return [
    creation,
    ...(indexes.length === 0 ? [] : [{ createIndexes: name, indexes }]),
    ...(await insertionsOf(db, name)),
  ];
}

const dump = (at: Login): Promise<string | undefined> =>
  withClient(at, async (client) => {
    const lines: string[] = [];
    const add = ({ databaseName }: Db, commands: readonly Document[]): void => {
      for (const command of commands)
        lines.push(driver().BSON.EJSON.stringify([databaseName, command], { relaxed: false }));
    };
    for (const db of await userDatabases(client))
      for (const collection of await userCollections(db)) add(db, await commandsOf(db, collection));
    const admin = client.db('admin');
    add(admin, await insertionsOf(admin, 'system.roles'));
    add(admin, await insertionsOf(admin, 'system.users', { _id: { $ne: `admin.${ROOT}` } }));
    return lines.length === 0 ? undefined : lines.join('\n');
  });

const load = (at: Login, text: string): Promise<void> =>
  withClient(at, async (client) => {
    for (const line of text.split('\n')) {
      const [database, command] = driver().BSON.EJSON.parse(line, { relaxed: false });
      try {
        const { writeErrors } = await client.db(database).command(command);
        if (writeErrors !== undefined) throw new Error(writeErrors[0].errmsg);
      } catch (cause) {
        throw new Error(`at ${Object.entries(command)[0]?.join(' ')}: ${messageOf(cause)}`, {
          cause,
        });
      }
    }
  });

export const mongodbMigrator: Migrator = {
  caller: 'mongodb()',
  variablesOf: () => ({}),
  dump,
  load,
};
