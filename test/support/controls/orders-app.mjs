// A web application that stores orders, in PostgreSQL or else in the memory of each node. CONTROL chooses its habits and its
// model-planted mistakes. order-rows.ts has the verdict for each.
import { createServer } from 'node:http';
import pg from 'pg';

const { DATABASE_URL, HOST, PORT, NODE } = process.env;
const app = JSON.parse(process.env.CONTROL);
const pool = DATABASE_URL && new pg.Pool({ connectionString: DATABASE_URL }).on('error', () => {});
const orders = [];
const startedMs = Date.now();
let count = 0;
/** A pause of this process shows as a gap between two ticks. */
let wasPaused = false;
let tickMs = Date.now();
if (app.afterPause !== undefined) {
  setInterval(() => {
    wasPaused ||= Date.now() - tickMs > 500;
    tickMs = Date.now();
  }, 200);
}

const insert = (id) => (pool ? pool.query('INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING', [id]) : orders.push(id));
const later = (work) => setTimeout(() => void work(), app.lateMs);

async function store(id) {
  if (app.drops >= ++count) return;
  if (app.late === 'stores') later(() => insert(id));
  else await insert(id);
  if (app.late === 'repeats' && count === 3) later(() => insert(id));
  if (app.late === 'expires' || (app.late === 'removes' && count === 3))
    later(() => (pool ? pool.query('DELETE FROM orders WHERE id = $1', [id]) : orders.shift()));
  if (app.addsRow) await insert(null);
  if (app.hasGap) await pool.query('DELETE FROM orders WHERE id = $1', [id]);
}

function statusFor(id, user) {
  if (Date.now() - startedMs < app.warmUpMs) return 503;
  if (app.quota !== undefined && user === '0' && count > app.quota) return 403;
  if (Date.now() - startedMs > app.soldOutMs) return 409;
  if (wasPaused && app.afterPause === 'refuses' && NODE === '1') return 400;
  const isFlaky = app.isFlaky || (wasPaused && app.afterPause === 'is flaky');
  const isShaken = wasPaused && app.afterPause === 'recovers' && Date.now() - startedMs < 20_000;
  if ((isFlaky || isShaken) && id % 3 === 0) return 500;
  return 201;
}

async function handle({ url, method, headers }, response) {
  const [, path, value] = url.split('/');
  response.setHeader('content-type', 'application/json');
  if (path === 'login') return response.end(JSON.stringify({ token: value }));
  if (method === 'GET') return response.end(JSON.stringify(app.consumes ? orders.splice(0) : orders));
  const status = statusFor(Number(value), headers.authorization.slice('Bearer '.length));
  if (status === 500) console.error(`TypeError: order ${value} has no customer`);
  if (status === 201) await store(Number(value));
  response.writeHead(status).end();
}

if (app.pollMs) setInterval(() => {}, app.pollMs);
if (app.heartbeatMs) setInterval(() => void insert(-Math.floor(performance.now())), app.heartbeatMs);
const server = createServer((request, response) => void handle(request, response).catch(() => response.writeHead(503).end()));
setTimeout(() => server.listen(PORT, HOST), app.startMs ?? 0);
