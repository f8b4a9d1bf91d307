// The name of a workload is that of its planted bug, with what checks it.
import { defineSystem, defineWorkload } from 'umpire/harness';
import { postgres } from 'umpire/services';

const schema = `CREATE TABLE orders (id SERIAL PRIMARY KEY, reference INT, placed TIMESTAMPTZ, state TEXT DEFAULT 'open');
CREATE TABLE payments (id SERIAL PRIMARY KEY, order_id INT);
CREATE TABLE parcels (order_id INT)`;

const requests = {
  place: { path: '/orders', body: (id) => ({ reference: id }), creates: 'order' },
  pay: { method: 'POST', path: '/orders/{order}/pay' },
  ship: { method: 'POST', path: '/orders/{order}/ship' },
  refund: { method: 'POST', path: '/orders/{order}/refund' },
};

const shippedWithoutParcel = "SELECT id FROM orders WHERE state = 'shipped' AND id NOT IN (SELECT order_id FROM parcels)";
const invariants = {
  'an order is paid once': { alwaysEmpty: 'SELECT order_id FROM payments GROUP BY 1 HAVING count(*) > 1' },
  'each order is stored once': { exactlyOnce: 'SELECT reference FROM orders', of: 'place' },
  'a parcel belongs to a shipped order': { alwaysEmpty: "SELECT id FROM orders JOIN parcels ON order_id = id WHERE state <> 'shipped'" },
  'a shipped order gets a parcel': { eventuallyEmpty: shippedWithoutParcel },
};

function shop(name, bug, checks) {
  const system = defineSystem({
    command: 'node shop.mjs',
    environment: { BUG: bug },
    uses: { db: postgres({ schema, settings: { tcp_keepalives_idle: 10 } }) },
  });
  return defineWorkload(system, { name, requests, ...checks });
}

export const workloads = [
  ...['correct', 'race', 'late-race', 'halves', 'pool', 'sweep'].flatMap((bug) => [
    shop(bug, bug, { invariants, settleMs: 2000, progressMs: 10_000 }),
    shop(`atomic-${bug}`, bug, { atomic: true }),
  ]),
  shop('brief', 'halves', { invariants: { 'a shipped order has a parcel': { alwaysEmpty: shippedWithoutParcel } } }),
  shop('accepted', 'halves', { atomic: { accept: ['ship is half done in parcels'] } }),
];
