// The application of app.mjs. ATOMIC replaces the invariants with `atomic`, and REPLICAS adds secondaries.
import assert from 'node:assert';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { mongodb } from 'umpire/services';

const { ATOMIC, FIXED = '', REPLICAS = 0 } = process.env;

async function checkMigrated(db) {
  assert(await db.collection('orders').indexExists('number_1'));
  assert.equal(await db.collection('totals').countDocuments({ limit: { $type: 'long' } }), 1);
}

const db = mongodb({ database: 'shop', migrate: 'node migrate.mjs', migrateInputs: ['migrate.mjs'], schema: checkMigrated, replicas: Number(REPLICAS) });
const system = defineSystem({ command: 'node app.mjs', environment: { FIXED }, uses: { db } });

async function wrongTotals({ db }) {
  const orders = await db.collection('orders').countDocuments();
  return await db.collection('totals').find({ 'sold.count': { $ne: orders } }).toArray();
}

const invariants = {
  'orders stay': { exactlyOnce: { collection: 'numbers', pipeline: [] } },
  'orders are counted': { eventuallyEmpty: wrongTotals },
};

export const workload = defineWorkload(system, {
  name: 'orders',
  pauseMs: 100,
  requests: { place: { method: 'POST', path: (id) => `/${id}` } },
  ...(ATOMIC ? { atomic: true } : { invariants, settleMs: 1000 }),
});
