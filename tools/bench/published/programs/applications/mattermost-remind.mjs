/**
 * Stores reminders. A scheduler ticks once a second, and posts the reminders that are due.
 *
 * The bug: a tick looks only at the current second. If the scheduler is late, is down or gets an error, that second's reminders are never posted.
 */
import { HttpError, isFixed, listen, one, sleep, start } from './rest.mjs';
import { pool, repeat } from './stores.mjs';

const second = "date_trunc('second', now())";

const post = `WITH due AS (UPDATE reminders SET is_sent = true WHERE NOT is_sent AND due_at ${isFixed ? '<=' : '='} ${second} RETURNING id)
  INSERT INTO posts (reminder_id) SELECT id FROM due`;

async function tick() {
  await sleep(1000);
  await pool.query(post);
}

const routes = {
  async 'POST /reminders'({ body }) {
    if (!(Number.isInteger(body.inSeconds) && body.inSeconds > 1)) throw new HttpError(400, 'inSeconds must be a whole number above 1.');
    const add = `INSERT INTO reminders (message, due_at) VALUES ($1, ${second} + make_interval(secs => $2)) RETURNING *`;
    return [201, await one(add, [body.message, body.inSeconds])];
  },
  'GET /reminders/:id': async ({ id }) => [200, await one('SELECT * FROM reminders WHERE id = $1', [id])],
};

start({ web: () => listen(routes), scheduler: () => repeat(tick) });
