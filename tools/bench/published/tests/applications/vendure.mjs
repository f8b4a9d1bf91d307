/** The guarantee: no more units are sold than are in stock. */
import { defineWorkload } from 'umpire/harness';
import { mysqlDatabase, restServiceOf, rule } from './glue.mjs';

const db = mysqlDatabase(`CREATE TABLE stock_levels (id INT AUTO_INCREMENT PRIMARY KEY, on_hand INT, allocated INT);
CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, variant_id INT, quantity INT, state VARCHAR(20));
CREATE TABLE allocations (id INT AUTO_INCREMENT PRIMARY KEY, order_id INT, variant_id INT, quantity INT, INDEX (variant_id))`);

export const workload = defineWorkload(restServiceOf('vendure', { db }), {
  name: 'checkout',
  requests: {
    stock: { path: '/variants', body: { stock: 1 }, creates: 'variant' },
    order: { path: '/orders', body: { variant: '{variant}', quantity: 1 }, creates: 'order' },
    pay: { method: 'POST', path: '/orders/{order}/payments' },
  },
  ...rule({
    invariants: {
      'no more units are sold than are in stock': {
        alwaysEmpty: 'SELECT * FROM stock_levels s WHERE on_hand < (SELECT SUM(quantity) FROM allocations WHERE variant_id = s.id)',
      },
    },
  }),
});
