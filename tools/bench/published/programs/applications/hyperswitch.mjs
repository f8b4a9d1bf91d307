/**
 * Takes payments, and refunds them in parts.
 *
 * The bug: two refunds of one payment both add up the earlier refunds before either is stored, so together they exceed the payment.
 */
import { randomUUID } from 'node:crypto';
import { HttpError, isFixed, listen, one } from './rest.mjs';
import { pool, transaction } from './stores.mjs';

/** Returns undefined if too little of the payment is left. */
async function refund(db, payment, amount) {
  if (isFixed) await db.query('SELECT FROM payments WHERE id = $1 FOR UPDATE', [payment.id]);
  const { total } = await one('SELECT coalesce(sum(amount), 0)::int AS total FROM refunds WHERE payment_id = $1', [payment.id], db);
  if (total + amount > payment.amount) return undefined;
  return await one('INSERT INTO refunds VALUES ($1, $2, $3) RETURNING *', [`ref_${randomUUID()}`, payment.id, amount], db);
}

listen({
  async 'POST /payments'({ body }) {
    return [200, await one('INSERT INTO payments VALUES ($1, $2) RETURNING *', [`pay_${randomUUID()}`, body.amount])];
  },
  async 'POST /refunds'({ body }) {
    const payment = await one('SELECT * FROM payments WHERE id = $1', [body.payment_id]);
    const made = await (isFixed ? transaction((db) => refund(db, payment, body.amount)) : refund(pool, payment, body.amount));
    if (made === undefined) throw new HttpError(400, 'The refund exceeds the rest of the payment.');
    return [200, made];
  },
});
