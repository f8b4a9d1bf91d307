/** The guarantee: a new post is never rejected as a duplicate. */
import assert from 'node:assert';
import { defineWorkload } from 'umpire/harness';
import { mongodb } from 'umpire/services';
import { restServiceOf, rule } from './glue.mjs';

const db = mongodb({ schema: (db) => db.collection('timelines').createIndex({ user: 1 }, { unique: true }) });

export const workload = defineWorkload(restServiceOf('deathstarbench', { db }), {
  name: 'timelines',
  requests: {
    signUp: { path: '/users', body: (id) => ({ name: `user${id}` }), creates: 'user' },
    post: { path: '/users/{user}/posts', body: (post) => ({ post }) },
  },
  ...rule({
    check(operations) {
      for (const { completion } of operations) assert.doesNotMatch(completion?.error ?? '', /duplicate key/, 'a new post was rejected as a duplicate');
    },
  }),
});
