/** The guarantee: each tracked event is deducted once. */
import { defineWorkload } from 'umpire/harness';
import { redis } from 'umpire/services';
import { database, restServiceOf, rule } from './glue.mjs';

const db = database(`CREATE TABLE customers (id SERIAL PRIMARY KEY, balance INT);
CREATE TABLE deductions (id UUID PRIMARY KEY, customer_id INT REFERENCES customers, event INT, amount INT)`);

export const workload = defineWorkload(restServiceOf('autumn', { db, redis: redis() }), {
  name: 'usage',
  requests: {
    signUp: { path: '/customers', body: { credits: 1000 }, creates: 'customer' },
    track: { path: '/track', body: (id) => ({ customer_id: '{customer}', event: id, amount: 1 }) },
    show: { path: '/customers/{customer}' },
  },
  ...rule({
    invariants: {
      'each event is deducted once': { exactlyOnce: 'SELECT event FROM deductions', of: 'track' },
    },
  }),
});
