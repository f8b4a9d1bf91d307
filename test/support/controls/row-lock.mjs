// A module that counts under a row lock, and waits inside of its transaction.
import { appendFileSync } from 'node:fs';
import pg from 'pg';

let pool;
export function start({ db }) {
  pool = new pg.Pool({ connectionString: db.url }).on('error', () => {}).on('connect', (client) => client.on('error', () => {}));
}

export async function generate() {
  // On real nodes, a scripted power loss counts only if the node has written a file.
  appendFileSync('data/calls', '.');
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const { rows } = await client.query('UPDATE ids SET n = n + 1 RETURNING n');
    await new Promise((later) => setTimeout(later, 500));
    await client.query('COMMIT');
    return rows[0].n;
  } finally {
    client.release(true);
  }
}
