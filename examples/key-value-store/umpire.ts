// Tests a small key-value store on three nodes: npx umpire test umpire.ts
import { registerModel } from 'umpire/checker';
import { defineSystem, defineWorkload, type Node } from 'umpire/harness';

/** Set it to true: the store then acknowledges writes before they are in its file. */
const hasBug = false;

const addressOf = (node: Node<'http'>): string => `${node.host}:${node.ports.http}`;

/** Replace it by your own client library. */
async function request(node: Node<'http'>, path: string, init?: RequestInit): Promise<string> {
  const response = await fetch(`http://${addressOf(node)}/${path}`, init);
  if (!response.ok) throw new Error(`status ${response.status}`);
  return await response.text();
}

export const system = defineSystem({
  name: 'kv',
  ports: { http: 7000 },
  program: (self, [first = self]) => ({
    command: [
      ...['node', `${import.meta.dirname}/kv-server.mjs`, addressOf(self), addressOf(first)],
      ...(hasBug ? ['--hasty'] : []),
    ],
  }),
  role: async (node) => ((await request(node, '?role')) === 'leader' ? 'leader' : 'follower'),
  failoverMs: 'never', // Node 1 always leads. Remove this line if your system elects its leader.
  open: (node) => node,
});

export const workload = defineWorkload(system, {
  name: 'register',
  // Few writes: what a crash has lost must be missed before it is overwritten. Chances are per mille.
  draw: (random, id) =>
    random.chance(950) ? { f: 'read', key: 'x' } : { f: 'write', key: 'x', value: id },
  operations: {
    read: async (node, { key }) => JSON.parse(await request(node, key)),
    write: async (node, { key, value }) => {
      await request(node, key, { method: 'PUT', body: JSON.stringify(value) });
    },
  },
  check: registerModel(),
});
