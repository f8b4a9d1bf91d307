/** The guarantee: each credit is applied once. */
import { defineWorkload } from 'umpire/harness';
import { database, restServiceOf, rule } from './glue.mjs';

const db = database(`CREATE TABLE wallets (id SERIAL PRIMARY KEY, owner TEXT, balance INT DEFAULT 0);
CREATE TABLE credits (id SERIAL PRIMARY KEY, wallet_id INT REFERENCES wallets, amount INT, ticket INT, idempotency_key TEXT UNIQUE)`);

export const workload = defineWorkload(restServiceOf('aico', { db }), {
  name: 'wallets',
  requests: {
    open: { path: '/wallets', body: (id) => ({ owner: `user${id}` }), creates: 'wallet' },
    credit: { path: '/wallets/{wallet}/credits', body: (id) => ({ amount: 50, ticket: id }), idempotent: true },
    show: { path: '/wallets/{wallet}' },
  },
  ...rule({
    invariants: {
      'each credit is applied once': { exactlyOnce: 'SELECT ticket FROM credits', of: 'credit' },
    },
  }),
});
