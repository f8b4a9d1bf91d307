// Workloads on list.mjs. Each of the first three repeats a write on another kind of link.
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { postgres, redis, service } from 'umpire/services';

const { IMAGE = 'none' } = process.env;
const list = (host, port, upstream = '', environment = {}) => ({
  command: ['node', `${import.meta.dirname}/list.mjs`, host, `${port}`, upstream],
  environment,
});

async function call({ dial }, method, path = '') {
  const response = await fetch(`http://${dial.http}/${path}`, { method });
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return method === 'GET' ? await response.json() : undefined;
}
const add = (node, { value }) => call(node, 'POST', value);
const read = (node) => call(node, 'GET');

function workload(name, system, more) {
  const program = ({ host, ports }) => list(host, ports.http);
  return defineWorkload(defineSystem({ name: 'list', ports: { http: 7000 }, program, open: (node) => node, ...system }), {
    name,
    pauseMs: 100,
    draw: (_, id) => ({ f: 'add', value: id }),
    final: [{ f: 'read' }],
    operations: { add, read },
    check: checkSetFull,
    ...more,
  });
}

const breaking = (side) =>
  ['reset', 'lose-reply'].map((fault) => ({ fault, target: 1, afterMs: 300, forMs: 500, params: { with: side, percent: 100 } }));
const onService = (environment, member = 'url') => ({
  uses: { db: service({ program: ({ host, port }) => list(host, port, '', environment) }) },
  program: ({ host, ports }, _, { db }) => list(host, ports.http, db[member]),
});
const beforeLast = {
  ports: { http: 7000, peer: 7001 },
  linkProbe: { port: 'peer', text: 'x\r\n\r\n' },
  kind: (id, nodes) => ({ clients: id < nodes }),
  role: ({ id, dial }, all) => read({ dial: { http: id < all.length ? dial.http : dial.peer } }).then(() => 'equal'),
  program: ({ id, host, ports }, all) =>
    id < all.length ? list(host, ports.http, `http://${all.at(-1).dial.peer}`) : list(host, ports.peer),
};

export const workloads = [
  workload('clients', {}, {
    script: breaking('clients'),
    operations: { read, add: (...args) => add(...args).catch(() => add(...args)) },
  }),
  workload('peers', beforeLast, { script: breaking('peers') }),
  workload('service', onService()),
  workload('idempotent', onService({ FIXED: '1' })),
  workload('unflushed', onService({ UNFLUSHED: '1' })),
  workload('direct', onService({}, 'directUrl')),
  workload('bootstrap', {
    bootstrap: ([first]) => add(first, { value: 0 }),
    role: async (node) => ((await read(node)).includes(0) ? 'equal' : undefined),
  }, {
    operations: { add, read: async (node) => (await read(node)).slice(1) },
  }),
  workload('failed-bootstrap', { bootstrap: () => Promise.reject(new Error('no quorum')) }),
  workload('stays-down', { program: ({ host, ports }) => list(host, ports.http, '', { STARTS_ONCE: '1' }) }, {
    script: [{ fault: 'kill', target: 2 }],
  }),
  ...[['needs-service', { NEEDS_UPSTREAM: '1' }], ['starts-once', { STARTS_ONCE: '1' }]].map(([name, environment]) =>
    workload(name, {
      ...onService({ FIXED: '1' }),
      program: ({ host, ports }, _, { db }) => list(host, ports.http, db.url, environment),
    }, {
      script: [{ fault: 'db-kill', atMs: 500, forMs: 3000 }, { fault: 'kill', target: 1, atMs: 700, forMs: 300 }],
    })),
  ...['kill', 'pause'].map((fault) =>
    workload(`${fault}-after-exit`, {
      ...onService({ FIXED: '1' }),
      program: ({ host, ports }, _, { db }) => list(host, ports.http, db.url, { NEEDS_UPSTREAM: '1' }),
    }, {
      // The second fault of node 1 comes just after its failed start.
      script: [{ fault: 'db-kill', afterMs: 500, forMs: 3000, during: [{ fault: 'kill', target: 1, forMs: 300 }, { fault, target: 1, afterMs: 60, forMs: 20 }] }, { fault, target: 1 }],
    })),
  workload('pause-before-restart', {
    ...onService({ FIXED: '1' }),
    program: ({ host, ports }, _, { db }) => list(host, ports.http, db.url, { NEEDS_UPSTREAM: '1' }),
    role: (node) => fetch(`http://${node.dial.http}/`).then(() => 'leader'),
  }, {
    // The pause waits for a node that serves. Node 1 exits meanwhile, and is started again while the pause is being verified.
    script: [
      { fault: 'db-pause', atMs: 500, forMs: 700 },
      { fault: 'kill', target: 1, atMs: 700, forMs: 300 },
      { fault: 'pause', target: 'leader', atMs: 1100, forMs: 20 },
      { fault: 'db-kill', atMs: 1150, forMs: 4000 },
      { fault: 'pause', target: 1, atMs: 9000 },
    ],
  }),
  workload('wrong-schema', { uses: { db: postgres({ schema: 'CREATE TABEL' }) } }),
  workload('images', {
    uses: { db: postgres({ image: IMAGE }), queue: redis({ image: IMAGE }) },
    program: ({ host, ports }, _, { db, queue }) => ({
      command: ['sh', '-c', `psql ${db.url} -c 'CREATE TABLE a ()' && redis-cli -u ${queue.url} incr a && exec "$@"`, 'sh', ...list(host, ports.http).command],
    }),
  }, { script: ['db-power-loss', 'queue-kill'].map((fault) => ({ fault, afterMs: 300, forMs: 300 })) }),
];
