/** Programs of others find and provide services through our server, in the layouts of `umpire/discovery`. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { type AddressInfo, createServer as createSocketServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { ZooKeeper } from '../../src/api/client.ts';
import { curatorLayout, Directory, dubboLayout, provide } from '../../src/api/discovery.ts';
import { createServer, type EmbeddedServer } from '../../src/api/server.ts';
import { canRunCurator, curatorArguments } from '../support/foreign-clients/curator.ts';

const require = createRequire(import.meta.url);
/** It has no types of its own. */
const hessian = require('hessian.js') as {
  readonly DecoderV2: new (bytes: Buffer) => { read(): unknown };
  readonly EncoderV2: new () => {
    writeInt(value: number): void;
    write(value: string): void;
    get(): Buffer;
  };
};

const hasCurator = canRunCurator();

let server: EmbeddedServer;
let client: ZooKeeper;
const children: ChildProcessWithoutNullStreams[] = [];
beforeAll(async () => {
  server = await createServer();
  client = await ZooKeeper.connect(server.connectString);
});
afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
});
afterAll(async () => {
  await client.close();
  await server.close();
});

/** Starts a program, which gets lines and prints lines. */
function start(command: string, args: readonly string[]) {
  const child = spawn(command, args, {
    stdio: ['pipe', 'pipe', 'inherit'],
  }) as unknown as ChildProcessWithoutNullStreams;
  children.push(child);
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return {
    next: async (): Promise<string> => String((await lines.next()).value),
    send: (line: string) => child.stdin.write(`${line}\n`),
  };
}

const support = (name: string): string =>
  fileURLToPath(new URL(`../support/foreign-clients/${name}`, import.meta.url));

/** Answers every call of Dubbo's protocol with the first argument and its own name. */
function answerCalls(socket: Socket, name: string): void {
  let buffer = Buffer.alloc(0);
  socket.on('data', (chunk) => {
    buffer = Buffer.concat([buffer, chunk]);
    while (buffer.length >= 16 && buffer.length >= 16 + buffer.readUInt32BE(12)) {
      const frame = buffer.subarray(0, 16 + buffer.readUInt32BE(12));
      buffer = buffer.subarray(frame.length);
      const isHeartbeat = ((frame[2] as number) & 0x20) !== 0;
      if (isHeartbeat) continue;
      const request = new hessian.DecoderV2(frame.subarray(16));
      // Dubbo's version, path, version, method, types, first argument.
      const [, , , method, , argument] = Array.from({ length: 6 }, () => request.read());
      const reply = new hessian.EncoderV2();
      reply.writeInt(1);
      reply.write(`${method} ${argument} from ${name}`);
      const body = reply.get();
      const head = Buffer.from([0xda, 0xbb, 2, 20, ...frame.subarray(4, 12), 0, 0, 0, 0]);
      head.writeUInt32BE(body.length, 12);
      socket.write(Buffer.concat([head, body]));
    }
  });
}

test('a consumer of apache-dubbo-js calls providers that we registered, also without ZooKeeper', async () => {
  const service = 'org.example.Greeter';
  const layout = dubboLayout();
  const sockets = ['one', 'two'].map((name) =>
    createSocketServer((socket) => answerCalls(socket, name)),
  );
  for (const socket of sockets) {
    await once(socket.listen(0, '127.0.0.1'), 'listening');
    const { port } = socket.address() as AddressInfo;
    const metadata = { version: '1.0.0', methods: 'sayHello' };
    await provide(client, service, { host: '127.0.0.1', port, metadata }, layout);
  }
  const arguments_ = [
    '--import',
    'tsx',
    support('dubbo-consumer.ts'),
    server.connectString,
    service,
  ];
  const consumer = start(process.execPath, arguments_);
  const answers = new Set<string>();
  for (let call = 0; call < 40; call++) {
    consumer.send('Ada');
    answers.add(await consumer.next());
  }
  expect([...answers].sort()).toEqual(['sayHello Ada from one', 'sayHello Ada from two']);
  const { children: consumers } = await client.getChildren(`/dubbo/${service}/consumers`);
  expect(consumers).toHaveLength(1);
  await server.kill();
  consumer.send('Bob');
  expect(await consumer.next()).toMatch(/^sayHello Bob from (one|two)$/);
  await server.start();
  for (const socket of sockets) socket.close();
});

test.skipIf(!hasCurator)(
  "Curator's ServiceDiscovery and our directory find each other's providers",
  async () => {
    await provide(client, 'orders', { host: '127.0.0.1', port: 7001 });
    const program = support('curator-discovery.java');
    const words = curatorArguments(program, server.connectString, 'orders', '7002');
    const curator = start('java', words);
    expect(await curator.next()).toBe('found 127.0.0.1:7001');
    const written = await curator.next();
    const { id, registrationTimeUTC } = JSON.parse(written);
    const own = curatorLayout().write(
      'orders',
      { host: '127.0.0.1', port: 7002 },
      registrationTimeUTC,
    );
    expect(own.data?.replace('"id":"127.0.0.1:7002"', `"id":"${id}"`)).toBe(written);
    const orders = await Directory.open(client, 'orders');
    const ports = (): number[] => orders.providers.map(({ port }) => port).sort();
    expect(ports()).toEqual([7001, 7002]);
    curator.send('');
    await expect.poll(ports).toEqual([7001]);
  },
);
