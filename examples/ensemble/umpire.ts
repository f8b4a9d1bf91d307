// Tests a lock and a counter on three of Umpire's ZooKeeper servers: npx umpire test umpire.ts
import { counterModel } from 'umpire/checker';
import { Counter, Lock, toText, ZooKeeper } from 'umpire/client';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { serverCommand } from 'umpire/systems';

const command = [...(await serverCommand()), 'zoo.cfg'];

export const system = defineSystem({
  name: 'ensemble',
  ports: { client: 2181, quorum: 2888, election: 3888, admin: 8080 },
  program({ id, host, ports }, all) {
    const config = [
      ...['tickTime=500', 'initLimit=20', 'syncLimit=5', 'dataDir=data', 'maxClientCnxns=0'],
      ...[`clientPortAddress=${host}`, `clientPort=${ports.client}`],
      ...[`admin.serverAddress=${host}`, `admin.serverPort=${ports.admin}`],
      ...all.map((one) => `server.${one.id}=${one.host}:${one.ports.quorum}:${one.ports.election}`),
    ];
    return { command, files: { 'zoo.cfg': config.join('\n'), 'data/myid': `${id}` } };
  },
  async role({ host, ports }) {
    const answer = await fetch(`http://${host}:${ports.admin}/commands/monitor`);
    const { server_state: state } = (await answer.json()) as { server_state?: string };
    return state === 'leader' || state === 'follower' ? state : undefined;
  },
  failoverMs: 5000,
  open: ({ host, ports }) => ZooKeeper.connect(`${host}:${ports.client}`),
  close: (client) => client.close(),
});

/** Each client adds 1 again and again. No two may get the same number, and no number may be skipped. */
const counting = (name: string, increment: (client: ZooKeeper) => Promise<number>) =>
  defineWorkload(system, {
    name,
    setup: async (client) => (await client.exists('/count')).stat ?? client.create('/count', '0'),
    draw: () => ({ f: 'increment' }),
    operations: { increment },
    check: counterModel(),
  });

export const workloads = [
  counting('versioned-counter', (client) => new Counter(client, '/count').increment()),
  // This write names no version, so only the lock keeps two clients apart.
  counting('locked-counter', async (client) => {
    const lock = new Lock(client, '/lock');
    const held = await lock.acquire();
    try {
      const next = Number(toText((await client.getData('/count')).data)) + 1;
      await client.setData('/count', `${next}`);
      return next;
    } finally {
      if (held !== undefined) await lock.release(held);
    }
  }),
];
