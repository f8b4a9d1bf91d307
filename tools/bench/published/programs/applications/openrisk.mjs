/**
 * Stores risks, and writes an event for each to an outbox.
 *
 * The bug: the risk commits, and the node crashes or loses the database before it writes the event. The risk exists without an event.
 */
import { isFixed, serve } from '../serve.mjs';
import { pool, transaction } from './stores.mjs';

const appendEvent = (db, risk) => db.query('INSERT INTO outbox VALUES ($1)', [risk]);

serve({
  async add(risk) {
    await transaction(async (db) => {
      await db.query('INSERT INTO risks VALUES ($1)', [risk]);
      if (isFixed) await appendEvent(db, risk);
    });
    if (!isFixed) await appendEvent(pool, risk);
  },
  async read() {
    const { rows } = await pool.query(`SELECT
      ARRAY(SELECT id FROM risks) AS risks,
      ARRAY(SELECT id FROM risks EXCEPT SELECT risk FROM outbox) AS unannounced`);
    return rows[0];
  },
});
