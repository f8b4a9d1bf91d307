/** The guarantee: a transaction happens wholly or not at all, and the pool works again after a fault. */
import { checkBank } from 'umpire/checker';
import { defineWorkload } from 'umpire/harness';
import { postgres } from 'umpire/services';
import { remote, systemOf } from './glue.mjs';

const schema = 'CREATE TABLE accounts AS SELECT id, 100 AS balance FROM generate_series(0, 19) id';
const accounts = Array.from({ length: 20 }, (_, id) => `${id}`);

export const workload = defineWorkload(systemOf('bank', postgres({ schema })), {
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
