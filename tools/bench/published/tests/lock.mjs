/** The guarantee: whoever still holds a lock has held it all along, so a counter under it gives no number twice. */
import { checkUniqueIds } from 'umpire/checker';
import { defineWorkload } from 'umpire/harness';
import { redis } from 'umpire/services';
import { remote, systemOf } from './glue.mjs';

// The library leaves an error reply to its refresh unhandled by design, which ends the process.
export const options = { without: 'db-read-only,db-failover,db-full' };

export const workload = defineWorkload(systemOf('lock', redis()), {
  name: 'lock',
  // The library waits up to 10 s for the lock.
  timeoutMs: 15_000,
  // The lock refreshes itself, so the work under it may last longer than its timeout of one second.
  draw: (random) => ({ f: 'generate', value: random.pick([5, 50, 500, 1500]) }),
  operations: remote('generate'),
  check: checkUniqueIds,
});
