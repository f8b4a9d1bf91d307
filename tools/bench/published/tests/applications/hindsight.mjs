/** The guarantee: each accepted task is completed. */
import { checkSetFull } from 'umpire/checker';
import { defineWorkload } from 'umpire/harness';
import { applicationOf, database, remote } from './glue.mjs';

const db = database('CREATE TABLE tasks (id INT PRIMARY KEY, worker TEXT, claimed_at TIMESTAMPTZ, is_done BOOL DEFAULT false)');

export const workload = defineWorkload(applicationOf('hindsight', { db }), {
  name: 'tasks',
  pauseMs: 100, // Jobs must not come faster than they are done.
  draw: (_random, id) => ({ f: 'add', value: id }),
  final: [{ f: 'read' }],
  operations: remote('add', 'read'),
  check: checkSetFull,
});
