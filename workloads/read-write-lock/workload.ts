/**
 * Many readers or one writer. Clients that load from a fenced store share the lock, and a client that stores
 * excludes all others (fenced-lock.ts has the operations).
 */

import { inSomeRun } from '../../src/harness/interfaces/workload-goals.ts';
import { sharedHolds } from '../lock/checks.ts';
import { fencedLock } from '../lock/fenced-lock.ts';

/** Readers share a lock on a fenced store, and a writer excludes all others. */
export const readWriteLock = fencedLock({
  name: 'read-write-lock',
  title: 'A read-write lock whose holders read from and write to a fenced store',
  acquisitions: { 'acquire-shared': 'shared', 'acquire-exclusive': 'exclusive' },
  goals: [inSomeRun('two readers held a lock at once', sharedHolds)],
});
