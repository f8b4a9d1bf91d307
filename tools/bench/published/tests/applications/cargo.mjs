/** The guarantee: each order that Stripe has charged is marked as paid. */
import { defineWorkload } from 'umpire/harness';
import { api } from 'umpire/services';
import { database, restServiceOf, rule } from './glue.mjs';

const db = database('CREATE TABLE orders (id SERIAL PRIMARY KEY, total INT, status TEXT, gateway TEXT)');

function createPayment({ id, body, sendWebhook }) {
  const intent = { id: `pi_${id}`, status: 'succeeded', metadata: body.metadata };
  sendWebhook({ type: 'payment_intent.succeeded', data: { object: intent } });
  return intent;
}

const stripe = api('api.stripe.com', { 'POST /v1/payment_intents': createPayment }, { webhook: '/webhooks/stripe' });

async function chargedButPending({ stripe, db }) {
  const charged = new Set(stripe.calls.map(({ body }) => body.metadata.order));
  const pending = await db.query("SELECT id, status FROM orders WHERE status = 'payment_pending'");
  return pending.filter(({ id }) => charged.has(id));
}

export const workload = defineWorkload(restServiceOf('cargo', { db, stripe }), {
  name: 'orders',
  requests: { checkout: { path: '/checkout', body: (total) => ({ total }) } },
  ...rule({ invariants: { 'each charged order is marked as paid': { eventuallyEmpty: chargedButPending } } }),
});
