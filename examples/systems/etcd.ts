// etcd on three servers: its keys stay linearizable under partitions and kills. This test should pass.
import { registerModel } from 'umpire/checker';
import {
  type DefinedSystem,
  defineSystem,
  defineWorkload,
  type Node,
  type Role,
  type ScriptStep,
} from 'umpire/harness';

type Server = Node<'client'>;
type Member = Node<'client' | 'peer'>;

/** The JSON gateway of etcd leaves out fields that are false, zero or empty. */
interface Answer {
  readonly error?: string;
  readonly header: { readonly member_id: string };
  readonly leader?: string;
  readonly kvs?: readonly { readonly key: string; readonly value: string }[];
  readonly succeeded?: boolean;
  readonly ID?: string;
  readonly version?: string;
  readonly member?: { readonly ID: string };
  readonly members?: readonly { readonly ID: string; readonly name?: string }[];
}

export async function call({ host, ports }: Server, path: string, body: object): Promise<Answer> {
  const response = await fetch(`http://${host}:${ports.client}/v3/${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(2000),
  });
  if (!response.ok) throw new Error(await response.text());
  const answer = (await response.json()) as Answer;
  if (answer.error !== undefined) throw new Error(answer.error);
  return answer;
}

export const encode = (value: unknown): string => Buffer.from(`${value}`).toString('base64');

/** How etcd runs. Clients differ, see `etcd-lock.ts`. */
export const etcd = {
  name: 'etcd',
  ports: { client: 2379, peer: 2380 },
  failoverMs: 10_000,
  program: ({ id, host, ports }: Member, all: readonly Member[]) => ({
    command: ['etcd', '--config-file=etcd.yml'],
    files: {
      'etcd.yml': `name: n${id}
data-dir: data
enable-grpc-gateway: true
listen-client-urls: http://${host}:${ports.client}
advertise-client-urls: http://${host}:${ports.client}
listen-peer-urls: http://${host}:${ports.peer}
initial-advertise-peer-urls: http://${host}:${ports.peer}
initial-cluster: ${all.map((each) => `n${each.id}=http://${each.host}:${each.ports.peer}`)}`,
    },
  }),
  role: async (server: Server): Promise<Role | undefined> => {
    const { header, leader } = await call(server, 'maintenance/status', {});
    return leader === undefined ? undefined : leader === header.member_id ? 'leader' : 'follower';
  },
};

/** For etcd and everything that speaks its protocol. */
export const registers = (name: string, system: DefinedSystem<Server>, script?: ScriptStep[]) =>
  defineWorkload(system, {
    name,
    ...(script && { script }),
    draw: (random, id, { client }) => {
      const key = random.pick(['u', 'v', 'w', 'x', 'y', 'z']);
      // Clients that only read still see a server when all its writers hang.
      if (client < 6 || random.chance(700)) return { f: 'read', key };
      return { f: 'write', key, value: id };
    },
    operations: {
      read: async (server, { key }) => {
        const { kvs: [found] = [] } = await call(server, 'kv/range', { key: encode(key) });
        return found === undefined ? null : Number(Buffer.from(found.value, 'base64'));
      },
      write: async (server, { key, value }) => {
        await call(server, 'kv/put', { key: encode(key), value: encode(value) });
      },
    },
    check: registerModel(),
  });

export const workload = registers('register', defineSystem({ ...etcd, open: (server) => server }));

export const options = { nemesis: 'partition,kill', concurrency: 9, timeLimit: '3s' };
