/**
 * Publishes lists with the statuses of credentials. Each list is one value in the database.
 *
 * The bug: two updates of one list both read it, change their own entry and write it back, so the later write erases the earlier one.
 */
import { HttpError, isFixed, listen, one } from './rest.mjs';
import { pool } from './stores.mjs';

const listOf = (id) => one('SELECT * FROM status_lists WHERE id = $1', [id]);

const write = 'UPDATE status_lists SET statuses = $2, version = version + 1 WHERE id = $1';

listen({
  'POST /status-lists': async ({ body }) => [201, await one('INSERT INTO status_lists (issuer) VALUES ($1) RETURNING *', [body.issuer])],
  'GET /status-lists/:id': async ({ id }) => [200, await listOf(id)],
  async 'PATCH /status-lists/:id/statuses'({ id, body }) {
    const { statuses, version } = await listOf(id);
    for (const { index, status } of body.statuses) statuses[index] = status;
    const { rowCount } = isFixed
      ? await pool.query(`${write} AND version = $3`, [id, statuses, version])
      : await pool.query(write, [id, statuses]);
    if (rowCount === 0) throw new HttpError(409, 'The list has changed. Try again.');
    return [204];
  },
});
