// Workloads on shards.mjs.
import { defineSystem, defineWorkload } from 'umpire/harness';

const asked = (node) => node.invoke({ f: 'role' });

function workload(name, { BUG = '', ...system } = {}, more = {}) {
  return defineWorkload(defineSystem({ module: './shards.mjs', ports: { peer: 7001 }, environment: { BUG }, role: asked, ...system }), {
    name,
    pauseMs: 500,
    mayHang: ['echo'],
    draw: (_, id) => ({ f: 'echo', value: id }),
    check() {},
    ...more,
  });
}

const withKeys = { timeoutMs: 1000, draw: (random, id) => ({ f: 'echo', key: random.pick(['local', 'led']), value: id }) };

export const workloads = [
  workload('correct-keys', {}, withKeys),
  workload('one-key-stuck', { BUG: 'keeps-old-leader' }, withKeys),
  workload('short-script', { BUG: 'keeps-old-leader' }, { timeoutMs: 1000, script: [{ fault: 'pause', target: 1, forMs: 10_000 }] }),
  workload('correct'),
  workload('keeps-old-leader', { BUG: 'keeps-old-leader' }),
  workload('may-wait', { BUG: 'keeps-old-leader' }, { failoverProgressMs: 'never' }),
  workload('single-leader', { singleLeader: true }),
  workload('all-lead', { BUG: 'all-lead' }),
  workload('no-groups', { role: async (node) => (await asked(node)).role }),
  workload('two-groups', { role: async (node) => [await asked(node), { role: node.id === 2 ? 'leader' : 'follower', group: 'fixed' }] }),
  workload('equal', { role: async () => 'equal' }),
];
