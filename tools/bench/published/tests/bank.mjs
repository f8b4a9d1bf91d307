/** The guarantee: a transaction happens wholly or not at all, and the pool works again after a fault. */
import { checkBank } from 'umpire/checker';
import { defineWorkload } from 'umpire/harness';
import { postgres } from 'umpire/services';
import { isLibrary, remote, systemOf } from './glue.mjs';
import { mariadb } from './services.mjs';

const accounts = Array.from({ length: 20 }, (_, id) => `${id}`);
const schema = `CREATE TABLE accounts (id INT PRIMARY KEY, balance INT);
INSERT INTO accounts VALUES ${accounts.map((id) => `(${id}, 100)`).join(', ')};`;
// Without this, a node that loses its power inside of a transaction keeps its accounts locked for two hours.
const settings = { tcp_keepalives_idle: 10 };
const db = isLibrary('knex') ? mariadb(schema) : postgres({ schema, settings });

// None of these pools promises to replace a session that has become read-only. They leave that to the application.
export const options = isLibrary('knex') ? {} : { without: 'db-failover' };

export const workload = defineWorkload(systemOf('bank', db), {
  name: 'bank',
  // A transfer locks the lower account first, so that no two of them deadlock.
  draw: (random) =>
    random.chance(200)
      ? { f: 'read' }
      : { f: 'transfer', value: [random.int(0, 9), random.int(10, 19), random.pick([-3, 1, 2])] },
  final: [{ f: 'read' }],
  operations: remote('transfer', 'read'),
  check: (all) => checkBank(all, { accounts, total: 2000, mayBeNegative: true }),
});
