/** The guarantee: each broadcast has recipients. */
import { defineWorkload } from 'umpire/harness';
import { database, restServiceOf, rule } from './glue.mjs';

const db = database(`CREATE TABLE contacts (id SERIAL PRIMARY KEY, name TEXT);
CREATE TABLE broadcasts (id SERIAL PRIMARY KEY, message TEXT, status TEXT);
CREATE TABLE recipients (broadcast_id INT REFERENCES broadcasts, contact_id INT REFERENCES contacts, PRIMARY KEY (broadcast_id, contact_id))`);

export const workload = defineWorkload(restServiceOf('wacrm', { db }), {
  name: 'broadcasts',
  requests: {
    addContact: { path: '/contacts', body: (id) => ({ name: `Contact ${id}` }), creates: 'contact' },
    broadcast: { path: '/broadcasts', body: (id) => ({ message: `Offer ${id}`, recipients: ['{contact}', '{contact:2}'] }) },
  },
  ...rule({
    invariants: {
      'each broadcast has recipients': {
        eventuallyEmpty: 'SELECT * FROM broadcasts WHERE NOT EXISTS (SELECT FROM recipients WHERE broadcast_id = id)',
      },
    },
  }),
});
