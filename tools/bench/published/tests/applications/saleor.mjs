/** The guarantee: no more items of a product are allocated than there are. */
import assert from 'node:assert/strict';
import { defineWorkload } from 'umpire/harness';
import { applicationOf, database, remote } from './glue.mjs';

const products = 5;
const db = database(`CREATE TABLE stock (product INT PRIMARY KEY, quantity INT, allocated INT);
INSERT INTO stock SELECT n, 10, 0 FROM generate_series(1, ${products}) AS n`);

export const workload = defineWorkload(applicationOf('saleor', { db }), {
  name: 'stock',
  draw: (random) => ({ f: random.chance(400) ? 'restock' : 'checkout', value: random.int(1, products) }),
  operations: remote('restock', 'checkout'),
  check(operations) {
    for (const { f, completion } of operations) {
      if (f !== 'checkout' || completion?.type !== 'ok') continue;
      const { product, quantity, allocated } = completion.value;
      assert(allocated <= quantity, `product ${product} has ${quantity} items, but ${allocated} are allocated`);
    }
  },
});
