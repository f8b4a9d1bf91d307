/** Runs the queries of invariants on MongoDB. */
import type { Db, Document, MongoClient } from 'mongodb';
import { messageOf } from '../../base/thrown.ts';
import { QueryError, type QueryResult } from '../../harness/interfaces/invariant.ts';
import { resultOf } from '../../harness/interfaces/query-results.ts';
import type { Connection } from '../../harness/interfaces/running-service.ts';
import type { Login } from './description.ts';
import { codeNameOf, driver, lease, userDatabases, withClient } from './mongodb-client.ts';

/** Drivers use it if a URL names no database. */
export const DEFAULT_DATABASE = 'test';
/** A fault can cause these errors. */
const OF_FAULT =
  /^(Interrupted\w*|Not(Writable)?Primary\w*|PrimarySteppedDown|ShutdownInProgress|Cursor(NotFound|Killed)|QueryPlanKilled|LockTimeout|NotYetInitialized|\w*TimeLimit\w*)$/;
const FORM = "a function, or an object such as { collection: 'orders', pipeline: [] }";

/** The server has rejected the query itself. */
function asQueryError(error: unknown): unknown {
  const name = codeNameOf(error);
  if (name === undefined || OF_FAULT.test(name)) return error;
  return new QueryError(messageOf(error), { cause: error });
}

function checked(query: object): { readonly collection: string; readonly pipeline: Document[] } {
  const { collection, pipeline, ...others } = query as Document;
  const isWhole = typeof collection === 'string' && Array.isArray(pipeline);
  if (!isWhole || Object.keys(others).length > 0)
    throw new QueryError(`a query of MongoDB is ${FORM}`);
  if (pipeline.some((stage) => stage?.$out ?? stage?.$merge))
    throw new QueryError('its pipeline must not write with $out or $merge');
  return { collection, pipeline };
}

/** The further collections that the stages of a pipeline read. */
function joinedIn(pipeline: unknown): string[] {
  if (!Array.isArray(pipeline)) return [];
  return pipeline.flatMap((stage: Document | null) => {
    const join = stage?.$lookup ?? stage?.$graphLookup ?? stage?.$unionWith;
    const name: unknown = join?.from ?? join?.coll ?? join;
    const nested = [join?.pipeline, ...Object.values(stage?.$facet ?? {})].flatMap(joinedIn);
    return typeof name === 'string' ? [name, ...nested] : nested;
  });
}

/** The queries of one run. MongoDB returns no documents from a collection that does not exist, so a wrong name would pass in silence. */
export class MongodbQueries {
  readonly #existing = new Set<string>();
  readonly #missing = new Set<string>();
  #database: string | undefined;
  #hasData = false;

  /** Without a name, it uses the only database that has data. */
  constructor(database: string | undefined) {
    this.#database = database;
  }

  get database(): string {
    return this.#database ?? DEFAULT_DATABASE;
  }

  async #open(client: MongoClient): Promise<Db> {
    if (!this.#hasData) {
      const names = (await userDatabases(client)).map(({ databaseName }) => databaseName);
      if (names.length === 1) this.#database ??= names[0];
      this.#hasData = names.includes(this.database);
      if (!this.#hasData && names.length > 0)
        throw new QueryError(
          `it reads the empty database ${this.database}, but the data is in ${names.join(' and ')}. Set \`database\` of mongodb(), or MONGO_INITDB_DATABASE in a Compose file`,
        );
    }
    return client.db(this.database);
  }

  async connect(at: Login): Promise<Connection> {
    const { client, release } = await lease(at);
    try {
      const db = await this.#open(client);
      const named = new Set<string>();
      const collectionOf = db.collection.bind(db);
      db.collection = (name, options) => {
        named.add(name);
        return collectionOf(name, options);
      };
      return { client: db, close: () => this.#lookFor(db, named).finally(release) };
    } catch (error) {
      release();
      throw error;
    }
  }

  async #lookFor(db: Db, names: ReadonlySet<string>): Promise<void> {
    for (const name of names.difference(this.#existing)) {
      const found = await db.listCollections({ name }, { nameOnly: true }).toArray();
      (found.length > 0 ? this.#existing : this.#missing).add(name);
    }
  }

  async aggregate(at: Login, query: object): Promise<Document[]> {
    const { collection: name, pipeline } = checked(query);
    return await withClient(at, async (client) => {
      const db = await this.#open(client);
      await this.#lookFor(db, new Set([name, ...joinedIn(pipeline)]));
      return await db.collection(name).aggregate(pipeline).toArray();
    }).catch((error: unknown) => {
      throw asQueryError(error);
    });
  }

  /** For the result of the run. */
  whyUnseen(): string | undefined {
    const names = [...this.#missing.difference(this.#existing)];
    if (names.length === 0) return undefined;
    return `never had the collection ${names.join(' or ')}, so its invariant saw no document. Check the name, or create the collection in \`schema\``;
  }
}

/** Runs a command of `followDocuments`, which is in Extended JSON. Each document of the result is a row with one column of that form. */
export async function runText(at: Login, text: string): Promise<QueryResult> {
  if (!text.startsWith('{"$db":')) throw new QueryError(`a query of MongoDB is ${FORM}`);
  const { EJSON } = driver().BSON;
  const { $db, ...command } = EJSON.parse(text);
  const documents = await withClient(at, async (client) =>
    'find' in command
      ? await client.db($db).runCursorCommand(command).toArray()
      : [await client.db($db).command(command)],
  );
  return resultOf(documents.map((one) => EJSON.stringify(one)));
}
