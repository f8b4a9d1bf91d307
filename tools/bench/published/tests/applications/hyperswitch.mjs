/** The guarantee: the refunds of a payment do not exceed it. */
import { defineWorkload } from 'umpire/harness';
import { database, restServiceOf, rule } from './glue.mjs';

const db = database(`CREATE TABLE payments (id TEXT PRIMARY KEY, amount INT);
CREATE TABLE refunds (id TEXT PRIMARY KEY, payment_id TEXT REFERENCES payments, amount INT);
CREATE INDEX ON refunds (payment_id)`);

export const workload = defineWorkload(restServiceOf('hyperswitch', { db }), {
  name: 'refunds',
  requests: {
    pay: { path: '/payments', body: { amount: 100 }, creates: 'payment' },
    refund: { path: '/refunds', body: (id) => ({ payment_id: '{payment}', amount: 1 + (id % 100) }) },
  },
  ...rule({
    invariants: {
      'the refunds of a payment do not exceed it': {
        alwaysEmpty: 'SELECT p.* FROM payments p JOIN refunds r ON payment_id = p.id GROUP BY p.id HAVING sum(r.amount) > p.amount',
      },
    },
  }),
});
