/** The client against a server of ours on real sockets. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  type HeldLock,
  Lock,
  Queue,
  Service,
  TooLargeError,
  type WatchFired,
  ZooKeeper,
} from '../../../src/api/client.ts';
import { createServer, type EmbeddedServer } from '../../../src/api/server.ts';

let server: EmbeddedServer;
beforeAll(async () => {
  server = await createServer();
});
afterAll(() => server.close());

async function open(options = {}): Promise<{ client: ZooKeeper; losses: () => number }> {
  const client = await ZooKeeper.connect(server.connectString, options);
  let losses = 0;
  client.on('disconnected', () => losses++);
  return { client, losses: () => losses };
}

test('a client with a chroot sees its node as the root', async () => {
  const { client: outside } = await open();
  await outside.create('/app');
  const inside = await ZooKeeper.connect(`${server.connectString}/app/one`);
  await expect(inside.getChildren('/')).rejects.toMatchObject({ code: 'NoNode', path: '/' });
  const lock = new Lock(inside, '/locks');
  const held = (await lock.acquire()) as HeldLock;
  expect(held.path).toMatch(/^\/locks\/_c_/);
  expect((await outside.getChildren('/app/one/locks')).children).toHaveLength(1);

  const events: WatchFired[] = [];
  const watch = (event: WatchFired): void => void events.push(event);
  await inside.getChildren('/', { watch });
  await inside.exists('/a', { watch });
  await inside.getData('/locks', { watch });
  // Watches are set again under the names that servers know.
  await server.kill();
  await server.start();
  const results = await inside.transaction().create('/a', 'x').setData('/locks', 'y').commit();
  expect(results[0]).toMatchObject({ path: '/a' });
  expect((await outside.getData('/app/one/a')).stat.version).toBe(0);
  expect((await inside.sync('/a')).zxid).toBeDefined();
  await expect
    .poll(() => events.map(({ type, path }) => `${type} ${path}`).sort())
    .toEqual(['nodeChildrenChanged /', 'nodeCreated /a', 'nodeDataChanged /locks']);
  expect((await inside.create('/a/b-', null, { mode: 'persistentSequential' })).path).toBe(
    '/a/b-0000000000',
  );
  expect(await lock.release(held)).toBe('released');
  await inside.close();
  await outside.close();
});

test('data above the size limit fails one registration, and no other call', async () => {
  const { client, losses } = await open();
  const service = new Service(client, '/large');
  const tooLarge = service.register('one', new Uint8Array(2_000_000)).catch((error) => error);
  const reads = Array.from({ length: 50 }, () => client.getData('/'));
  expect(await Promise.allSettled(reads)).toSatisfy((all: PromiseSettledResult<unknown>[]) =>
    all.every(({ status }) => status === 'fulfilled'),
  );
  expect(await tooLarge).toBeInstanceOf(TooLargeError);
  expect(await tooLarge).toMatchObject({ limitBytes: 1_048_575, definite: true });
  expect(losses()).toBe(0);
  await client.close();
});

test('a list of children above the limit fails recipes at once, and leaves no queue node behind', async () => {
  const { client, losses } = await open({ maxReplyBytes: 2000 });
  const { client: other } = await open();
  await client.create('/long');
  for (let child = 0; child < 100; child++) await other.create(`/long/${'x'.repeat(20)}${child}`);
  const refused = { name: 'TooLargeError', limitBytes: 2000, path: '/long' };
  await expect(new Queue(client, '/long').take({ timeoutMs: 5000 })).rejects.toMatchObject(refused);
  await expect(new Lock(client, '/long').acquire({ timeoutMs: 5000 })).rejects.toMatchObject(
    refused,
  );
  expect((await other.getChildren('/long')).children).toHaveLength(100);
  expect(losses()).toBe(0);
  await client.close();
  await other.close();
});

test('data above the limit of the server alone ends a registration after a few tries', async () => {
  const { client, losses } = await open({ maxRequestBytes: 4_000_000 });
  const service = new Service(client, '/large');
  const error = await service.register('one', new Uint8Array(2_000_000)).catch(String);
  expect(error).toMatch(/TooLargeError: .*20000\d\d bytes.*jute.maxbuffer/);
  expect(losses()).toBeLessThanOrEqual(3);
  await client.close();
});

test('a kept registration outlives its session, and the node that the old session has left', async () => {
  const own = await createServer({ tickTimeMs: 200 });
  const provider = await ZooKeeper.connect(own.connectString, { sessionTimeoutMs: 2000 });
  const first = provider.session.sessionId;
  const expired = new Promise((resolve) => provider.once('expired', resolve));
  const service = new Service(provider, '/services/orders');
  const kept = await service.keepRegistered('10.0.0.7:8080', 'v1');
  await own.kill();
  await expired;
  await own.start();
  const consumer = await ZooKeeper.connect(own.connectString);
  const owner = async () => (await consumer.getData(kept.path)).stat.ephemeralOwner;
  await expect.poll(async () => provider.session.state).toBe('connected');
  await expect.poll(owner).toBe(provider.session.sessionId);
  expect(provider.session.sessionId).not.toBe(first);
  await kept.withdraw();
  await kept.ended;
  expect((await consumer.getChildren('/services/orders')).children).toEqual([]);
  // A later process of the same name takes over, and the earlier one withdraws itself only.
  const old = await service.keepRegistered('10.0.0.7:8080', 'old');
  const successor = await new Service(consumer, '/services/orders').keepRegistered(
    '10.0.0.7:8080',
    'new',
  );
  const { stat } = await consumer.exists(successor.path);
  await old.withdraw();
  expect((await consumer.exists(successor.path)).stat?.czxid).toBe(stat?.czxid);
  await successor.withdraw();
  // A closed client keeps nothing.
  const last = await service.keepRegistered('10.0.0.7:8080');
  await provider.close();
  await expect(last.ended).rejects.toMatchObject({ code: 'SessionExpired' });
  await consumer.close();
  await own.close();
});

test('a client can be closed while a registration is being made', async () => {
  const { client } = await open();
  const kept = new Service(client, '/closing').keepRegistered('10.0.0.7:8080');
  const ended = kept.then(({ ended: end }) => end);
  const refused = expect(ended).rejects.toMatchObject({ code: 'SessionExpired' });
  await client.close();
  await refused;
});

test('a watch is called after the reads before its change, and before the reads that show it', async () => {
  const { client } = await open();
  await client.create('/ordered');
  let events = 0;
  await client.addWatch('/ordered', 'persistent', () => events++);
  const rounds = Array.from({ length: 50 }, async (_, at) => {
    const written = client.setData('/ordered', 'x');
    const { stat } = await client.getData('/ordered', at % 2 === 0 ? {} : { watch() {} });
    const missing = stat.version - events;
    await written;
    return missing;
  });
  expect(new Set(await Promise.all(rounds))).toEqual(new Set([0]));
  await client.close();
});
