/** Increments a counter in Redis with an optimistic transaction of node-redis. */
import { alias, load, log, sleep } from './library.mjs';

let redis;

export async function start({ db: { url } }) {
  redis = load(alias).createClient({ url }).on('error', log);
  await redis.connect();
}

async function increment() {
  await redis.watch('counter');
  const next = Number(await redis.get('counter')) + 1;
  await sleep(5); // This stands for the application's work.
  await redis.multi().set('counter', `${next}`).exec();
  return next;
}

// WATCH belongs to the connection, so the transactions take turns.
let last = Promise.resolve();
export const generate = () => (last = last.then(increment, increment));
