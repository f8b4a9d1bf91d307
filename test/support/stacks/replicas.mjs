// A service with four model-planted bugs that need a replica or a pooler to show. With FIXED=1 its code has none.
import { createServer } from 'node:http';
import Redis from 'ioredis';
import pg from 'pg';

const { DATABASE_URL, DATABASE_READ_URL, REDIS_URL, REDIS_READ_URL, HOST, PORT, FIXED } = process.env;

function poolOf(connectionString) {
  const pool = new pg.Pool({ connectionString, query_timeout: 5000, connectionTimeoutMillis: 5000 });
  return pool.on('error', () => {}).on('connect', (db) => db.on('error', () => {}));
}
const redisOf = (url) => url && new Redis(url, { autoResendUnfulfilledCommands: false, commandTimeout: 5000 }).on('error', () => {});
const primary = poolOf(DATABASE_URL);
const replica = poolOf(DATABASE_READ_URL);
const cache = redisOf(REDIS_URL);
const cacheReplica = redisOf(REDIS_READ_URL);
const column = async (pool, sql, ...values) => (await pool.query(sql, values)).rows.map(({ value }) => value);

async function appendUnderLock(value) {
  const db = await primary.connect();
  try {
    await db.query(FIXED ? 'BEGIN; SELECT pg_advisory_xact_lock(1)' : 'SELECT pg_advisory_lock(1)');
    const [list] = await column(db, 'SELECT value FROM list');
    await db.query('UPDATE list SET value = $1', [[...list, value]]);
    await db.query(FIXED ? 'COMMIT' : 'SELECT pg_advisory_unlock(1)');
    db.release();
  } catch (error) {
    db.release(error);
    throw error;
  }
}

const routes = {
  'POST rows': (value) => column(primary, 'INSERT INTO rows VALUES ($1)', value),
  'GET replica-rows': () => column(replica, 'SELECT value FROM rows'),
  'POST register': (value) => column(primary, 'UPDATE register SET value = $1', value),
  'GET register': async () => (await column(FIXED ? primary : replica, 'SELECT value FROM register'))[0],
  'POST list': appendUnderLock,
  'GET list': async () => (await column(primary, 'SELECT value FROM list'))[0],
  async 'POST members'(value) {
    if (!FIXED) return await cache.sadd('members', value);
    const replies = await cache.pipeline().sadd('members', value).wait(1, 500).exec();
    for (const [error] of replies) if (error) throw error;
    if (replies[1][1] === 0) throw new Error('no replica has the write');
  },
  'GET members': async () => (await cacheReplica.smembers('members')).map(Number),
};

createServer(({ method, url }, response) => {
  const [, name, number] = url.split('/');
  routes[`${method} ${name}`](Number(number)).then(
    (answer) => response.end(JSON.stringify(answer ?? null)),
    (error) => response.writeHead(500).end(error.message),
  );
}).listen(Number(PORT), HOST);
