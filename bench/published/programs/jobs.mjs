/** A producer and a worker of one queue in Redis. A job adds its number to a set. */
import { alias, isLibrary, load, log } from './library.mjs';

let results;
let queue;
const work = (job) => results.sadd('done', job.data.id);
// The job of a dead worker comes back within seconds instead of a minute, and however often that happens.
const limits = { lockDuration: 2000, stalledInterval: 1000, maxStalledCount: 1000 };

function withBull(connection) {
  const Queue = load(alias);
  const queue = new Queue('jobs', { redis: connection, settings: limits }).on('error', log);
  queue.process('job', work).catch(log);
  return queue;
}

function withBullmq(connection) {
  const { Queue, Worker } = load(alias);
  new Worker('jobs', work, { connection, ...limits }).on('error', log);
  return new Queue('jobs', { connection }).on('error', log);
}

export function start({ db: { url, host, port } }) {
  results = new (load('ioredis').Redis)(url, { maxRetriesPerRequest: null }).on('error', log);
  queue = (isLibrary('bull') ? withBull : withBullmq)({ host, port });
}

export const add = async (id) => void (await queue.add('job', { id }));
export const read = async () => (await results.smembers('done')).map(Number);
