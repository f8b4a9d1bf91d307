// The node that holds a lease sweeps. With a `bug`, a crash between two commands leaves a lease that never ends.
import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';

const { bug } = JSON.parse(process.env.CONTROL);
const me = randomUUID();
let redis;

async function tick() {
  const hasTaken = await (bug ? redis.setnx('owner', me) : redis.set('owner', me, 'EX', 4, 'NX'));
  if (!hasTaken && (await redis.get('owner')) !== me) return;
  await redis.expire('owner', 4);
  await redis.set('swept', 1, 'EX', 5);
}

export function start({ db }) {
  redis = new Redis(db.url, { commandTimeout: 1000 }).on('error', () => {});
  setInterval(() => void tick().catch(() => {}), 500);
}

export const ping = () => redis.ping();
export const swept = () => redis.exists('swept');
