// A module that counts under a row lock. In its first process, the second call keeps that lock.
import { appendFileSync, existsSync, writeFileSync } from 'node:fs';
import pg from 'pg';

let pool;
let callsUntilStop = Infinity;

export function start({ db }) {
  pool = new pg.Pool({ connectionString: db.url }).on('error', () => {}).on('connect', (client) => client.on('error', () => {}));
  if (!existsSync('data/started')) callsUntilStop = 2;
  writeFileSync('data/started', '', { flush: true });
}

export async function generate() {
  // On real nodes, a scripted power loss counts only if the node has written a file.
  appendFileSync('data/calls', '.');
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const { rows } = await client.query('UPDATE ids SET n = n + 1 RETURNING n');
    // If each call held the lock for a while, the power loss could come between two of them.
    if (--callsUntilStop === 0) await new Promise(() => {});
    await client.query('COMMIT');
    return rows[0].n;
  } finally {
    client.release();
  }
}
