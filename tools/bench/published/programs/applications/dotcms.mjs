/**
 * Looks up the titles of pages, with a cache in each node that also remembers missing pages.
 *
 * The bug: the query for an existing page fails, and the lookup answers "not found". The cache repeats that answer after the
 * database has recovered.
 */
import { isFixed, log, serve } from '../serve.mjs';
import { column, pool } from './stores.mjs';

const cache = new Map();
const cacheSize = 1000;

async function lookUp(page) {
  try {
    const [title = null] = await column('SELECT title FROM pages WHERE id = $1', [page]);
    return title;
  } catch (error) {
    if (isFixed) throw error;
    log(error);
    return null;
  }
}

serve({
  async add(title) {
    await pool.query('INSERT INTO pages (title) VALUES ($1)', [title]);
  },
  async get(page) {
    if (cache.has(page)) return cache.get(page);
    const title = await lookUp(page);
    cache.set(page, title);
    if (cache.size > cacheSize) cache.delete(cache.keys().next().value);
    return title;
  },
});
