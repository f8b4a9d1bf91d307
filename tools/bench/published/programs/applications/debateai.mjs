/**
 * Lets users toggle their like of a post, and keeps the number of likes in the post.
 *
 * The bug: two requests of one user both see the like and both lower the count, although only one of them removes the like.
 */
import { isFixed, listen, one } from './rest.mjs';
import { pool, transaction } from './stores.mjs';

const postOf = (id) => one('SELECT * FROM posts WHERE id = $1', [id]);

async function like(db, key) {
  const { rowCount } = await db.query('INSERT INTO likes (post_id, user_id) VALUES ($1, $2) ON CONFLICT DO NOTHING', key);
  return rowCount;
}

async function unlike(db, key) {
  const { rowCount } = await db.query('DELETE FROM likes WHERE post_id = $1 AND user_id = $2', key);
  return isFixed ? -rowCount : -1;
}

listen({
  'POST /users': async ({ body }) => [201, await one('INSERT INTO users (name) VALUES ($1) RETURNING *', [body.name])],
  'POST /posts': async ({ body }) => [201, await one('INSERT INTO posts (title) VALUES ($1) RETURNING *', [body.title])],
  async 'POST /posts/:id/like'({ id, headers }) {
    await postOf(id);
    const key = [id, headers['x-user-id']];
    const wasLiked = (await pool.query('SELECT FROM likes WHERE post_id = $1 AND user_id = $2', key)).rowCount > 0;
    const post = await transaction(async (db) => {
      const change = await (wasLiked ? unlike : like)(db, key);
      return await one('UPDATE posts SET like_count = like_count + $2 WHERE id = $1 RETURNING like_count', [id, change], db);
    });
    return [200, { liked: !wasLiked, likeCount: post.like_count }];
  },
});
