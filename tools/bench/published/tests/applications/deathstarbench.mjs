/** The guarantee: each post is in a timeline once. Every run also checks that no request fails without a fault. */
import { defineWorkload } from 'umpire/harness';
import { mongodb } from 'umpire/services';
import { restServiceOf, rule } from './glue.mjs';

const db = mongodb({ schema: (db) => db.collection('timelines').createIndex({ user: 1 }, { unique: true }) });
const posts = { collection: 'timelines', pipeline: [{ $unwind: '$posts' }, { $project: { _id: 0, posts: 1 } }] };

export const workload = defineWorkload(restServiceOf('deathstarbench', { db }), {
  name: 'timelines',
  requests: {
    signUp: { path: '/users', body: (id) => ({ name: `user${id}` }), creates: 'user' },
    post: { path: '/users/{user}/posts', body: (post) => ({ post }) },
  },
  ...rule({ invariants: { 'each post is in a timeline': { exactlyOnce: posts, of: 'post' } } }),
});
