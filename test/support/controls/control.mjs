// Correct systems: a replicated register, a set behind a queue and a lock on a service, and a set in each database. rows.ts describes a row.
import assert from 'node:assert';
import { readFileSync } from 'node:fs';
import { checkSetFull, mutexModel, registerModel } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { mongodb, mysql, postgres, redis, service } from 'umpire/services';
import { link } from './link.mjs';

const here = (file) => `${import.meta.dirname}/${file}`;
const SOURCES = ['register.mjs', 'journal.mjs', 'link.mjs', 'sabotage.mjs'];

const asking = (f) => async ({ host, ports }) => {
  const client = link(host, ports.client);
  return await client.call(f).finally(client.close);
};

function register(environment, { image, stallMs, hangingOpens = 0, leader }) {
  let [calls, opens] = [0, 0];
  const system = defineSystem({
    name: 'register',
    ports: { client: 7000, peer: 7001 },
    ...(image && { image }),
    program: ({ id, host, ports }, all) => ({
      command: ['node', image ? 'register.mjs' : here('register.mjs'), `${id}`, host, `${ports.client}`, `${ports.peer}`, ...all.map(({ dial }) => dial.peer)],
      environment,
      ...(image && { files: Object.fromEntries(SOURCES.map((name) => [name, readFileSync(here(name), 'utf8')])) }),
    }),
    open: ({ id, host, ports }) => (id === 2 && opens++ < hangingOpens ? new Promise(() => {}) : link(host, ports.client)),
    close: (client) => client.close(),
    clock: asking('now'),
    ...(leader === 'stated' && { role: asking('role') }),
    linkProbe: { port: 'peer', text: 'bye\n' },
    disk: 'ordered',
  });
  const call = (client, { f, value }) => {
    if (stallMs && ++calls === 10) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stallMs);
    return client.call(f, value);
  };
  const draw = (random, id) => (random.chance(500) ? { f: 'read' } : { f: 'write', value: id });
  return [system, { draw, operations: { read: call, write: call }, check: registerModel() }];
}

function onService(environment, { serviceStartMs = 0, isInMemory, serviceFaults }) {
  const db = service({ program: ({ host, port }) => ({ command: ['node', here('store.mjs'), host, `${port}`, `${serviceStartMs}`, isInMemory ? '1' : ''] }), ...(serviceFaults && { faults: serviceFaults }) });
  return defineSystem({ module: here('client.mjs'), uses: { db }, environment });
}

const inDatabase = (make, module = 'database.mjs') => (environment, { database }) => [
  defineSystem({ module: here(module), uses: { db: make(database) }, environment }),
  { draw: (_, id) => ({ f: 'add', value: id }), final: [{ f: 'read' }], check: checkSetFull },
];

const MYSQL_SCHEMA = 'CREATE TABLE numbers (n INT); CREATE TABLE counter (id INT PRIMARY KEY, n INT); INSERT INTO counter VALUES (1, 0)';

async function countsAndNumbers(db) {
  await db.createCollection('numbers');
  await db.collection('counts').insertOne({ added: 0 });
}

const systems = {
  register,
  postgres: inDatabase((options) => postgres({ schema: 'CREATE TABLE numbers (n INT)', ...options })),
  mysql: inDatabase((options) => mysql({ schema: MYSQL_SCHEMA, ...options }), 'mysql.mjs'),
  redis: inDatabase(redis),
  mongodb: inDatabase((options) => mongodb({ schema: countsAndNumbers, ...options }), 'mongodb.mjs'),
  cursor: inDatabase((options) => postgres({ schema: 'CREATE TABLE events (id SERIAL PRIMARY KEY, n INT)', ...options }), 'cursor.mjs'),
  lease: (environment) => [
    defineSystem({ module: here('lease.mjs'), uses: { db: redis() }, environment }),
    {
      pauseMs: 500,
      catchUpMs: 15_000,
      draw: () => ({ f: 'ping' }),
      final: [{ f: 'swept' }],
      check: (all) => assert(all.every(({ f, completion }) => f !== 'swept' || completion?.value !== 0), 'no node sweeps'),
    },
  ],
  set: (environment, row) => [
    onService(environment, row),
    { draw: (random, id) => (random.chance(row.isWriteOnly ? 0 : 200) ? { f: 'read' } : { f: 'add', value: id }), final: [{ f: 'read' }], check: checkSetFull },
  ],
  lock: (environment, row) => [
    onService(environment, row),
    { draw: (random, _, { client }) => ({ f: random.pick(['acquire', 'release']), value: client }), check: mutexModel() },
  ],
};

/** A row is JSON, so it names a rule that is a function. */
const FUNCTIONS = { misspelt: { alwaysEmpty: ({ db }) => db.collection('numbres').find().toArray() } };
const invariantsOf = ({ rule }) => rule && { invariants: { rule: FUNCTIONS[rule] ?? rule } };

export function control(row) {
  const { sabotage, startMs, workMs, leader, callLimitMs, bug, beginsReadWrite, system: name, script, members } = row;
  const [system, definition] = systems[name]({ CONTROL: JSON.stringify({ sabotage, startMs, workMs, leader, callLimitMs, bug, beginsReadWrite }) }, row);
  return defineWorkload(system, { name, pauseMs: 150, ...definition, ...(script && { script }), ...invariantsOf(row), ...members });
}
