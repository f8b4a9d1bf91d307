// A leader that has been replaced still answers reads. The nodes come from a Compose file, and the clients are in Python.
import { registerModel } from 'umpire/checker';
import { defineSystem, defineWorkload, type Role } from 'umpire/harness';

const system = defineSystem({
  compose: 'compose.yaml',
  nodes: ['n1', 'n2', 'n3'],
  role: async ({ dial }) => (await (await fetch(`http://${dial.client}/role`)).json()) as Role,
  client: { command: ['python3', 'client.py'] },
});

export const workload = defineWorkload(system, {
  name: 'register',
  pauseMs: 100,
  draw: (random, id) =>
    random.chance(500) ? { f: 'read', key: 'x' } : { f: 'write', key: 'x', value: id },
  check: registerModel(),
});
