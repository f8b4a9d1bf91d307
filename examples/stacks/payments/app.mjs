// A payment service on PostgreSQL with two bugs. With FIXED=1 it has neither.
import { createServer } from 'node:http';
import pg from 'pg';

const { DATABASE_URL, HOST, PORT, FIXED } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL });
// The query that fails reports a broken connection. Without these listeners it would end the process.
pool.on('error', () => {}).on('connect', (db) => db.on('error', () => {}));

async function transaction(work) {
  const db = await pool.connect();
  try {
    await db.query('BEGIN');
    await work(db);
    await db.query('COMMIT');
    db.release();
  } catch (error) {
    db.release(error);
    throw error;
  }
}

const routes = {
  // An error does not mean that the commit failed. Only a key that every attempt shares makes the retry safe.
  'POST charges'(order) {
    const sql = 'INSERT INTO charges VALUES ($1, $2) ON CONFLICT DO NOTHING';
    const charge = () => transaction((db) => db.query(sql, [order, FIXED ? order : null]));
    return charge().catch(charge);
  },
  'GET charges': async () => (await pool.query('SELECT id FROM charges')).rows.map(({ id }) => id),
  // At the default isolation level, another transaction can change the row after a plain SELECT.
  'POST payments': (payment) =>
    transaction(async (db) => {
      const { rows } = await db.query(`SELECT payments FROM invoice ${FIXED ? 'FOR UPDATE' : ''}`);
      await db.query('UPDATE invoice SET payments = $1', [[...rows[0].payments, payment]]);
    }),
  'GET payments': async () => (await pool.query('SELECT payments FROM invoice')).rows[0].payments,
};

createServer(({ method, url }, response) => {
  const [, name, number] = url.split('/');
  routes[`${method} ${name}`](Number(number)).then(
    (answer) => response.end(JSON.stringify(answer)),
    (error) => response.writeHead(500).end(error.message),
  );
}).listen(Number(PORT), HOST);
