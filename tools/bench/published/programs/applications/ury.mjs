/**
 * The tickets of a restaurant's kitchen. A ticket is ready when all its items are.
 *
 * The bug: two cooks finish the last two items at once. Each locks only the own item, and reads the other from the snapshot of REPEATABLE
 * READ, where it is still open. So neither marks the ticket as ready.
 */
import { transaction } from './mysql-store.mjs';
import { isFixed, listen } from './rest.mjs';

async function finish({ query, one }, ticketId, station) {
  const ticket = await one('SELECT * FROM tickets WHERE id = ?', [ticketId]);
  if (isFixed) await query('SELECT id FROM items WHERE ticket_id = ? ORDER BY id FOR UPDATE', [ticket.id]);
  const item = await one('SELECT * FROM items WHERE ticket_id = ? AND station = ? FOR UPDATE', [ticket.id, station]);
  await query("UPDATE items SET state = 'ready' WHERE id = ?", [item.id]);
  const items = await query(`SELECT state FROM items WHERE ticket_id = ?${isFixed ? ' FOR UPDATE' : ''}`, [ticket.id]);
  const state = items.every((other) => other.state === 'ready') ? 'ready' : 'in preparation';
  await query('UPDATE tickets SET state = ? WHERE id = ?', [state, ticket.id]);
  return [200, { id: ticket.id, state }];
}

listen({
  'POST /tickets': ({ body }) =>
    transaction(async ({ query }) => {
      const { insertId: id } = await query("INSERT INTO tickets (state) VALUES ('queued')");
      await query('INSERT INTO items (ticket_id, station, state) VALUES ?', [body.stations.map((station) => [id, station, 'queued'])]);
      return [201, { id }];
    }),
  'POST /tickets/:id/items/:station/ready': ({ id, station }) => transaction((db) => finish(db, id, station)),
});
