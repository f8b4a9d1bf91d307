// A module that counts under a row lock, and waits inside of its transaction.
import pg from 'pg';

let pool;
export function start({ db }) {
  pool = new pg.Pool({ connectionString: db.url }).on('error', () => {}).on('connect', (client) => client.on('error', () => {}));
}

export async function generate() {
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
