// Workloads on replicas.mjs. With FIXED=1 the application is correct, and PostgreSQL replicates synchronously.
import { checkFreshReads, checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { postgres, redis } from 'umpire/services';

const { FIXED = '', REPLICAS = '1' } = process.env;
const replicas = Number(REPLICAS);
const schema = `CREATE TABLE rows (value INT); CREATE TABLE register AS SELECT NULL::INT AS value;
  CREATE TABLE list AS SELECT '{}'::INT[] AS value`;
const settings = FIXED ? { synchronous_standby_names: '*' } : {};

async function call({ dial }, method, path) {
  const response = await fetch(`http://${dial.http}/${path}`, { method });
  if (!response.ok) throw new Error(await response.text());
  return await response.json();
}

const systemOn = (db) =>
  defineSystem({ command: ['node', `${import.meta.dirname}/replicas.mjs`], environment: { FIXED }, uses: { db }, open: (node) => node });

const set = (name, db, path, readPath = path) =>
  defineWorkload(systemOn(db), {
    name,
    pauseMs: 100,
    settleMs: 1000,
    draw: (_, value) => ({ f: 'add', value }),
    final: [{ f: 'read' }],
    operations: {
      add: async (node, { value }) => void (await call(node, 'POST', `${path}/${value}`)),
      read: (node) => call(node, 'GET', readPath),
    },
    check: checkSetFull,
  });

export const workloads = [
  defineWorkload(systemOn(postgres({ schema, settings, replicas })), {
    name: 'stale-read',
    pauseMs: 100,
    draw: (random, value) => (random.chance(300) ? { f: 'write', key: 1, value } : { f: 'read', key: 1 }),
    operations: {
      write: async (node, { value }) => void (await call(node, 'POST', `register/${value}`)),
      read: (node) => call(node, 'GET', 'register'),
    },
    check: checkFreshReads,
  }),
  set('session-lock', postgres({ schema, pooler: 'transaction' }), 'list'),
  set('failover', postgres({ schema, settings, replicas, pooler: 'transaction' }), 'rows', 'replica-rows'),
  set('redis-failover', redis({ replicas }), 'members'),
];
