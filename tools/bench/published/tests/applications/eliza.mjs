/** The guarantee: each payment whose webhook was acknowledged is credited once. */
import { checkSetFull } from 'umpire/checker';
import { defineWorkload } from 'umpire/harness';
import { redis } from 'umpire/services';
import { applicationOf, call, database } from './glue.mjs';

const db = database('CREATE TABLE seen (event INT PRIMARY KEY); CREATE TABLE credits (event INT PRIMARY KEY)');

/** A payment provider delivers a webhook again if it was not acknowledged. */
async function deliver(node, operation) {
  try {
    await call(node, operation).catch(() => call(node, operation));
  } catch (error) {
    // The first attempt may have happened, even if the second one was refused.
    throw new Error(`Both attempts failed: ${error.message}`);
  }
}

export const workload = defineWorkload(applicationOf('eliza', { db, redis: redis() }), {
  name: 'payments',
  pauseMs: 100, // Jobs must not come faster than they are done.
  draw: (_random, id) => ({ f: 'add', value: id }),
  final: [{ f: 'read' }],
  operations: { add: deliver, read: call },
  check: checkSetFull,
});
