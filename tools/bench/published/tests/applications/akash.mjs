/** The guarantee: each purchase is charged once, even if the customer repeats it. */
import { defineWorkload } from 'umpire/harness';
import { api } from 'umpire/services';
import { database, restServiceOf, rule } from './glue.mjs';

const db = database('CREATE TABLE transactions (id SERIAL PRIMARY KEY, idempotency_key TEXT UNIQUE, customer TEXT, amount INT, payment_intent TEXT)');
const stripe = api('api.stripe.com', { 'POST /v1/payment_intents': ({ id }) => ({ id: `pi_${id}`, status: 'succeeded' }) });

export const workload = defineWorkload(restServiceOf('akash', { db, stripe }), {
  name: 'credits',
  requests: {
    buy: { path: '/transactions/confirm', body: (amount) => ({ customer: 'cus_1', amount }), idempotent: true },
  },
  ...rule({
    invariants: {
      'each purchase is charged once': { exactlyOnce: { calls: 'stripe', value: ({ body }) => body.amount } },
    },
  }),
});
