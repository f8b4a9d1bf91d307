/** A test file: a set in a log on one node. `FLAWS` in the environment names its flaws, and `SCRIPT` has its faults as JSON. */
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';

const server = `${import.meta.dirname}/careless-server.mjs`;

export const system = defineSystem({
  name: 'careless',
  ports: { http: 7000 },
  program: ({ host, ports }) => ({
    command: ['node', server, host, `${ports.http}`, process.env.FLAWS ?? ''],
  }),
  open: ({ host, ports }) => `http://${host}:${ports.http}/`,
});

export const workload = defineWorkload(system, {
  name: 'set',
  draw: (random, id) => (random.chance(900) ? { f: 'add', value: id } : { f: 'read' }),
  operations: {
    add: async (url, { value }) => void (await (await fetch(`${url}${value}`)).json()),
    read: async (url) => (await fetch(url)).json(),
  },
  final: [{ f: 'read' }],
  catchUpMs: 0,
  check: checkSetFull,
  script: JSON.parse(process.env.SCRIPT ?? '[]'),
});

export const options = { nodes: 1, concurrency: 2 };
