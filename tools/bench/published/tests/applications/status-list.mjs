/** The guarantee: each revoked credential is in its list. */
import { defineWorkload } from 'umpire/harness';
import { database, restServiceOf, rule } from './glue.mjs';

const db = database(`CREATE TABLE status_lists (id SERIAL PRIMARY KEY, issuer TEXT, statuses JSONB DEFAULT '{}', version INT DEFAULT 0)`);

export const workload = defineWorkload(restServiceOf('status-list', { db }), {
  name: 'statuses',
  requests: {
    publish: { path: '/status-lists', body: (id) => ({ issuer: `issuer${id}` }), creates: 'list' },
    revoke: { method: 'PATCH', path: '/status-lists/{list}/statuses', body: (id) => ({ statuses: [{ index: id, status: 'INVALID' }] }) },
    show: { path: '/status-lists/{list}' },
  },
  ...rule({
    invariants: {
      'each revoked credential is in its list': { exactlyOnce: 'SELECT jsonb_object_keys(statuses)::int FROM status_lists', of: 'revoke' },
    },
  }),
});
