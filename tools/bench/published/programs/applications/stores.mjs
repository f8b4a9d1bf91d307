/** What the applications share: their connections to PostgreSQL and Redis, with the usual timeouts and error handlers. */
import { Redis } from 'ioredis';
import pg from 'pg';
import { log, sleep, url } from '../serve.mjs';

const timeoutMs = 5000;

export const pool = new pg.Pool({
  connectionString: url ?? process.env.DATABASE_URL,
  connectionTimeoutMillis: timeoutMs,
  query_timeout: timeoutMs,
});
pool.on('error', log);
// The pool handles the errors of idle connections only.
pool.on('connect', (client) => client.on('error', log));

/** The first column of each row of a query. */
export async function column(text, values) {
  const { rows } = await pool.query({ text, values, rowMode: 'array' });
  return rows.map(([first]) => first);
}

/** Runs `body` in a transaction. After an error the connection is closed, which also rolls back. */
export async function transaction(body) {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const result = await body(client);
    await client.query('COMMIT');
    client.release();
    return result;
  } catch (error) {
    client.release(true);
    throw error;
  }
}

export function connectRedis() {
  const redis = new Redis(process.env.REDIS_URL, {
    commandTimeout: timeoutMs,
    socketTimeout: timeoutMs,
    // A command whose reply was lost may have run, so it must not be sent again.
    autoResendUnfulfilledCommands: false,
    // After a failover, only a new connection reaches the primary.
    reconnectOnError: (error) => error.message.includes('READONLY'),
  });
  redis.on('error', log);
  return redis;
}

/** Calls `step` again and again in the background, with a short wait after an error. */
export async function repeat(step) {
  for (;;) {
    try {
      await step();
    } catch (error) {
      log(error);
      await sleep(200);
    }
  }
}
