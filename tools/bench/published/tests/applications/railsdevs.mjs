/** The guarantee: an email is sent for each acknowledged message. */
import { checkSetFull } from 'umpire/checker';
import { defineWorkload } from 'umpire/harness';
import { redis } from 'umpire/services';
import { applicationOf, database, remote } from './glue.mjs';

const db = database('CREATE TABLE messages (id INT PRIMARY KEY); CREATE TABLE emails (message INT PRIMARY KEY)');

export const workload = defineWorkload(applicationOf('railsdevs', { db, redis: redis() }), {
  name: 'emails',
  pauseMs: 100, // Jobs must not come faster than they are done.
  draw: (_random, id) => ({ f: 'add', value: id }),
  final: [{ f: 'read' }],
  operations: remote('add', 'read'),
  check: checkSetFull,
});
