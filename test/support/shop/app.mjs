// An HTTP service with a login, idempotent orders, a background job and a cache. BUG names its one model-planted mistake.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import pg from 'pg';

const { BUG, DATABASE_URL, HOST, PORT } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL }).on('error', () => {});
const prices = new Map();

const RESERVE = `WITH ordered AS (INSERT INTO orders (id, key) VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING id)
  UPDATE stock SET units = units - 1 WHERE ($3 OR units > 0) AND EXISTS (SELECT FROM ordered)`;

async function order({ id }, key) {
  const insert = (own) => pool.query(RESERVE, [id, own, BUG === 'oversells']);
  if (BUG === 'answers early') return void insert(key).catch(() => {});
  if (BUG === 'checks, then inserts') {
    const { rowCount } = await pool.query('SELECT FROM orders WHERE id = $1', [id]);
    return rowCount === 0 ? void (await insert(null)) : undefined;
  }
  await insert(key);
}

async function price(method, item, body) {
  if (method === 'PUT') {
    await pool.query('INSERT INTO prices VALUES ($1, $2) ON CONFLICT (item) DO UPDATE SET cents = $2', [item, body.cents]);
    return void prices.delete(item);
  }
  if (BUG === 'caches on each node' && prices.has(item)) return prices.get(item);
  const { rows } = await pool.query('SELECT cents FROM prices WHERE item = $1', [item]);
  prices.set(item, rows[0]?.cents ?? null);
  return prices.get(item);
}

async function route(request) {
  const { method, url, headers } = request;
  const body = method === 'GET' ? undefined : await json(request);
  if (url === '/login') return body.password === 'secret' ? [200, { token: `of-${body.user}` }] : [401, 'wrong password'];
  if (!headers.authorization?.startsWith('Bearer of-')) return [401, 'log in first'];
  if (url === '/orders') return [201, await order(body, headers['idempotency-key'])];
  if (url.startsWith('/prices/')) return [200, await price(method, url.slice(8), body)];
  return [404, 'no such path'];
}

async function respond(request, response) {
  const failure = BUG === 'blames the client' ? 400 : 500;
  const [status, body = null] = await route(request).catch((error) => [failure, error.message]);
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}
if (BUG === 'seeds twice') {
  const { rowCount } = await pool.query('SELECT FROM orders WHERE id = 900001');
  if (rowCount === 0) await pool.query('INSERT INTO orders VALUES (900001, NULL, true)');
}
if (BUG === 'migrates late') setTimeout(() => void pool.query('CREATE TABLE IF NOT EXISTS late ()').catch(() => {}), 1500);
createServer((request, response) => void respond(request, response)).listen(Number(PORT), HOST);

const skipped = BUG === 'skips a job' ? 'AND id % 1000 <> 7' : '';
setInterval(() => void pool.query(`UPDATE orders SET shipped = true WHERE NOT shipped ${skipped}`).catch(() => {}), 700);
