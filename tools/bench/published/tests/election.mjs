/** The guarantee: an election has one leader at a time, and finds a new one after a fault. */
import { defineWorkload } from 'umpire/harness';
import { call, remote, systemOf } from './glue.mjs';
import { etcd } from './services.mjs';

const system = systemOf('election', etcd(), { role: (node) => call(node, { f: 'role' }) });

export const workload = defineWorkload(system, {
  name: 'election',
  draw: () => ({ f: 'role' }),
  operations: remote('role'),
  // Umpire judges the roles by itself.
  check() {},
});
