/**
 * Stores messages, and sends an email about each in a background job.
 *
 * The bug: the job is queued inside the transaction, and a worker takes it before the commit. The worker finds no message and discards
 * the job, so the email is never sent.
 */
import { isFixed, serve } from '../serve.mjs';
import { startQueue } from './queue.mjs';
import { column, pool, transaction } from './stores.mjs';

const enqueue = startQueue(async (message) => {
  const { rowCount } = await pool.query('SELECT FROM messages WHERE id = $1', [message]);
  if (rowCount === 0) return; // The message may have been deleted.
  await pool.query('INSERT INTO emails VALUES ($1) ON CONFLICT DO NOTHING', [message]);
});

serve({
  async add(message) {
    await transaction(async (db) => {
      await db.query('INSERT INTO messages VALUES ($1)', [message]);
      if (!isFixed) await enqueue(message);
    });
    if (isFixed) await enqueue(message);
  },
  read: () => column('SELECT message FROM emails'),
});
