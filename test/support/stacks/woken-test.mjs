// The client of node 1 only reads, and that of node 2 only writes. The workloads differ in the name of the read.
import assert from 'node:assert';
import { defineSystem, defineWorkload, Refused } from 'umpire/harness';

async function get({ dial }, path) {
  const response = await fetch(`http://${dial.http}/${path}`);
  if (response.status === 421) throw new Refused('not the leader');
  return await response.json();
}

const system = defineSystem({
  name: 'woken',
  ports: { http: 7000 },
  program: ({ id }, all) => ({ command: ['node', `${import.meta.dirname}/woken.mjs`, `${id}`, all[2 - id].dial.http] }),
  role: async (node) => ((await get(node, 'state')).leads ? 'leader' : 'follower'),
  open: (node) => node,
});

export const workloads = ['read', 'look'].map((name) =>
  defineWorkload(system, {
    name,
    script: [{ fault: 'pause', target: 1, forMs: 3500 }],
    pauseMs: 200,
    draw: (_, id, { node }) => (node === 1 ? { f: name } : { f: 'write', value: id }),
    operations: { [name]: (node) => get(node, ''), write: (node, { value }) => get(node, value) },
    check(operations) {
      const done = operations.filter(({ completion }) => completion?.type === 'ok');
      const written = done.find(({ f }) => f === 'write').completion.time;
      const waited = done.filter(({ invoke, completion }) => invoke.time > written && completion.time - invoke.time > 1e8);
      assert(waited.every(({ completion }) => completion.value !== null), 'a read was stale');
    },
  }),
);
