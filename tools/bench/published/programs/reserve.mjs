/** Stores rows in PostgreSQL, each on a connection that it reserves from the pool of Postgres.js. */
import { loadDefault } from './library.mjs';

let sql;

export function start({ db: { url } }) {
  sql = loadDefault()(url);
}

export async function add(value) {
  const reserved = await sql.reserve();
  try {
    await reserved`INSERT INTO item (value) VALUES (${value})`;
  } finally {
    await reserved.release();
  }
}

export const read = async () => (await sql`SELECT value FROM item`).map(({ value }) => value);
