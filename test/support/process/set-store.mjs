// A test file: a set that lives in the harness. With LOSES=1 a restart empties it.
// Node 3 takes no clients, and node 2 no faults.
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';

const { LOSES, NODE_USER } = process.env;
const server = 'echo ! >>conf/own.txt && id -u >data/user && echo "<b>started</b>" && exec sleep 600';
let elements = [];

const system = defineSystem({
  name: 'store',
  ports: { client: 7000 },
  kind: (id) => ({ clients: id !== 3, faults: id !== 2 }),
  program(_self, _all, { count }) {
    if (count > 1 && LOSES) elements = [];
    return { command: ['sh', '-c', server], files: { 'conf/own.txt': '' }, user: NODE_USER };
  },
  role: async () => 'equal',
  open: (node) => node,
});

export const workload = defineWorkload(system, {
  name: 'set',
  draw: (_, id, { node }) => ({ f: 'add', value: [id, node] }),
  operations: { add: (_, { value }) => void elements.push(value), read: () => elements },
  final: [{ f: 'read' }],
  catchUpMs: 0,
  check: checkSetFull,
});

export const options = { nemesis: 'kill-all', timeLimit: '2s', seed: '1' };
