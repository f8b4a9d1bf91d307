// Stores orders in PostgreSQL, and counts them in Redis. With BUG, a server that is read-only gets no order, but the client is not told.
// With JOBS, each order becomes a job of the worker.
const { createServer } = require('node:http');
const Redis = require('ioredis');
const { Pool } = require('pg');

const pool = new Pool().on('error', () => {});
const redis = new Redis({ host: 'cache', password: process.env.PGPASSWORD }).on('error', () => {});

async function order(id) {
  await redis.incr('orders');
  await pool.query('INSERT INTO orders VALUES ($1)', [id]).catch((error) => {
    if (!process.env.BUG || error.code !== '25006') throw error;
  });
  if (process.env.JOBS) await redis.publish('jobs', id);
}

createServer((request, reply) =>
  void order(request.url.slice(1)).then(
    () => reply.end(),
    () => reply.writeHead(503).end(),
  ),
).listen(8000);
