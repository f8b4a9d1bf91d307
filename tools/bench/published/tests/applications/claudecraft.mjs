/** The guarantee: each acknowledged ban is stored, and a ban and its log entry exist together or not at all. */
import assert from 'node:assert/strict';
import { checkSetFull } from 'umpire/checker';
import { defineWorkload } from 'umpire/harness';
import { applicationOf, call, database } from './glue.mjs';

const db = database('CREATE TABLE bans (account INT PRIMARY KEY); CREATE TABLE actions (account INT PRIMARY KEY)');

async function read(node, operation) {
  const { banned, partial } = await call(node, operation);
  assert(partial.length === 0, `account ${partial[0]} has only one of its ban and its log entry`);
  return banned;
}

export const workload = defineWorkload(applicationOf('claudecraft', { db }), {
  name: 'bans',
  draw: (_random, id) => ({ f: 'add', value: id }),
  final: [{ f: 'read' }],
  operations: { add: call, read },
  check: checkSetFull,
});
