/** The guarantee: if the commit of a transaction succeeds, its row is stored. */
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { postgres } from 'umpire/services';

const db = postgres({ schema: 'CREATE TABLE item (id SERIAL PRIMARY KEY, value INT)' });
const system = defineSystem({ module: '../programs/commits.mjs', uses: { db } });
export const workload = defineWorkload(system, {
  name: 'commits',
  draw: (_random, id) => ({ f: 'add', value: id }),
  final: [{ f: 'read' }],
  check: checkSetFull,
});
