// Each node follows a table of events. With a `bug` it asks only for ids above the highest that it has seen.
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const { bug } = JSON.parse(process.env.CONTROL);
const seen = new Map();
let pool;

async function poll() {
  const ids = [...seen.keys()];
  const { rows } = await (bug
    ? pool.query('SELECT id, n FROM events WHERE id > $1', [Math.max(0, ...ids)])
    : pool.query('SELECT id, n FROM events WHERE id <> ALL ($1)', [ids]));
  for (const { id, n } of rows) seen.set(id, n);
}

export function start({ db }) {
  pool = new pg.Pool({ connectionString: db.url }).on('error', () => {});
  void (async () => {
    for (;;) await sleep(300).then(poll).catch(() => {});
  })();
}

export const add = async (n) => void (await pool.query('INSERT INTO events (n) VALUES ($1)', [n]));

export async function read() {
  await poll();
  return [...seen.values()];
}
