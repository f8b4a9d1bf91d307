// node writer.mjs URL add|count|lock: adds numbers until the server is gone, counts them, or takes a lock.
import { Redis } from 'ioredis';
import pg from 'pg';

const [url, task] = process.argv.slice(2);
const isRedis = url.startsWith('redis');
const client = isRedis ? new Redis(url, { retryStrategy: null }) : new pg.Client(url);
client.on('error', () => {});
if (!isRedis) await client.connect();
const add = (n) => (isRedis ? client.sadd('numbers', n) : client.query(`INSERT INTO numbers VALUES (${n})`));

if (task === 'add') {
  let count = 0;
  while (await add(count).then(Boolean, () => false)) count++;
  console.log(count);
} else if (task === 'count') console.log(isRedis ? await client.scard('numbers') : (await client.query('TABLE numbers')).rowCount);
else console.log((await client.query('SELECT pg_advisory_lock(1)')).rowCount);
