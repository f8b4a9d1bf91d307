/** The guarantee: a ticket whose items are all ready is ready. */
import { defineWorkload } from 'umpire/harness';
import { mysqlDatabase, restServiceOf, rule } from './glue.mjs';

const db = mysqlDatabase(`CREATE TABLE tickets (id INT AUTO_INCREMENT PRIMARY KEY, state VARCHAR(20));
CREATE TABLE items (id INT AUTO_INCREMENT PRIMARY KEY, ticket_id INT, station VARCHAR(20), state VARCHAR(20), UNIQUE (ticket_id, station))`);

export const workload = defineWorkload(restServiceOf('ury', { db }), {
  name: 'kitchen',
  requests: {
    order: { path: '/tickets', body: { stations: ['grill', 'bar'] }, creates: 'ticket' },
    grill: { method: 'POST', path: '/tickets/{ticket}/items/grill/ready' },
    pour: { method: 'POST', path: '/tickets/{ticket}/items/bar/ready' },
  },
  ...rule({
    invariants: {
      'a ticket whose items are all ready is ready': {
        alwaysEmpty: "SELECT * FROM tickets WHERE state <> 'ready' AND id NOT IN (SELECT ticket_id FROM items WHERE state <> 'ready')",
      },
    },
  }),
});
