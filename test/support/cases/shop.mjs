// A shop with one planted bug for each kind of case. BUG names the bug that is switched on.
import { createServer } from 'node:http';
import pg from 'pg';

const has = (bug) => process.env.BUG === bug;
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, max: 4 });
pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}));
const query = async (text, values) => (await pool.query(text, values)).rows;

async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const result = await work(async (text, values) => (await client.query(text, values)).rows);
    await client.query('COMMIT');
    client.release();
    return result;
  } catch (error) {
    client.release(error);
    throw error;
  }
}

const lock = (bug) => (has(bug) ? '' : 'FOR UPDATE');
const REFUSED = [422];

const routes = {
  async orders({ reference }) {
    const [order] = await query('INSERT INTO orders (reference, placed) VALUES ($1, $2) RETURNING id', [reference, new Date()]);
    return [201, order];
  },
  pay: (_, id) =>
    transaction(async (run) => {
      const [order] = await run(`SELECT state FROM orders WHERE id = $1 ${lock('race')}`, [id]);
      if (order.state !== 'open') return REFUSED;
      await (has('pool') ? query : run)('SELECT count(*) FROM payments WHERE order_id = $1', [id]);
      await run('INSERT INTO payments (order_id) VALUES ($1)', [id]);
      await run("UPDATE orders SET state = 'paid' WHERE id = $1", [id]);
      return [200];
    }),
  // It works only after `pay`.
  ship(_, id) {
    async function steps(run) {
      const rows = await run("UPDATE orders SET state = 'shipped' WHERE id = $1 AND state = 'paid' RETURNING id", [id]);
      if (rows.length === 0) return REFUSED;
      await run('INSERT INTO parcels (order_id) VALUES ($1)', [id]);
      return [200];
    }
    return has('halves') ? steps(query) : transaction(steps);
  },
  refund: (_, id) =>
    transaction(async (run) => {
      const [order] = await run(`SELECT state FROM orders WHERE id = $1 ${lock('late-race')}`, [id]);
      if (order.state !== 'paid') return REFUSED;
      await run("UPDATE orders SET state = 'refunded' WHERE id = $1", [id]);
      return [200];
    }),
};

// Open orders expire after two days.
const expiry = `UPDATE orders SET state = 'expired' WHERE placed < $1 AND ${has('sweep') ? "state <> 'expired'" : "state = 'open'"}`;
setInterval(() => void query(expiry, [new Date(Date.now() - 2 * 86_400_000)]).catch(() => {}), 3_600_000);

async function respond(request, response) {
  const [, name, id, action] = request.url.split('/');
  try {
    const body = JSON.parse(Buffer.concat(await request.toArray()).toString() || '{}');
    const [status, result = {}] = await routes[action ?? name](body, id);
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(result));
  } catch (error) {
    console.log(error.stack);
    response.writeHead(500).end();
  }
}

createServer((request, response) => void respond(request, response)).listen(Number(process.env.PORT), process.env.HOST);
