// A worker does a job again, because the reply to its first attempt was lost.
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { redis } from 'umpire/services';
import { call } from '../http.ts';

const { FIXED = '' } = process.env;

const system = defineSystem({
  name: 'workers',
  ports: { http: 7000 },
  uses: { queue: redis() },
  program: ({ host, ports }, _all, { queue }) => ({
    command: ['node', `${import.meta.dirname}/worker.mjs`],
    environment: { HOST: host, PORT: `${ports.http}`, REDIS_URL: queue.url, FIXED },
  }),
  open: (node) => node,
});

export const workload = defineWorkload(system, {
  name: 'jobs',
  pauseMs: 100,
  draw: (_, job) => ({ f: 'add', value: job }),
  final: [{ f: 'read' }],
  // The read itself waits until all jobs are done, so Umpire need not wait for late writes.
  catchUpMs: 0,
  operations: {
    add: (node, { value }) => call(node, 'POST', `/jobs/${value}`),
    read: (node) => call(node, 'GET', '/done'),
  },
  check: checkSetFull,
});
