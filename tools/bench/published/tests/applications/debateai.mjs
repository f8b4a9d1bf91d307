/** The guarantee: a post shows the number of its likes. */
import { defineWorkload } from 'umpire/harness';
import { database, restServiceOf, rule } from './glue.mjs';

const db = database(`CREATE TABLE users (id SERIAL PRIMARY KEY, name TEXT);
CREATE TABLE posts (id SERIAL PRIMARY KEY, title TEXT, like_count INT DEFAULT 0);
CREATE TABLE likes (post_id INT REFERENCES posts, user_id INT REFERENCES users, PRIMARY KEY (post_id, user_id))`);

export const workload = defineWorkload(restServiceOf('debateai', { db }), {
  name: 'likes',
  requests: {
    signUp: { path: '/users', body: (id) => ({ name: `user${id}` }), creates: 'user' },
    publish: { path: '/posts', body: (id) => ({ title: `Post ${id}` }), creates: 'post' },
    toggleLike: { method: 'POST', path: '/posts/{post}/like', headers: { 'x-user-id': '{user}' } },
  },
  ...rule({
    invariants: {
      'a post shows the number of its likes': {
        alwaysEmpty: 'SELECT id, like_count FROM posts LEFT JOIN likes ON post_id = id GROUP BY id HAVING like_count <> count(user_id)',
      },
    },
  }),
});
