/**
 * Sends a notification to each recipient of a bulk job. A scheduled check restarts the jobs that have been in progress for too long.
 *
 * The bug: the worker of such a job is only slow, not dead. Another worker takes the job, and both of them send its notifications.
 */
import { isFixed, listen, one, runOnce, sleep, start } from './rest.mjs';
import { column, pool, repeat } from './stores.mjs';

const claim = `UPDATE jobs SET status = 'in progress', started_at = now() WHERE id IN (
  SELECT id FROM jobs WHERE status = 'pending' ORDER BY id LIMIT 100 FOR UPDATE SKIP LOCKED
) RETURNING id`;

const ifUnfinished = isFixed ? "AND status <> 'finished'" : '';
const finish = `WITH finished AS (UPDATE jobs SET status = 'finished' WHERE id = ANY ($1) ${ifUnfinished} RETURNING *)
  INSERT INTO notifications (job_id, recipient) SELECT id, unnest(recipients) FROM finished`;

const restart = "UPDATE jobs SET status = 'pending' WHERE status = 'in progress' AND started_at < now() - interval '30 seconds'";

async function work() {
  const jobs = await column(claim);
  if (jobs.length === 0) {
    await sleep(1000);
    return;
  }
  await sleep(300); // This stands for rendering the messages.
  await pool.query(finish, [jobs]);
}

const routes = {
  'POST /templates': async ({ body }) => [201, await one('INSERT INTO templates (content) VALUES ($1) RETURNING *', [body.content])],
  async 'POST /jobs'({ body }) {
    const add = 'INSERT INTO jobs (template_id, recipients) SELECT id, $2 FROM templates WHERE id = $1 RETURNING id, status';
    return [201, await one(add, [body.template_id, body.recipients])];
  },
  'GET /jobs/:id': async ({ id }) => [200, await one('SELECT id, status FROM jobs WHERE id = $1', [id])],
};

start({ web: () => listen(routes), worker: () => repeat(work), scheduler: () => runOnce(() => pool.query(restart)) });
