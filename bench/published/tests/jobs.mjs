/** The guarantee: each job that the queue has accepted is done at least once. */
import { checkSetFull } from 'umpire/checker';
import { defineWorkload } from 'umpire/harness';
import { postgres, redis } from 'umpire/services';
import { isLibrary, remote, systemOf } from './glue.mjs';

const system = isLibrary('pg-boss')
  ? systemOf('boss', postgres({ schema: 'CREATE TABLE done (id INT)' }))
  : systemOf('jobs', redis());

export const workload = defineWorkload(system, {
  name: 'jobs',
  // Jobs must not come faster than they are done, and the last read waits up to 20 s for the rest.
  pauseMs: 100,
  timeoutMs: 25_000,
  draw: (_random, id) => ({ f: 'add', value: id }),
  final: [{ f: 'read' }],
  operations: remote('add', 'read'),
  check: checkSetFull,
});
