// Two transactions read the same list of payments, and the second one overwrites the entry of the first.
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { postgres } from 'umpire/services';
import { call } from '../http.ts';

const { FIXED = '' } = process.env;

const db = postgres({
  schema: 'CREATE TABLE invoice AS SELECT ARRAY[]::INT[] AS payments',
  // Without this, a node that loses its power inside of a transaction keeps the row locked for two hours.
  settings: { idle_in_transaction_session_timeout: '10s' },
});

const system = defineSystem({
  name: 'payments',
  ports: { http: 7000 },
  uses: { db },
  program: ({ host, ports }, _all, used) => ({
    command: ['node', `${import.meta.dirname}/app.mjs`],
    environment: { HOST: host, PORT: `${ports.http}`, DATABASE_URL: used.db.url, FIXED },
  }),
  open: (node) => node,
});

export const workload = defineWorkload(system, {
  name: 'payments',
  pauseMs: 100,
  draw: (_, payment) => ({ f: 'add', value: payment }),
  final: [{ f: 'read' }],
  // There is no replica and no background job, so Umpire need not wait for late writes.
  catchUpMs: 0,
  operations: {
    add: (node, { value }) => call(node, 'POST', `/payments/${value}`),
    read: (node) => call(node, 'GET', '/payments'),
  },
  check: checkSetFull,
});
