/**
 * Bans accounts, and logs each ban in the same transaction.
 *
 * The bug: two requests of a node swap their pooled connections between statements. One request's insert then commits alone, or waits
 * in a transaction that nobody commits, and is lost when that connection closes.
 */
import { isFixed, log, serve, sleep } from '../serve.mjs';
import { pool, transaction } from './stores.mjs';

async function transactionOnPool(body) {
  await pool.query('BEGIN');
  try {
    await body(pool);
    await pool.query('COMMIT');
  } catch (error) {
    await pool.query('ROLLBACK').catch(log);
    throw error;
  }
}

const atomically = isFixed ? transaction : transactionOnPool;

serve({
  async add(account) {
    await atomically(async (db) => {
      await db.query('INSERT INTO bans VALUES ($1)', [account]);
      await sleep(5); // This stands for the application's work.
      await db.query('INSERT INTO actions VALUES ($1)', [account]);
    });
  },
  async read() {
    const { rows } = await pool.query(`SELECT
      ARRAY(SELECT account FROM bans) AS banned,
      ARRAY(SELECT account FROM bans FULL JOIN actions USING (account)
        WHERE bans.account IS NULL OR actions.account IS NULL) AS partial`);
    return rows[0];
  },
});
