// A shop that charges its orders at a bank, and learns the outcome from the bank's webhooks. BUG plants one mistake.
import { createHmac } from 'node:crypto';
import { createServer } from 'node:http';
import { json, text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const { BUG, BANK = 'https://api.bank.example', DATABASE_URL, HOST, PORT } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL, query_timeout: 2000, connectionTimeoutMillis: 2000 });
pool.on('error', () => {});
const query = async (sql, ...values) => (await pool.query(sql, values)).rows;

/** Returns undefined if the bank gives no result. */
async function charge(order) {
  for (let attempt = 0; attempt < 3; attempt++) {
    const response = await fetch(`${BANK}/charges`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...(BUG !== 'no key' && { 'idempotency-key': `order-${order}` }) },
      body: JSON.stringify({ order }),
      signal: AbortSignal.timeout(2000),
    }).catch(() => undefined);
    const body = await response?.json().catch(() => undefined);
    if (body && (response.ok || BUG === 'ignores errors')) return body;
    await sleep(100);
  }
}

async function pay(order) {
  const again = BUG === 'no key' ? '' : "OR state = 'paying'";
  const [row] = await query(`UPDATE orders SET state = 'paying' WHERE id = $1 AND (state = 'open' ${again}) RETURNING id`, order);
  if (row === undefined) return [409];
  const result = await charge(order);
  if (result === undefined) return [502];
  await query('UPDATE orders SET charge = $2 WHERE id = $1', order, result.id);
  return [200];
}

async function takeEvent({ charge: id, order, status }) {
  const found = BUG === 'unknown charge' ? '(SELECT id FROM orders WHERE charge = $2 AND id = $1)' : '$1 AND $2::text IS NOT NULL';
  const allowed = {
    'last event wins': "state <> 'refunded'",
    'revives refunds': "state <> 'paid'",
    'no deduplication': `state IN ('paying', 'pending'${status === 'paid' ? ", 'paid'" : ''})`,
  };
  const set = `state = $3, parcels = parcels + ${Number(status === 'paid')}`;
  const condition = allowed[BUG] ?? "state IN ('paying', 'pending')";
  await query(`UPDATE orders SET ${set} WHERE id = ${found} AND ${condition}`, order, id, status);
  return [200];
}

async function route(request) {
  const [, order, action] = /^\/orders\/(\d+)\/(\w+)$/.exec(request.url) ?? [];
  if (action === 'pay') return await pay(Number(order));
  if (action === 'refund') {
    const sql = "UPDATE orders SET state = 'refunded', refunds = 1 WHERE id = $1 AND charge IS NOT NULL RETURNING id";
    return [(await query(sql, order)).length === 0 ? 409 : 200];
  }
  if (request.url === '/orders') return [200, (await query('INSERT INTO orders (reference) VALUES ($1) RETURNING id', (await json(request)).reference))[0]];
  const body = await text(request);
  const isSigned = request.headers.signature === createHmac('sha256', 'secret').update(body).digest('hex');
  return isSigned ? await takeEvent(JSON.parse(body)) : [401, 'wrong signature'];
}

async function serve(request, response) {
  const [status, body = {}] = await route(request).catch((error) => [503, error.message]);
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}

createServer((request, response) => void serve(request, response)).listen(Number(PORT), HOST);
