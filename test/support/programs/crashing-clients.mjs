// A test file whose operations all succeed. The workloads differ in what the client's handler does with the server's greeting,
// and in whether the server gives up.
import { once } from 'node:events';
import { connect } from 'node:net';
import { checkStats } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';

const handlers = {
  sound() {},
  quits() {},
  replaced: () => import('node:repl'),
  throws() {
    throw new Error('planted');
  },
  rejects: () => Promise.reject(new Error('planted')),
};

const systemOf = (program) => defineSystem({
  name: 'greeter',
  ports: { client: 7000 },
  program: () => ({ command: ['node', `${import.meta.dirname}/${program}.mjs`] }),
  simulatedModules: { 'node:repl': './greeter.mjs' },
  open: (node) => node,
});

export const workloads = Object.entries(handlers).map(([name, onData]) =>
  defineWorkload(systemOf(name === 'quits' ? 'quitter' : 'greeter'), {
    name,
    pauseMs: 50,
    draw: () => ({ f: 'connect' }),
    operations: {
      async connect({ host, ports }) {
        await once(connect(ports.client, host).on('data', () => void onData()), 'connect');
      },
    },
    check: checkStats,
  }),
);
