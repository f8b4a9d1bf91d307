/** Increments a counter in Redis with an optimistic transaction of node-redis. */
import { alias, load, log, Refusal, serve, sleep, url } from './serve.mjs';

const { createClient, WatchError } = load(alias);
const redis = createClient({ url }).on('error', log);
await redis.connect();

async function increment() {
  await redis.watch('counter');
  const next = Number(await redis.get('counter')) + 1;
  await sleep(5); // This stands for the application's work.
  try {
    await redis.multi().set('counter', `${next}`).exec();
  } catch (error) {
    throw error instanceof WatchError ? new Refusal(error.message) : error;
  }
  return next;
}

// WATCH belongs to the connection, so the transactions take turns.
let last = Promise.resolve();
serve({ generate: () => (last = last.then(increment, increment)) });
