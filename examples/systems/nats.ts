// NATS JetStream with three replicas: it acknowledges messages that it has not flushed, and does not repair damaged ones.
import { setTimeout } from 'node:timers/promises';
import { connect, type NatsConnection } from 'nats';
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload, type Node, Refused, type ScriptStep } from 'umpire/harness';

type Member = Node<'client' | 'peer'>;

const open = ({ host, ports }: Member): Promise<NatsConnection> =>
  connect({ servers: `${host}:${ports.client}`, reconnect: false, timeout: 2000 });

const system = defineSystem({
  name: 'nats',
  ports: { client: 4222, peer: 6222 },
  program: ({ id, host, ports }, all) => ({
    command: ['nats-server', '-c', 'nats.conf'],
    files: {
      'nats.conf': `server_name: n${id}
        listen: "${host}:${ports.client}"
        jetstream { store_dir: data }
        cluster {
          name: main
          listen: "${host}:${ports.peer}"
          routes: [${all.map(({ dial }) => `"nats://${dial.peer}"`)}]
        }`,
    },
  }),
  // What exists when the cluster is first ready is durable. A stream from `setup` could vanish as a whole.
  isReady: async (all) => {
    const client = await open(all[0] as Member);
    try {
      const { streams } = await client.jetstreamManager({ timeout: 2000 });
      await streams.add({ name: 'numbers', num_replicas: all.length });
      const { cluster } = await streams.info('numbers');
      return Boolean(cluster?.leader && cluster.replicas?.every(({ current }) => current));
    } finally {
      await client.close();
    }
  },
  open,
  close: (client) => client.close(),
});

const NO_SUCH_MESSAGE = 10037;

/** Only the stream's leader answers. So leaders step down until the client's node leads, and shows its own replica. */
async function read(client: NatsConnection): Promise<number[]> {
  const { streams } = await client.jetstreamManager();
  let stream = await streams.info('numbers');
  const limitMs = performance.now() + 20_000;
  while (stream.cluster?.leader !== client.info?.server_name) {
    if (performance.now() > limitMs) throw new Refused('this node is not elected');
    if (stream.cluster?.leader) await client.request('$JS.API.STREAM.LEADER.STEPDOWN.numbers');
    await setTimeout(1000);
    stream = await streams.info('numbers');
  }
  const messages = Array.from({ length: stream.state.last_seq }, (_, index) =>
    streams.getMessage('numbers', { seq: index + 1 }).then(
      (message) => [Number(message.string())],
      (error) => (error.api_error?.err_code === NO_SUCH_MESSAGE ? [] : Promise.reject(error)),
    ),
  );
  return (await Promise.all(messages)).flat();
}

/** Nodes 2 and 3 acknowledge messages. Node 2 forgets them, and forms a majority with node 1, which was away. */
function splitBrain(fault: string): ScriptStep[] {
  const forget = { fault: 'power-loss', target: 2, forMs: 100 };
  const silence = { fault: 'pause', target: 3, afterMs: 12_000, forMs: 15_000, during: [forget] };
  return [{ fault, target: 1, forMs: 12_200, during: [silence] }];
}

const scripts: Record<string, ScriptStep[]> = {
  'power-loss': [{ fault: 'power-loss-all', afterMs: 2000, forMs: 100, params: { staggerMs: 0 } }],
  kill: [{ fault: 'kill-all', afterMs: 2000, forMs: 100 }],
  // A paused node may still find the messages in its sockets when it wakes. A killed one cannot.
  'split-brain': splitBrain('pause'),
  'split-brain-kill': splitBrain('kill'),
  damage: [{ fault: 'damage-flip', afterMs: 2000, params: { file: 'numbers/msgs/1.blk' } }],
};

export const workloads = Object.entries(scripts).map(([name, script]) =>
  defineWorkload(system, {
    name,
    script,
    draw: (_, id) => ({ f: 'add', value: id }),
    pauseMs: 200,
    final: [{ f: 'read' }],
    catchUpMs: 0, // `isReady` has waited for the replicas.
    timeoutMs: 30_000,
    operations: {
      add: async (client, { value }) => {
        await client.jetstream().publish('numbers', `${value}`, { timeout: 1000 });
      },
      read,
    },
    check: checkSetFull,
  }),
);

export const options = { concurrency: 3, timeLimit: '3s' };
