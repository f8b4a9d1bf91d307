/**
 * Queues the delivery of each post. Cron starts a worker, which works through the queue while it holds a lock in Redis.
 *
 * The bug: the lock has no expiry. If a worker dies or cannot reach Redis before it has released the lock, no later worker does anything.
 */
import { randomUUID } from 'node:crypto';
import { isFixed, listen, one, runOnce, sleep, start } from './rest.mjs';
import { connectRedis, pool } from './stores.mjs';

const batch = 500;

const publish = `WITH post AS (INSERT INTO posts (guid, body) VALUES ($1, $2) RETURNING *),
  queued AS (INSERT INTO worker_queue (post_id) SELECT id FROM post)
  SELECT * FROM post`;

// This is atomic, so a worker whose lock has expired does no harm.
const deliver = `WITH done AS (
  DELETE FROM worker_queue WHERE id IN (SELECT id FROM worker_queue ORDER BY id LIMIT ${batch} FOR UPDATE SKIP LOCKED) RETURNING post_id
) INSERT INTO deliveries (post_id) SELECT post_id FROM done`;

const release = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end";

async function work() {
  const redis = connectRedis();
  const owner = randomUUID();
  const expiry = isFixed ? ['EX', 30] : [];
  if ((await redis.set('lock:worker', owner, ...expiry, 'NX')) === null) return;
  try {
    for (let count = batch; count === batch; ) {
      await sleep(100); // This stands for the work.
      count = (await pool.query(deliver)).rowCount;
    }
  } finally {
    await redis.eval(release, 1, 'lock:worker', owner);
  }
}

const routes = {
  'POST /posts': async ({ body }) => [201, await one(publish, [body.guid, body.body])],
  'GET /posts/:id': async ({ id }) => [200, await one('SELECT * FROM posts WHERE id = $1', [id])],
};

start({ web: () => listen(routes), worker: () => runOnce(work) });
