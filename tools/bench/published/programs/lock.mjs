/** Increments a counter in Redis while it holds a mutex of redis-semaphore. */
import { alias, load, log, Refusal, serve, sleep, url } from './serve.mjs';

const { Mutex } = load(alias);
// The library leaves the errors of a refresh unhandled by design, so commands wait for the server instead.
const redis = new (load('ioredis').Redis)(url, { maxRetriesPerRequest: null }).on('error', log);
// A holder hears late that its lock has expired, so it writes only while Redis has its identifier.
const setIfHeld = `return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('set', KEYS[2], ARGV[2])`;

serve({
  async generate(workMs) {
    // The lock of a dead holder comes back after one second instead of ten.
    const mutex = new Mutex(redis, 'counter', { lockTimeout: 1000, onLockLost: log });
    if (!(await mutex.tryAcquire())) throw new Refusal('The lock is taken.');
    try {
      const next = Number(await redis.get('counter')) + 1;
      await sleep(workMs);
      const wrote = await redis.eval(
        setIfHeld,
        2,
        'mutex:counter',
        'counter',
        mutex.identifier,
        next,
      );
      if (!wrote) throw new Error('The lock is lost.');
      return next;
    } finally {
      await mutex.release();
    }
  },
});
