/** A producer and a worker of one queue in Redis. A job adds its number to a set. */
import { alias, isLibrary, load, log, serve, sleep, url } from './serve.mjs';

const { Redis } = load('ioredis');
const results = new Redis(url, { maxRetriesPerRequest: null }).on('error', log);
const work = (job) => results.sadd('done', job.data.id);
// The job of a dead worker comes back within seconds instead of a minute, and however often that happens.
const limits = { lockDuration: 2000, stalledInterval: 1000, maxStalledCount: 1000 };

const { hostname: host, port } = new URL(url);
const connection = { host, port: Number(port) };

function withBull() {
  const Queue = load(alias);
  const queue = new Queue('jobs', { redis: connection, settings: limits }).on('error', log);
  queue.process('job', work).catch(log);
  return queue;
}

function withBullmq() {
  const { Queue, Worker } = load(alias);
  new Worker('jobs', work, { connection, ...limits }).on('error', log);
  return new Queue('jobs', { connection }).on('error', log);
}

const queue = isLibrary('bull') ? withBull() : withBullmq();

serve({
  add: async (id) => void (await queue.add('job', { id })),
  async read() {
    const end = Date.now() + 20_000;
    while (Date.now() < end && (await queue.getJobCountByTypes('waiting', 'active')) > 0) {
      await sleep(200);
    }
    return (await results.smembers('done')).map(Number);
  },
});
