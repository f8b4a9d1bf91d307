// A worker on a Redis queue. A job stays on the worker's own list until it is done, so no crash loses it.
// It may then be done twice. With FIXED=1 the work and its acknowledgement are one step.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const { REDIS_URL, HOST, PORT, FIXED } = process.env;
// After a broken connection, this library sends each unanswered command again.
// After a hosted failover, a connection stays with the old primary until the client closes it.
const reconnectOnError = ({ message }) => message.includes('READONLY');
const redis = new Redis(REDIS_URL, { maxRetriesPerRequest: null, reconnectOnError }).on('error', () => {});
const own = `working:${HOST}:${PORT}`;
const SUBMIT = "if redis.call('SADD', 'known', ARGV[1]) == 1 then redis.call('LPUSH', 'jobs', ARGV[1]) end return 1";
const FINISH = "if redis.call('LREM', KEYS[1], 1, ARGV[1]) == 1 then redis.call('RPUSH', 'done', ARGV[1]) end return 1";

async function work() {
  const job = (await redis.lindex(own, 0)) ?? (await redis.rpoplpush('jobs', own));
  if (job === null) await sleep(50);
  else if (FIXED) await redis.eval(FINISH, 1, own, job);
  else {
    await redis.rpush('done', job);
    await redis.lrem(own, 1, job);
  }
}

async function answer({ method, url }) {
  if (method === 'POST') return void (await redis.eval(SUBMIT, 0, url.split('/')[2]));
  while ((await redis.exists('jobs')) + (await redis.keys('working:*')).length > 0) await sleep(50);
  return (await redis.lrange('done', 0, -1)).map(Number);
}

createServer((request, response) => {
  answer(request).then(
    (result) => response.end(JSON.stringify(result)),
    (error) => response.writeHead(500).end(error.message),
  );
}).listen(Number(PORT), HOST);

for (;;) await work().catch(() => sleep(50));
