/** A producer and a worker of one queue in Redis. A job adds its number to a set. */
import { alias, isLibrary, load, log, sleep } from './library.mjs';

let results;
let queue;
const work = (job) => results.sadd('done', job.data.id);
// The job of a dead worker comes back within seconds instead of a minute, and however often that happens.
const limits = { lockDuration: 2000, stalledInterval: 1000, maxStalledCount: 1000 };

const connect = (address) =>
  new (load('ioredis').Redis)({ ...address, maxRetriesPerRequest: null }).on('error', log);

function withBull(connection) {
  const Queue = load(alias);
  const queue = new Queue('jobs', { redis: connection, settings: limits }).on('error', log);
  queue.process('job', work).catch(log);
  return queue;
}

/** Version 1 of BullMQ needs a scheduler for the jobs of dead workers. */
function schedule(QueueScheduler, connection) {
  // Any error ends its loop with a rejection that no handler gets. That is another bug, so the loop begins again.
  class Scheduler extends QueueScheduler {
    async run() {
      for (;;) {
        await super.run().catch(log);
        await sleep(1000);
      }
    }
  }
  new Scheduler('jobs', { connection, ...limits }).on('error', log);
}

function withBullmq(address) {
  const { Queue, QueueScheduler, Worker } = load(alias);
  // Version 1 gets a client, because its own ioredis has the bug ioredis-resend, and gives up on commands in an outage.
  const connection = QueueScheduler ? connect(address) : address;
  if (QueueScheduler) schedule(QueueScheduler, connection);
  new Worker('jobs', work, { connection, ...limits }).on('error', log);
  return new Queue('jobs', { connection }).on('error', log);
}

export function start({ db: { host, port, password } }) {
  results = connect({ host, port, password });
  queue = (isLibrary('bull') ? withBull : withBullmq)({ host, port, password });
}

// A job fails if the server rejects its write, and by default it has only one attempt.
export const add = async (id) => void (await queue.add('job', { id }, { attempts: 1e6 }));
export const read = async () => (await results.smembers('done')).map(Number);
