// A worker that has nothing to do by default. With CRASH, it fails when it continues after a pause.
let last = Date.now();
setInterval(() => {
  if (process.env.CRASH && Date.now() - last > 300) throw new Error('the worker is broken');
  last = Date.now();
}, 20);

// With JOBS, it writes an invoice for each order. It forgets a job whose statement fails.
if (process.env.JOBS) {
  const Redis = require('ioredis');
  const { Pool } = require('pg');
  const pool = new Pool().on('error', () => {});
  const redis = new Redis({ host: 'cache', password: process.env.PGPASSWORD }).on('error', () => {});
  redis.on('message', (_, id) => pool.query('INSERT INTO invoices VALUES ($1)', [id]).catch(() => {}));
  void redis.subscribe('jobs');
}
