/**
 * Registers pipelines and their runs. Each idempotency key has a row, from which a repeated request gets the first request's response.
 *
 * The bug: the row is committed before the request is handled, and completed afterwards. If the server dies in between, the row stays
 * incomplete, and each retry waits for it in vain.
 */
import { randomUUID } from 'node:crypto';
import { HttpError, isFixed, listen, one, sleep } from './rest.mjs';
import { pool, transaction } from './stores.mjs';

async function awaitResponse(db, key) {
  for (let attempt = 0; attempt < 10; attempt++) {
    const [first] = (await db.query('SELECT * FROM api_transactions WHERE key = $1 AND is_completed', [key])).rows;
    if (first) return first.response;
    await sleep(100);
  }
  throw new HttpError(429, 'The request is still in progress.');
}

async function handleOnce(db, key, handle) {
  const { rowCount } = await db.query('INSERT INTO api_transactions (key) VALUES ($1) ON CONFLICT DO NOTHING', [key]);
  if (rowCount === 0) return await awaitResponse(db, key);
  try {
    const response = await handle(db);
    await db.query('UPDATE api_transactions SET is_completed = true, response = $2 WHERE key = $1', [key, JSON.stringify(response)]);
    return response;
  } catch (error) {
    // This lets a retry start again. In the fixed version, the rollback does that.
    if (!isFixed) await db.query('DELETE FROM api_transactions WHERE key = $1', [key]);
    throw error;
  }
}

const idempotent = (route) => (request) => {
  const key = request.headers['idempotency-key'] ?? randomUUID();
  const handle = (db) => handleOnce(db, key, () => route(db, request));
  return isFixed ? transaction(handle) : handle(pool);
};

const created = ({ rows: [row] }) => (row ? [201, row] : [409, { error: 'The name is taken.' }]);

listen({
  'POST /pipelines': idempotent(async (db, { body }) =>
    created(await db.query('INSERT INTO pipelines (name) VALUES ($1) ON CONFLICT DO NOTHING RETURNING *', [body.name])),
  ),
  'POST /pipelines/:id/runs': idempotent(async (db, { id, body }) => {
    await one('SELECT FROM pipelines WHERE id = $1', [id], db);
    return created(await db.query('INSERT INTO runs (pipeline_id, name) VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING *', [id, body.name]));
  }),
});
