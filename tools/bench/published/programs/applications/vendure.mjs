/**
 * A shop that checks the stock when an order is placed, and allocates it when the order is paid.
 *
 * The bug: a payment reads the stock level without a lock and writes it back, so two payments allocate the same units.
 */
import { transaction } from './mysql-store.mjs';
import { HttpError, isFixed, listen } from './rest.mjs';

async function pay({ query, one }, id) {
  const lock = isFixed ? ' FOR UPDATE' : '';
  const order = await one(`SELECT * FROM orders WHERE id = ?${lock}`, [id]);
  if (order.state !== 'arranging payment') throw new HttpError(409, 'The order is already paid.');
  const level = await one(`SELECT * FROM stock_levels WHERE id = ?${lock}`, [order.variant_id]);
  if (level.on_hand - level.allocated < order.quantity) throw new HttpError(409, 'The variant is sold out.');
  await query('INSERT INTO allocations (order_id, variant_id, quantity) VALUES (?, ?, ?)', [order.id, level.id, order.quantity]);
  await query('UPDATE stock_levels SET allocated = ? WHERE id = ?', [level.allocated + order.quantity, level.id]);
  await query("UPDATE orders SET state = 'paid' WHERE id = ?", [order.id]);
  return [200, { id: order.id }];
}

listen({
  'POST /variants': ({ body }) =>
    transaction(async ({ query }) => {
      const { insertId: id } = await query('INSERT INTO stock_levels (on_hand, allocated) VALUES (?, 0)', [body.stock]);
      return [201, { id }];
    }),
  'POST /orders': ({ body }) =>
    transaction(async ({ query, one }) => {
      const level = await one('SELECT * FROM stock_levels WHERE id = ?', [body.variant]);
      if (level.on_hand - level.allocated < body.quantity) throw new HttpError(409, 'The variant is sold out.');
      const values = [level.id, body.quantity];
      const { insertId: id } = await query("INSERT INTO orders (variant_id, quantity, state) VALUES (?, ?, 'arranging payment')", values);
      return [201, { id }];
    }),
  'POST /orders/:id/payments': ({ id }) => transaction((db) => pay(db, id)),
});
