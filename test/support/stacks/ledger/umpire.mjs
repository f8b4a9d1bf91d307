// The variable IMAGE runs the server in a container.
import { defineSystem, defineWorkload } from 'umpire/harness';
import { mysql } from 'umpire/services';

const { BUG = '', IMAGE: image } = process.env;
const migrate = 'mariadb --no-defaults --user app app <schema.sql';
const system = defineSystem({
  command: 'node app.mjs',
  environment: { BUG },
  uses: { db: mysql({ migrate, ...(image && { image }) }) },
});

export const workload = defineWorkload(system, {
  name: 'ledger',
  pauseMs: 100,
  settleMs: 1000,
  requests: { pay: { method: 'POST', path: (id) => `/${id}` } },
  invariants: { 'each payment is noted once': { exactlyOnce: 'SELECT reference FROM ledger' } },
  atomic: BUG !== '',
});
