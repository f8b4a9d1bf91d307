// A test file: Redis from an image that has nothing else. Node 2 is a replica without clients.
import { Redis } from 'ioredis';
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';

const system = defineSystem({
  name: 'redis',
  image: process.env.IMAGE,
  ports: { client: 6379 },
  kind: (id) => ({ clients: id === 1 }),
  program: (self, [first], { count }) => ({
    // Node 1 comes back with another command, which ignores its data. Node 2 always has the command of the image.
    command: self.id === 1 ? ['/umpire/redis.conf', '--appendonly', count === 1 ? 'yes' : 'no', '--dbfilename', `${count}.rdb`] : [],
    files: { 'redis.conf': `protected-mode no\n${self.id === 1 ? '' : `replicaof ${first.host} 6379\n`}` },
    dataPath: '/var/redis',
  }),
  open: ({ host, ports }) => new Redis(ports.client, host, { retryStrategy: null }).on('error', () => {}),
  close: (client) => client.disconnect(),
});

export const workload = defineWorkload(system, {
  name: 'set',
  draw: (_, id) => ({ f: 'add', value: id }),
  operations: {
    add: async (client, { value }) => void (await client.sadd('set', value)),
    read: async (client) => (await client.smembers('set')).map(Number),
  },
  final: [{ f: 'read' }],
  catchUpMs: 1000,
  check: checkSetFull,
  script: [['partition-one', 1], ['pause', 1], ['kill', 2], ['kill', 1]].map(([fault, target]) => ({ fault, target, afterMs: 200, forMs: 300, awaitsService: true })),
});

export const options = { nodes: 2, timeLimit: '2s' };
