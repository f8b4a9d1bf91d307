/**
 * Announces the messages of a channel to all nodes with NOTIFY. Each node keeps what its connected browsers would show.
 *
 * The bug: a node's listening connection ends, and a message is posted before the node listens again. The node never shows it.
 */
import { isFixed, serve, sleep } from '../serve.mjs';
import { pool, repeat, transaction } from './stores.mjs';

const shown = new Set();
let isLoaded = false;

void repeat(async () => {
  const listener = await pool.connect();
  try {
    listener.on('notification', ({ payload }) => shown.add(Number(payload)));
    await listener.query('LISTEN channel');
    if (isFixed || !isLoaded) {
      const { rows } = await listener.query('SELECT id FROM messages');
      for (const { id } of rows) shown.add(id);
      isLoaded = true;
    }
    // The heartbeat fails when the connection has ended or gone silent.
    for (;;) {
      await sleep(1000);
      await listener.query('SELECT 1');
    }
  } finally {
    listener.release(true);
  }
});

serve({
  async add(message) {
    await transaction(async (db) => {
      await db.query('INSERT INTO messages VALUES ($1)', [message]);
      await db.query("SELECT pg_notify('channel', $1)", [message]);
    });
  },
  read() {
    if (!isLoaded) throw new Error('The channel is still loading.');
    return [...shown];
  },
});
