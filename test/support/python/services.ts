// Four correct, model-written Python services. SERVICE names the service, and PYTHON the interpreter.
// CATCH_UP_MS shortens the idle time at the end of a run, in which the workers keep polling.
import { defineSystem, defineWorkload } from 'umpire/harness';
import { postgres, redis } from 'umpire/services';

const { PYTHON = '/usr/bin/python3', SERVICE = 'asyncpg', CATCH_UP_MS } = process.env;

const gunicorn = (app: string): string =>
  `${PYTHON} -m gunicorn '${app}' --bind $HOST:$PORT --threads 4`;

/** Both workers exit at some errors of Redis, and expect a supervisor to start them again. */
const withWorker = (worker: string, app: string): string =>
  `while true; do ${PYTHON} ${worker}; sleep 1; done & exec ${gunicorn(app)}`;

const SERVICES: Record<string, { command: string; hasQueue: boolean }> = {
  asyncpg: {
    command: `${PYTHON} -m uvicorn with_asyncpg:app --host $HOST --port $PORT --loop uvloop --no-access-log`,
    hasQueue: false,
  },
  sqlalchemy: { command: `${gunicorn('with_sqlalchemy:app')} --workers 2`, hasQueue: false },
  celery: {
    command: withWorker(
      '-m celery --app with_celery:celery --quiet worker --concurrency 2 --hostname $HOST-$PORT',
      'with_celery:create_app()',
    ),
    hasQueue: true,
  },
  rq: { command: withWorker('with_rq.py', 'with_rq:create_app()'), hasQueue: true },
};

const service = SERVICES[SERVICE];
if (service === undefined)
  throw new Error(`SERVICE must be one of ${Object.keys(SERVICES).join(', ')}`);

const db = postgres({
  schema: `
    CREATE TABLE orders (id INT PRIMARY KEY, is_done BOOLEAN DEFAULT false, enqueued TIMESTAMPTZ DEFAULT now());
    CREATE TABLE receipts (order_id INT)`,
});

const system = defineSystem({
  name: SERVICE,
  command: service.command,
  uses: { db, ...(service.hasQueue && { queue: redis() }) } as { db: typeof db },
});

export const workload = defineWorkload(system, {
  name: 'orders',
  pauseMs: service.hasQueue ? 500 : 100,
  ...(CATCH_UP_MS && { catchUpMs: Number(CATCH_UP_MS) }),
  requests: { order: { method: 'POST', path: (id) => `/orders/${id}`, idempotent: true } },
  invariants: { 'each order gets one receipt': { exactlyOnce: 'SELECT order_id FROM receipts' } },
});
