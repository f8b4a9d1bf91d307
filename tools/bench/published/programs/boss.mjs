/** A producer and a worker of one queue of pg-boss. A job adds its number to a table. */
import { alias, load, log } from './library.mjs';

let results;
let boss;
const work = (job) => results.query('INSERT INTO done VALUES ($1)', [job.data.id]);
// The job of a dead worker comes back within seconds instead of a quarter of an hour, and however often that happens.
const limits = { expireInSeconds: 2, maintenanceIntervalSeconds: 1, retryLimit: 1000 };

export async function start({ db: { url: connectionString } }) {
  results = new (load('pg').Pool)({ connectionString }).on('error', log);
  boss = new (load(alias))({ connectionString, ...limits }).on('error', log);
  await boss.start();
  // By default a worker takes one job in two seconds, which is less than the clients add.
  await boss.work('jobs', { teamSize: 100 }, work);
}

export const add = async (id) => void (await boss.send('jobs', { id }));
export const read = async () =>
  (await results.query('SELECT DISTINCT id FROM done')).rows.map(({ id }) => id);
