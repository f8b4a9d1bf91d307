/**
 * Allocates the stock of products to checkouts.
 *
 * The bug: two checkouts both read that one item is left, and then both allocate it.
 */
import { isFixed, Refusal, serve } from '../serve.mjs';
import { pool, transaction } from './stores.mjs';

const lock = isFixed ? 'FOR UPDATE' : '';

serve({
  async restock(product) {
    await pool.query('UPDATE stock SET quantity = quantity + 1 WHERE product = $1', [product]);
  },
  /** Returns the product's stock after the checkout. */
  async checkout(product) {
    const stock = await transaction(async (db) => {
      const before = await db.query(`SELECT * FROM stock WHERE product = $1 ${lock}`, [product]);
      const [{ quantity, allocated }] = before.rows;
      if (allocated >= quantity) return null;
      const after = await db.query('UPDATE stock SET allocated = allocated + 1 WHERE product = $1 RETURNING *', [product]);
      return after.rows[0];
    });
    if (stock === null) throw new Refusal('The product is sold out.');
    return stock;
  },
});
