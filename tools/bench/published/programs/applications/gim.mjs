/**
 * Stores the messages of a chat in PostgreSQL, and numbers them with a counter in Redis.
 *
 * The bug: Redis restarts from an old snapshot or from none, so the counter goes back and new messages get the numbers of old ones.
 */
import { isFixed, serve } from '../serve.mjs';
import { column, connectRedis, pool } from './stores.mjs';

const redis = connectRedis();

async function trustCounter() {
  const number = await redis.incr('sequence');
  await pool.query('INSERT INTO messages VALUES ($1)', [number]);
  return number;
}

// The fixed schema has a unique index. A conflict shows that the counter is behind, and moves it past the stored messages.
async function verifyCounter() {
  let number = await redis.incr('sequence');
  for (;;) {
    const { rowCount } = await pool.query('INSERT INTO messages VALUES ($1) ON CONFLICT DO NOTHING', [number]);
    if (rowCount === 1) return number;
    const [highest] = await column('SELECT max(number) FROM messages');
    number = await redis.incrby('sequence', highest - number + 1);
  }
}

serve({ generate: isFixed ? verifyCounter : trustCounter });
