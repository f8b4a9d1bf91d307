/**
 * Receives the webhooks of a payment provider, drops duplicates, and credits each payment in a background job.
 *
 * The bug: the event is marked as seen, and then queueing its job fails. The provider's retry finds the mark and is acknowledged, so
 * the payment is never credited.
 */
import { isFixed, serve } from '../serve.mjs';
import { startQueue } from './queue.mjs';
import { column, pool } from './stores.mjs';

const enqueue = startQueue((event) =>
  pool.query('INSERT INTO credits VALUES ($1) ON CONFLICT DO NOTHING', [event]),
);

const mark = (event) => pool.query('INSERT INTO seen VALUES ($1) ON CONFLICT DO NOTHING', [event]);

async function markThenEnqueue(event) {
  const { rowCount } = await mark(event);
  if (rowCount === 1) await enqueue(event);
}

// The published fix deletes the mark after an error, which a crash or a second error defeats. This order needs no cleanup.
async function enqueueThenMark(event) {
  const { rowCount } = await pool.query('SELECT FROM seen WHERE event = $1', [event]);
  if (rowCount === 1) return;
  await enqueue(event);
  await mark(event);
}

serve({
  add: isFixed ? enqueueThenMark : markThenEnqueue,
  read: () => column('SELECT event FROM credits'),
});
