/** The guarantee: each acknowledged risk is stored, and each stored risk has an event. */
import assert from 'node:assert/strict';
import { checkSetFull } from 'umpire/checker';
import { defineWorkload } from 'umpire/harness';
import { applicationOf, call, database } from './glue.mjs';

const db = database('CREATE TABLE risks (id INT PRIMARY KEY); CREATE TABLE outbox (risk INT PRIMARY KEY)');

async function read(node, operation) {
  const { risks, unannounced } = await call(node, operation);
  assert(unannounced.length === 0, `risk ${unannounced[0]} has no event`);
  return risks;
}

export const workload = defineWorkload(applicationOf('openrisk', { db }), {
  name: 'risks',
  draw: (_random, id) => ({ f: 'add', value: id }),
  final: [{ f: 'read' }],
  operations: { add: call, read },
  check: checkSetFull,
});
