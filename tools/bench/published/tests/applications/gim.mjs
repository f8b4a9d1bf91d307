/** The guarantee: no two messages get the same number. */
import { checkUniqueIds } from 'umpire/checker';
import { defineWorkload } from 'umpire/harness';
import { redis } from 'umpire/services';
import { applicationOf, database, isFixed, remote } from './glue.mjs';

const db = database(`CREATE TABLE messages (number INT ${isFixed ? 'UNIQUE' : ''})`);
// The application runs on a stock Redis, which only takes snapshots.
const stock = redis({ settings: { appendonly: 'no' } });

export const workload = defineWorkload(applicationOf('gim', { db, redis: stock }), {
  name: 'messages',
  draw: () => ({ f: 'generate' }),
  operations: remote('generate'),
  check: checkUniqueIds,
});
