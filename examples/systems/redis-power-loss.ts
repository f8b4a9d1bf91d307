// One Redis loses its power: with `appendfsync everysec` acknowledged writes are gone. With `always` none is.
import { Redis } from 'ioredis';
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';

const redis = (appendfsync: string) =>
  defineSystem({
    name: 'redis',
    ports: { client: 6379 },
    program: ({ host, ports }) => ({
      command: ['redis-server', './redis.conf'],
      files: {
        // Only the folder `data` lies on the disk that forgets.
        'redis.conf': `bind ${host}
          port ${ports.client}
          protected-mode no
          dir data
          appendonly yes
          appendfsync ${appendfsync}`,
      },
    }),
    open: async ({ host, ports }) => {
      const client = new Redis(ports.client, host, {
        lazyConnect: true,
        retryStrategy: () => null,
      });
      client.on('error', () => {}); // The command that fails reports it.
      await client.connect();
      return client;
    },
    close: (client) => client.disconnect(),
  });

export const workloads = ['everysec', 'always'].map((name) =>
  defineWorkload(redis(name), {
    name,
    draw: (_, id) => ({ f: 'add', value: id }),
    pauseMs: 20,
    // A power loss directly after a flush takes nothing, so there are several.
    script: Array.from({ length: 6 }, () => ({ fault: 'power-loss', afterMs: 300, forMs: 20 })),
    final: [{ f: 'read' }],
    // There is no replica, so Umpire need not wait for late writes.
    catchUpMs: 0,
    operations: {
      add: async (client, { value }) => {
        await client.sadd('numbers', `${value}`);
      },
      read: async (client) => (await client.smembers('numbers')).map(Number),
    },
    check: checkSetFull,
  }),
);

export const options = { nodes: 1, timeLimit: '3s' };
