import assert from 'node:assert';
import { join } from 'node:path';
import { defineSystem, defineWorkload } from 'umpire/harness';

const { PAYMENT_KEY, FIXED } = process.env;

const system = defineSystem({
  name: 'payments',
  ports: { http: 3000 },
  program: ({ host, ports }) => ({
    command: ['node', join(import.meta.dirname, 'app.mjs')],
    environment: { HOST: host, PORT: `${ports.http}`, PAYMENT_KEY, FIXED },
  }),
});

export const workload = defineWorkload(system, {
  name: 'pay',
  pauseMs: 200,
  draw: (_, id) => ({ f: 'pay', value: { id, key: PAYMENT_KEY } }),
  login: { path: '/login', body: (user) => ({ user, password: `open-sesame-${user}` }) },
  requests: { pay: { path: '/pay', body: (value) => value } },
  check(operations) {
    for (const { completion } of operations)
      if (completion?.type === 'ok') assert.equal(completion.value.key, PAYMENT_KEY);
  },
});
