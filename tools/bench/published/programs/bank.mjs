/** Moves money between accounts in a database, in transactions of the library's pool. */
import { alias, load, loadDefault, ofLibrary, serve, sleep, url } from './serve.mjs';

function withPostgres() {
  const sql = loadDefault()(url);
  return (body) => sql.begin((tx) => body((text) => tx.unsafe(text)));
}

function withKnex() {
  const { hostname: host, port } = new URL(url);
  const connection = { host, port: Number(port), user: 'root', database: 'app' };
  const knex = loadDefault()({ client: 'mysql2', connection });
  return (body) => knex.transaction((tx) => body(async (text) => (await tx.raw(text))[0]));
}

async function withTypeorm() {
  const { DataSource, createConnection } = load(alias);
  const options = { type: 'postgres', url };
  const db = await (DataSource ? new DataSource(options).initialize() : createConnection(options));
  return (body) => db.transaction((manager) => body((text) => manager.query(text)));
}

/** Runs a body in a transaction. The body gets a function from SQL to rows. */
const transaction = await (ofLibrary({ knex: withKnex, typeorm: withTypeorm }) ?? withPostgres)();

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
