// Two transactions read the same list of payments, and the second one overwrites the entry of the first.
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { postgres } from 'umpire/services';
import { call } from '../http.ts';

const { FIXED = '' } = process.env;

const system = defineSystem({
  name: 'payments',
  ports: { http: 7000 },
  uses: { db: postgres({ schema: 'CREATE TABLE invoice AS SELECT ARRAY[]::INT[] AS payments' }) },
  program: ({ host, ports }, _all, { db }) => ({
    command: ['node', `${import.meta.dirname}/app.mjs`],
    environment: { HOST: host, PORT: `${ports.http}`, DATABASE_URL: db.url, FIXED },
  }),
  open: (node) => node,
});

export const workload = defineWorkload(system, {
  name: 'payments',
  pauseMs: 100,
  draw: (_, payment) => ({ f: 'add', value: payment }),
  final: [{ f: 'read' }],
  operations: {
    add: (node, { value }) => call(node, 'POST', `/payments/${value}`),
    read: (node) => call(node, 'GET', '/payments'),
  },
  check: checkSetFull,
});
