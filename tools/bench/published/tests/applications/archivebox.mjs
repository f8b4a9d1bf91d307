/** The guarantee: the archive has the URLs that were added and not deleted. */
import { defineWorkload } from 'umpire/harness';
import { database, restServiceOf, rule } from './glue.mjs';

const db = database(`CREATE TABLE snapshots (id SERIAL PRIMARY KEY, url TEXT UNIQUE, is_archived BOOL DEFAULT false);
CREATE TABLE queue (id SERIAL PRIMARY KEY, url TEXT);
CREATE TABLE audit_log (id SERIAL PRIMARY KEY, action TEXT, url TEXT)`);

export const workload = defineWorkload(restServiceOf('archivebox', { db }, { worker: {} }), {
  name: 'snapshots',
  requests: {
    add: { path: '/snapshots', body: (id) => ({ url: `https://example.com/${id}` }), creates: 'snapshot' },
    remove: { method: 'DELETE', path: '/snapshots/{snapshot}' },
    show: { path: '/snapshots/{snapshot}' },
  },
  ...rule({
    invariants: {
      'each snapshot is archived': { eventuallyEmpty: 'SELECT * FROM snapshots WHERE NOT is_archived' },
      'a deleted URL has no snapshot': { alwaysEmpty: "SELECT url FROM snapshots JOIN audit_log USING (url) WHERE action = 'delete'" },
    },
  }),
});
