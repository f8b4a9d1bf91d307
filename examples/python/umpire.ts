// A Django shop stores an order and its shipment in two transactions, so an order can be left without a shipment.
// The bug is model-planted, and FIXED=1 removes it. docs/guides/python.md explains this test.
import { defineSystem, defineWorkload } from 'umpire/harness';
import { postgres } from 'umpire/services';

const { PYTHON = 'python3', FIXED = '' } = process.env;

// By default, PostgreSQL keeps the locks of a node that has lost its power for two hours, and a repeated order then hangs.
const settings = FIXED === '1' ? { tcp_keepalives_idle: 10 } : {};

const system = defineSystem({
  name: 'shop',
  command: `${PYTHON} -m gunicorn shop.wsgi --bind $HOST:$PORT --threads 4`,
  environment: { FIXED },
  uses: { db: postgres({ migrate: `${PYTHON} manage.py migrate`, settings }) },
});

export const workload = defineWorkload(system, {
  name: 'orders',
  pauseMs: 100,
  requests: { order: { path: '/orders', body: (id) => ({ id }), idempotent: true } },
  invariants: {
    'each order is shipped once': { exactlyOnce: 'SELECT order_id FROM shop_shipment' },
  },
});
