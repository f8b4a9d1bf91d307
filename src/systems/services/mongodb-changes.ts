/** Lists the documents that have changed in MongoDB. The server hashes each collection, and only those with a new hash are read again. */
import type { Document } from 'mongodb';
import type { Task } from '../../base/task.ts';
import type {
  Cells,
  ListChanges,
  Queries,
  RowChange,
} from '../../harness/interfaces/running-service.ts';
import { isSystemDatabase } from './mongodb-client.ts';

interface Collection {
  readonly hash: string;
  /** By id, in Extended JSON. */
  readonly documents: ReadonlyMap<string, string>;
}

/** Extended JSON wraps a value of another type, as in `{ "$oid": "…" }`. */
function unwrapped(_: string, value: unknown): unknown {
  if (value?.constructor !== Object) return value;
  const [[name, inner] = [], second] = Object.entries(value as object);
  return second === undefined && /^\$(oid|date|number\w+)$/.test(`${name}`) ? inner : value;
}

/** Each field of a nested document is a column of its own, so that a time in it does not hide the others. */
function columnsOf(document: object, prefix = ''): [string, unknown][] {
  return Object.entries(document).flatMap(([name, value]): [string, unknown][] =>
    value?.constructor === Object
      ? columnsOf(value, `${prefix}${name}.`)
      : [[prefix + name, value]],
  );
}

const cellsOf = (text: string | undefined): Cells | undefined =>
  text === undefined ? undefined : Object.fromEntries(columnsOf(JSON.parse(text, unwrapped)));

function changesOf(
  table: string,
  before: Collection | undefined,
  after: Collection | undefined,
): RowChange[] {
  const keys = new Set([before, after].flatMap((one) => [...(one?.documents.keys() ?? [])]));
  return [...keys].flatMap((key) => {
    const old = before?.documents.get(key);
    const present = after?.documents.get(key);
    return old === present ? [] : { table, key, before: cellsOf(old), after: cellsOf(present) };
  });
}

export function* followDocuments(query: Queries['run']): Task<ListChanges> {
  /** By database and name. */
  let known = new Map<string, Collection>();

  function* texts($db: string, command: Document): Task<string[]> {
    const { rows } = yield* query(JSON.stringify({ $db, ...command }));
    return rows.map(([text = '']) => text);
  }
  function* ask($db: string, command: Document): Task<Document> {
    return JSON.parse((yield* texts($db, command)).join());
  }
  function* read(database: string, name: string, hash: string): Task<Collection> {
    const all = yield* texts(database, { find: name });
    return {
      hash,
      documents: new Map(all.map((one) => [JSON.stringify(JSON.parse(one)._id), one])),
    };
  }
  function* list(): Task<readonly RowChange[]> {
    const present = new Map<string, Collection>();
    const { databases } = yield* ask('admin', { listDatabases: 1, nameOnly: true });
    for (const { name: database } of databases) {
      if (isSystemDatabase(database)) continue;
      const { collections } = yield* ask(database, { dbHash: 1 });
      for (const [name, hash] of Object.entries<string>(collections)) {
        const old = known.get(`${database}.${name}`);
        const collection = old?.hash === hash ? old : yield* read(database, name, hash);
        present.set(`${database}.${name}`, collection);
      }
    }
    const before = known;
    known = present;
    return [...new Set([...before.keys(), ...present.keys()])]
      .filter((name) => before.get(name) !== present.get(name))
      .flatMap((name) =>
        changesOf(name.replace(/^[^.]*\./, ''), before.get(name), present.get(name)),
      );
  }
  yield* list();
  return list;
}
