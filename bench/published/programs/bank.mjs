/** Moves money between accounts in PostgreSQL, in transactions of the library's pool. */
import { alias, load, serve, sleep, url } from './serve.mjs';

const sql = load(alias)(url);
const transaction = (body) => sql.begin((tx) => body((text) => tx.unsafe(text)));

serve({
  transfer: ([low, high, amount]) =>
    transaction(async (query) => {
      await query(`UPDATE accounts SET balance = balance - (${amount}) WHERE id = ${low}`);
      await sleep(5); // This stands for the application's work.
      await query(`UPDATE accounts SET balance = balance + (${amount}) WHERE id = ${high}`);
    }),
  async read() {
    const rows = await transaction((query) => query('SELECT * FROM accounts'));
    return Object.fromEntries(rows.map(({ id, balance }) => [id, balance]));
  },
});
