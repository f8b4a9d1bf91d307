/** The guarantee: an organization with members has an administrator. */
import { defineWorkload } from 'umpire/harness';
import { database, restServiceOf, rule } from './glue.mjs';

const db = database(`CREATE TABLE organizations (id SERIAL PRIMARY KEY, name TEXT);
CREATE TABLE members (id SERIAL PRIMARY KEY, organization_id INT REFERENCES organizations, name TEXT, role TEXT);
CREATE INDEX ON members (organization_id)`);

export const workload = defineWorkload(restServiceOf('first-tree', { db }), {
  name: 'members',
  requests: {
    found: { path: '/organizations', body: (id) => ({ name: `Team ${id}` }), creates: 'organization' },
    invite: { path: '/organizations/{organization}/members', body: (id) => ({ name: `user${id}`, role: 'admin' }), creates: 'member' },
    demote: { method: 'PATCH', path: '/members/{member}', body: { role: 'member' } },
    promote: { method: 'PATCH', path: '/members/{member}', body: { role: 'admin' } },
  },
  ...rule({
    invariants: {
      'an organization with members has an administrator': {
        alwaysEmpty: "SELECT organization_id FROM members GROUP BY organization_id HAVING NOT bool_or(role = 'admin')",
      },
    },
  }),
});
