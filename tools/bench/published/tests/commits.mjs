/** The guarantee: if the commit of a transaction succeeds, its row is stored, and the pool works again after a fault. */
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { postgres } from 'umpire/services';
import { environment, isLibrary } from '../programs/library.mjs';

// Neither pool promises to replace a session that has become read-only. They leave that to the application.
export const options = { without: 'db-failover' };

const db = postgres({ schema: 'CREATE TABLE item (id SERIAL PRIMARY KEY, value INT)' });
const module = isLibrary('postgres') ? '../programs/reserve.mjs' : '../programs/mikro-orm.mjs';
const system = defineSystem({ module, uses: { db }, environment });
export const workload = defineWorkload(system, {
  name: 'commits',
  draw: (_random, id) => ({ f: 'add', value: id }),
  final: [{ f: 'read' }],
  check: checkSetFull,
});
