/** The guarantee: in the end, every node shows each acknowledged message. */
import { checkSetFull } from 'umpire/checker';
import { defineWorkload } from 'umpire/harness';
import { applicationOf, database, remote } from './glue.mjs';

const db = database('CREATE TABLE messages (id INT PRIMARY KEY)');

export const workload = defineWorkload(applicationOf('openbot', { db }), {
  name: 'channel',
  draw: (_random, id) => ({ f: 'add', value: id }),
  final: [{ f: 'read' }],
  operations: remote('add', 'read'),
  check: checkSetFull,
});
