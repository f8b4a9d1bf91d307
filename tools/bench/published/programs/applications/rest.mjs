/** What the REST services share: routing, JSON bodies and the start of their processes. */
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { log } from '../library.mjs';
import { pool } from './stores.mjs';

export { isFixed, log, sleep } from '../library.mjs';

/** A route throws this to respond with an error status. */
export class HttpError extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** The first row of a query. Without a row, the response is 404. */
export async function one(query, values, db = pool) {
  const { rows } = await db.query(query, values);
  if (rows.length === 0) throw new HttpError(404, 'Not found.');
  return rows[0];
}

async function bodyOf(request) {
  const body = await text(request);
  try {
    return JSON.parse(body || '{}');
  } catch {
    throw new HttpError(400, 'The body is not JSON.');
  }
}

/**
 * Serves routes such as `'POST /orders/:id/payments'`. A route receives its path parameters, `body` and `headers`, and returns the status and
 * the body of its response.
 */
export function listen(routes) {
  const patterns = Object.entries(routes).map(([route, handle]) => [
    new RegExp(`^${route.replaceAll(/:(\w+)/g, '(?<$1>[^/]+)')}$`),
    handle,
  ]);
  async function dispatch(request) {
    const line = `${request.method} ${request.url.split('?')[0]}`;
    for (const [pattern, handle] of patterns) {
      const match = pattern.exec(line);
      if (match) return await handle({ ...match.groups, body: await bodyOf(request), headers: request.headers });
    }
    throw new HttpError(404, 'There is no such route.');
  }
  async function answer(request, response) {
    const [status, body] = await dispatch(request).catch((error) => {
      if (error instanceof HttpError) return [error.status, { error: error.message }];
      log(error);
      return [500, { error: 'Internal server error.' }];
    });
    if (body === undefined) response.writeHead(status).end();
    else response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  }
  const server = createServer((request, response) => void answer(request, response));
  server.listen(Number(process.env.PORT), process.env.HOST);
}

/** Starts the process that the command's argument names, or `web` without an argument. */
export const start = (processes) => processes[process.argv[2] ?? 'web']();

/** Runs a scheduled job and exits. An error is only logged, because the next run tries again. */
export async function runOnce(job) {
  await job().catch(log);
  process.exit(0);
}
