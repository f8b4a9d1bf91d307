/**
 * Stores tasks in a table, from which the worker of each node claims them.
 *
 * The bug: a worker claims tasks and dies before it completes them. Its successor has a new id, so the tasks stay claimed forever.
 */
import { randomUUID } from 'node:crypto';
import { isFixed, serve, sleep } from '../serve.mjs';
import { column, pool, repeat } from './stores.mjs';

// This stands for the host name of a container, which is new after each deployment.
const worker = randomUUID();

const orAbandoned = isFixed ? "OR claimed_at < now() - interval '10 seconds'" : '';
// A worker also claims its own tasks again, which retries them after an error.
const claim = `UPDATE tasks SET worker = $1, claimed_at = now() WHERE id IN (
  SELECT id FROM tasks WHERE NOT is_done AND (worker IS NULL OR worker = $1 ${orAbandoned})
  ORDER BY id LIMIT 10 FOR UPDATE SKIP LOCKED
) RETURNING id`;

void repeat(async () => {
  const tasks = await column(claim, [worker]);
  if (tasks.length === 0) {
    await sleep(500);
    return;
  }
  await sleep(50); // This stands for the work.
  await pool.query('UPDATE tasks SET is_done = true WHERE id = ANY ($1)', [tasks]);
});

serve({
  async add(task) {
    await pool.query('INSERT INTO tasks (id) VALUES ($1)', [task]);
  },
  read: () => column('SELECT id FROM tasks WHERE is_done'),
});
