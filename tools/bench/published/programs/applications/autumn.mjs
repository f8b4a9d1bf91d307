/**
 * Meters the usage of customers. Deductions collect in Redis, and each server regularly flushes them to the balances in PostgreSQL.
 *
 * The bug: the flush reads and deletes the deductions in one step. If the write to PostgreSQL then fails or the server dies, they are lost.
 */
import { randomUUID } from 'node:crypto';
import { isFixed, listen, one, sleep } from './rest.mjs';
import { connectRedis, repeat, transaction } from './stores.mjs';

const redis = connectRedis();

const take = "local values = redis.call('HVALS', KEYS[1]); redis.call('DEL', KEYS[1]); return values";

// A deduction that is already stored is skipped, so it is safe to flush it twice.
const store = `WITH stored AS (
  INSERT INTO deductions SELECT * FROM json_populate_recordset(null::deductions, $1) ON CONFLICT DO NOTHING RETURNING *
) UPDATE customers SET balance = balance - total
  FROM (SELECT customer_id, sum(amount) AS total FROM stored GROUP BY customer_id) AS totals WHERE id = customer_id`;

async function flush() {
  const values = isFixed ? await redis.hvals('unsynced') : await redis.eval(take, 1, 'unsynced');
  if (values.length === 0) return;
  await transaction(async (db) => {
    // Concurrent flushes would otherwise deadlock on the customers.
    await db.query('SELECT pg_advisory_xact_lock(1)');
    await db.query(store, [`[${values.join(',')}]`]);
  });
  if (isFixed) await redis.hdel('unsynced', values.map((value) => JSON.parse(value).id));
}

void repeat(async () => {
  await sleep(1000);
  await flush();
});

const customerOf = (id) => one('SELECT * FROM customers WHERE id = $1', [id]);

listen({
  'POST /customers': async ({ body }) => [201, await one('INSERT INTO customers (balance) VALUES ($1) RETURNING *', [body.credits])],
  'GET /customers/:id': async ({ id }) => [200, await customerOf(id)],
  async 'POST /track'({ body }) {
    const customer = await customerOf(body.customer_id);
    const deduction = { id: randomUUID(), customer_id: customer.id, event: body.event, amount: body.amount };
    await redis.hset('unsynced', deduction.id, JSON.stringify(deduction));
    return [200, deduction];
  },
});
