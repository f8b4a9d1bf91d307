/** Inserts documents into a file of NeDB, and compacts it on request. */
import { createRequire } from 'node:module';
import { promisify, types } from 'node:util';
import { alias, load, nodeId, serve } from './serve.mjs';

// NeDB calls these two functions, which Node.js has removed.
const { isDate, isRegExp } = types;
Object.assign(createRequire(import.meta.url)('node:util'), { isDate, isRegExp });

const db = new (load(alias))({ filename: 'data/documents.db', autoload: true });
const insert = promisify(db.insert.bind(db));
const count = promisify(db.count.bind(db));

serve({
  insert: async (id) => void (await insert({ id })),
  async compact() {
    const documents = await count({});
    db.persistence.compactDatafile();
    // A compaction has no callback, but the next command waits for its end.
    await count({});
    return { node: nodeId, documents };
  },
});
