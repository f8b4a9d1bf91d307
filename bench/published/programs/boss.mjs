/** A producer and a worker of one queue of pg-boss. A job adds its number to a table. */
import { alias, load, log, serve, sleep, url } from './serve.mjs';

const results = new (load('pg').Pool)({ connectionString: url }).on('error', log);
const work = (job) => results.query('INSERT INTO done VALUES ($1)', [job.data.id]);
// The job of a dead worker comes back within seconds instead of a quarter of an hour, and however often that happens.
const limits = { expireInSeconds: 2, maintenanceIntervalSeconds: 1, retryLimit: 1000 };

const boss = new (load(alias))({ connectionString: url, ...limits }).on('error', log);
await boss.start();
// By default a worker takes one job in two seconds, which is less than the clients add.
await boss.work('jobs', { teamSize: 100 }, work);

serve({
  add: async (id) => void (await boss.send('jobs', { id })),
  async read() {
    const end = Date.now() + 20_000;
    while (Date.now() < end && (await boss.getQueueSize('jobs', { before: 'completed' })) > 0) {
      await sleep(200);
    }
    return (await results.query('SELECT DISTINCT id FROM done')).rows.map(({ id }) => id);
  },
});
