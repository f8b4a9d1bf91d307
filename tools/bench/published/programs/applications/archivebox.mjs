/**
 * Stores a snapshot for each URL, which a worker then downloads.
 *
 * The bug: a snapshot is deleted while its URL is still queued. The worker saves its result with "update or create", so the snapshot is back.
 */
import { isFixed, listen, one, sleep, start } from './rest.mjs';
import { column, pool, repeat } from './stores.mjs';

const add = `WITH added AS (INSERT INTO snapshots (url) VALUES ($1) ON CONFLICT DO NOTHING RETURNING *),
  queued AS (INSERT INTO queue (url) SELECT url FROM added),
  logged AS (INSERT INTO audit_log (action, url) SELECT 'add', url FROM added)
  SELECT * FROM added`;

const remove = `WITH removed AS (DELETE FROM snapshots WHERE id = $1 RETURNING url)
  INSERT INTO audit_log (action, url) SELECT 'delete', url FROM removed RETURNING url`;

const save = isFixed
  ? 'UPDATE snapshots SET is_archived = true WHERE url IN (SELECT url FROM done)'
  : 'INSERT INTO snapshots (url, is_archived) SELECT DISTINCT url, true FROM done ON CONFLICT (url) DO UPDATE SET is_archived = true';

async function archive() {
  const entries = await column('SELECT id FROM queue ORDER BY id LIMIT 200');
  if (entries.length === 0) {
    await sleep(1000);
    return;
  }
  await sleep(300); // This stands for the downloads.
  await pool.query(`WITH done AS (DELETE FROM queue WHERE id = ANY ($1) RETURNING url) ${save}`, [entries]);
}

const routes = {
  async 'POST /snapshots'({ body }) {
    const [snapshot] = (await pool.query(add, [body.url])).rows;
    return snapshot ? [201, snapshot] : [409, { error: 'The URL already has a snapshot.' }];
  },
  'GET /snapshots/:id': async ({ id }) => [200, await one('SELECT * FROM snapshots WHERE id = $1', [id])],
  async 'DELETE /snapshots/:id'({ id }) {
    await one(remove, [id]);
    return [204];
  },
};

start({ web: () => listen(routes), worker: () => repeat(archive) });
