/** The guarantee: each post is delivered once. */
import { defineWorkload } from 'umpire/harness';
import { redis } from 'umpire/services';
import { database, restServiceOf, rule } from './glue.mjs';

const db = database(`CREATE TABLE posts (id SERIAL PRIMARY KEY, guid INT, body TEXT);
CREATE TABLE worker_queue (id SERIAL PRIMARY KEY, post_id INT REFERENCES posts);
CREATE TABLE deliveries (post_id INT REFERENCES posts)`);

export const workload = defineWorkload(restServiceOf('friendica', { db, redis: redis() }, { worker: { everyMs: 10_000 } }), {
  name: 'posts',
  requests: {
    publish: { path: '/posts', body: (id) => ({ guid: id, body: 'Hello' }), creates: 'post' },
    show: { path: '/posts/{post}' },
  },
  ...rule({
    invariants: {
      'each post is delivered once': { exactlyOnce: 'SELECT guid FROM deliveries JOIN posts ON id = post_id' },
    },
  }),
});
