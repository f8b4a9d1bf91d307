// A service repeats a transaction whose COMMIT got no answer, and charges an order twice.
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { postgres } from 'umpire/services';
import { call } from '../http.ts';

const { FIXED = '' } = process.env;

const system = defineSystem({
  name: 'payments',
  ports: { http: 7000 },
  uses: { db: postgres({ schema: 'CREATE TABLE charges (id INT, idempotency_key INT UNIQUE)' }) },
  program: ({ host, ports }, _all, { db }) => ({
    command: ['node', `${import.meta.dirname}/app.mjs`],
    environment: { HOST: host, PORT: `${ports.http}`, DATABASE_URL: db.url, FIXED },
  }),
  open: (node) => node,
});

export const workload = defineWorkload(system, {
  name: 'charges',
  pauseMs: 100,
  draw: (_, order) => ({ f: 'add', value: order }),
  final: [{ f: 'read' }],
  // There is no replica and no background job, so Umpire need not wait for late writes.
  catchUpMs: 0,
  operations: {
    add: (node, { value }) => call(node, 'POST', `/charges/${value}`),
    read: (node) => call(node, 'GET', '/charges'),
  },
  check: checkSetFull,
});
