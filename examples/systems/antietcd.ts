// antietcd 1.1.4, an etcd in JavaScript, fails the test of etcd: a leader that is cut off shows writes that never happen.
import { fileURLToPath } from 'node:url';
import { defineSystem } from 'umpire/harness';
import { etcd, registers } from './etcd.ts';

const antietcd = (program: string) =>
  defineSystem({
    name: 'antietcd',
    ports: { client: 2379 },
    program: ({ id, host, ports }, all) => ({
      command: ['sh', 'start.sh'],
      files: {
        'start.sh': `exec node ${fileURLToPath(program)} --ip ${host} --port ${ports.client} \
          --data data/data.gz --stale_read 0 --node_id n${id} --cluster_key key \
          --cluster ${all.map((each) => `n${each.id}=http://${each.host}:${each.ports.client}`)} \
          --election_timeout 1000 --heartbeat_timeout 200 --leadership_timeout 600`,
      },
    }),
    role: etcd.role,
    open: (server) => server,
  });

// The bug needs a write and a read just after a cut, so the leader is cut off several times.
const script = Array.from({ length: 5 }, () => ({
  fault: 'partition-one',
  target: 'leader' as const,
  afterMs: 1000,
  forMs: 2500,
}));
const withCuts = (name: string, program: string) => ({
  ...registers(name, antietcd(program)),
  script,
});

export const workloads = [
  withCuts('1.1.4', import.meta.resolve('antietcd-old/antietcd-app.js')),
  // Does not show them, but a server may crash when the connection returns.
  withCuts('1.3.1', import.meta.resolve('antietcd/antietcd-app.js')),
];

export const options = { concurrency: 15, timeLimit: '15s', seed: '3d' };
