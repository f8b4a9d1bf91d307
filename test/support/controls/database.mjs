// A set in PostgreSQL or Redis. In Redis a worker moves each number from a queue. With the `bug` exits, an error reply ends it.
// With the `bug` keeps a read-only session, only a broken connection leaves the pool.
// With `beginsReadWrite`, it overrides each setting that would make a session read-only.
import { setTimeout as sleep } from 'node:timers/promises';

const { bug, beginsReadWrite } = JSON.parse(process.env.CONTROL);
let set;

function failed(error) {
  if (bug === 'exits' && /^(57014|57P01|25006|53300|READONLY|UNBLOCKED|OOM)/.test(error.code ?? error.message)) process.exit(1);
}

async function inPostgres(connectionString) {
  const options = bug === 'does not wait for its commits' ? '-c synchronous_commit=off' : undefined;
  const pool = new (await import('pg')).default.Pool({ connectionString, options }).on('error', failed);
  async function queryAndKeep(...query) {
    const client = await pool.connect();
    if (client.listenerCount('error') === 0) client.on('error', failed);
    return await client.query(...query).finally(() => client.release());
  }
  const write = bug === 'keeps a read-only session' ? queryAndKeep : pool.query.bind(pool);
  return {
    async add(n) {
      const added = beginsReadWrite ? write(`SET TRANSACTION READ WRITE; INSERT INTO numbers VALUES (${n})`) : write('INSERT INTO numbers VALUES ($1)', [n]);
      await added.catch((error) => {
        if (bug !== 'hides the error of a standby' || error.code !== '0A000') throw error;
      });
    },
    read: async () => (await pool.query('SELECT n FROM numbers')).rows.map(({ n }) => n),
  };
}

async function inRedis(url) {
  const { Redis } = await import('ioredis');
  const reconnectOnError = ({ message }) => bug !== 'stays with the old primary' && bug !== 'exits' && message.startsWith('READONLY');
  const [client, blocking] = [0, 1].map(() => new Redis(url, { reconnectOnError }).on('error', () => {}));
  void (async () => {
    while (bug !== 'has no worker') await blocking.brpoplpush('queue', 'done', 5).catch((error) => sleep(100, failed(error)));
  })();
  return {
    add: (n) => client.lpush('queue', n),
    // The library sends a command again after a reconnect.
    read: async () => [...new Set(await client.lrange('done', 0, -1))].map(Number),
  };
}

export async function start({ db: { url } }) {
  set = await (url.startsWith('redis') ? inRedis : inPostgres)(url);
}

export async function add(n) {
  try {
    await set.add(n);
  } catch (error) {
    failed(error);
    throw error;
  }
}
export const read = () => set.read();
