/**
 * Sells credits, and charges the customer's saved card through the Stripe SDK.
 *
 * The bug: each delivery of a purchase creates a new transaction and a new payment. A customer who retries a slow purchase is charged twice.
 */
import Stripe from 'stripe';
import { isFixed, listen, one } from './rest.mjs';
import { pool } from './stores.mjs';

const stripe = new Stripe('sk_test_umpire');

// NULL keys never conflict, so a purchase without a key always gets a new row.
const findOrCreate = `INSERT INTO transactions (idempotency_key, customer, amount) VALUES ($1, $2, $3)
  ON CONFLICT (idempotency_key) DO UPDATE SET idempotency_key = excluded.idempotency_key RETURNING *`;

listen({
  async 'POST /transactions/confirm'({ body, headers }) {
    const idempotencyKey = isFixed ? headers['idempotency-key'] : undefined;
    const { id, customer, amount, payment_intent: earlier } = await one(findOrCreate, [idempotencyKey, body.customer, body.amount]);
    if (earlier !== null) return [200, { id }];
    const payment = { customer, amount, currency: 'usd', confirm: true, metadata: { transaction: id } };
    const intent = await stripe.paymentIntents.create(payment, { idempotencyKey });
    await pool.query('UPDATE transactions SET payment_intent = $2 WHERE id = $1', [id, intent.id]);
    return [200, { id }];
  },
});
