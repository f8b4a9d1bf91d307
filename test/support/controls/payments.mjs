// The test of payments-app.mjs. payment-rows.ts describes a row.
import { createHmac } from 'node:crypto';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { api, postgres } from 'umpire/services';

const schema = `CREATE TABLE orders (
  id SERIAL PRIMARY KEY, reference INT, state TEXT DEFAULT 'open', charge TEXT, parcels INT DEFAULT 0, refunds INT DEFAULT 0
)`;

function charge({ id, body: { order }, state, sendWebhook }) {
  state.orders.push(order);
  for (const status of ['pending', 'paid']) sendWebhook({ charge: `ch_${id}`, order, status });
  return { id: `ch_${id}` };
}

async function unpaidCharges({ bank, db }) {
  const charged = new Set(bank.state.orders);
  const rows = await db.query("SELECT id, state FROM orders WHERE state NOT IN ('paid', 'refunded')");
  return rows.filter(({ id }) => charged.has(Number(id)));
}

const ROUTES = {
  usual: { 'POST /charges': charge },
  missing: { 'POST /refunds': () => ({}) },
  throwing: { 'POST /charges': ({ body }) => body.amount.toFixed(2) },
};

const charges = { calls: 'bank', value: ({ body }) => body.order };
const INVARIANTS = {
  exactly: { exactlyOnce: charges, of: 'pay', by: 'order' },
  'at least': { atLeastOnce: charges, of: 'pay', by: 'order' },
  'at most': { atMostOnce: charges },
  'without by': { exactlyOnce: { ...charges, value: ({ body }) => `order ${body.order}` }, of: 'pay' },
  'a charged order is paid': { eventuallyEmpty: unpaidCharges },
  'an order has one parcel': { alwaysEmpty: 'SELECT id FROM orders WHERE parcels > 1' },
  'a refund lasts': { alwaysEmpty: "SELECT id FROM orders WHERE refunds = 1 AND state <> 'refunded'" },
};

const CORRECT = Object.keys(INVARIANTS).filter((name) => name !== 'without by');

export function control({ bug = '', host = 'api.bank.example', only = CORRECT, secret = 'secret', bank = {}, routes = 'usual', script, members }) {
  const headers = (body) => ({ signature: createHmac('sha256', secret).update(body).digest('hex') });
  const options = { state: () => ({ orders: [] }), webhook: { path: '/hooks', headers }, ...bank };
  const system = defineSystem({
    command: ['node', `${import.meta.dirname}/payments-app.mjs`],
    environment: { BUG: bug },
    uses: {
      db: postgres({ schema, settings: { tcp_keepalives_idle: 10 } }),
      bank: api(host, ROUTES[routes], options),
    },
  });
  return defineWorkload(system, {
    name: 'shop',
    pauseMs: 100,
    requests: {
      place: { path: '/orders', body: (reference) => ({ reference }), creates: 'order' },
      pay: { method: 'POST', path: '/orders/{order}/pay' },
      refund: { method: 'POST', path: '/orders/{order}/refund' },
    },
    ...(only.length === 0 && { atomic: true }),
    invariants: Object.fromEntries(only.map((name) => [name, INVARIANTS[name]])),
    ...(script && { script }),
    ...members,
  });
}
