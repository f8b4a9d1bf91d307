/**
 * Lets administrators credit wallets. A unique index on the idempotency key is meant to make a repeated request harmless.
 *
 * The bug: the key is optional and is never passed on, so the index sees only nulls. A retry or a double click credits the wallet twice.
 */
import { isFixed, listen, one } from './rest.mjs';
import { pool } from './stores.mjs';

async function addCredit({ wallet, amount, ticket, key = null }) {
  await pool.query(
    `WITH added AS (
      INSERT INTO credits (wallet_id, amount, ticket, idempotency_key) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING RETURNING *
    ) UPDATE wallets SET balance = balance + amount FROM added WHERE wallets.id = wallet_id`,
    [wallet, amount, ticket, key],
  );
}

const walletOf = (id) => one('SELECT * FROM wallets WHERE id = $1', [id]);

listen({
  'POST /wallets': async ({ body }) => [201, await one('INSERT INTO wallets (owner) VALUES ($1) RETURNING *', [body.owner])],
  'GET /wallets/:id': async ({ id }) => [200, await walletOf(id)],
  async 'POST /wallets/:id/credits'({ id, body, headers }) {
    await walletOf(id);
    const credit = { wallet: id, amount: body.amount, ticket: body.ticket };
    await addCredit(isFixed ? { ...credit, key: headers['idempotency-key'] } : credit);
    return [201, await walletOf(id)];
  },
});
