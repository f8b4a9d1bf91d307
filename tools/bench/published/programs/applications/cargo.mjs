/**
 * Creates an order at the checkout, and takes its payment through the Stripe SDK. A webhook then marks the order as paid.
 *
 * The bug: the checkout saves the whole order again after its call to Stripe. If the webhook arrives first, that save restores the old
 * status, and the paid order stays pending forever.
 */
import Stripe from 'stripe';
import { isFixed, listen, one } from './rest.mjs';
import { pool } from './stores.mjs';

const stripe = new Stripe('sk_test_umpire');

const save = ({ id, status, gateway }) => pool.query('UPDATE orders SET status = $2, gateway = $3 WHERE id = $1', [id, status, gateway]);

const takePayment = ({ id, total }) => stripe.paymentIntents.create({ amount: total, currency: 'usd', confirm: true, metadata: { order: id } });

listen({
  async 'POST /checkout'({ body }) {
    const order = await one("INSERT INTO orders (total, status) VALUES ($1, 'payment_pending') RETURNING *", [body.total]);
    order.gateway = 'stripe';
    if (isFixed) {
      await save(order);
      await takePayment(order);
    } else {
      await takePayment(order);
      await save(order);
    }
    return [201, { id: order.id }];
  },
  async 'POST /webhooks/stripe'({ body }) {
    const order = await one('SELECT * FROM orders WHERE id = $1', [body.data.object.metadata.order]);
    if (order.status === 'payment_pending') await save({ ...order, status: 'payment_received' });
    return [200, {}];
  },
});
