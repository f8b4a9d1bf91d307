/**
 * Stores broadcasts to lists of contacts.
 *
 * The bug: the broadcast is stored first, and its recipients in a second statement. If that fails or the server dies in between, the broadcast
 * stays in the status "sending" without any recipient.
 */
import { HttpError, isFixed, listen, one } from './rest.mjs';
import { column, pool, transaction } from './stores.mjs';

async function createBroadcast(db, message, contacts) {
  const broadcast = await one("INSERT INTO broadcasts (message, status) VALUES ($1, 'sending') RETURNING *", [message], db);
  await db.query('INSERT INTO recipients (broadcast_id, contact_id) SELECT $1, unnest($2::int[])', [broadcast.id, contacts]);
  return broadcast;
}

listen({
  'POST /contacts': async ({ body }) => [201, await one('INSERT INTO contacts (name) VALUES ($1) RETURNING *', [body.name])],
  async 'POST /broadcasts'({ body }) {
    const contacts = await column('SELECT id FROM contacts WHERE id = ANY ($1)', [body.recipients]);
    if (contacts.length === 0) throw new HttpError(400, 'A broadcast needs a recipient.');
    const create = (db) => createBroadcast(db, body.message, contacts);
    return [201, await (isFixed ? transaction(create) : create(pool))];
  },
});
