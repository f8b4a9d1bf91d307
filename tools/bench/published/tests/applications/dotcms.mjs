/** The guarantee: a page that exists is never reported as missing. */
import assert from 'node:assert/strict';
import { defineWorkload } from 'umpire/harness';
import { applicationOf, database, remote } from './glue.mjs';

const pages = 5000;
const db = database(`CREATE TABLE pages (id SERIAL PRIMARY KEY, title TEXT);
INSERT INTO pages (title) SELECT 'page ' || n FROM generate_series(1, ${pages}) AS n`);

export const workload = defineWorkload(applicationOf('dotcms', { db }), {
  name: 'pages',
  draw: (random, id) =>
    random.chance(100) ? { f: 'add', value: `new page ${id}` } : { f: 'get', value: random.int(1, pages) },
  operations: remote('add', 'get'),
  check(operations) {
    for (const { f, invoke, completion } of operations) {
      if (f !== 'get' || completion?.type !== 'ok') continue;
      assert(completion.value !== null, `page ${invoke.value} exists, but was not found`);
    }
  },
});
