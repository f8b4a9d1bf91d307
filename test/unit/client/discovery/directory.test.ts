/** Directories and calls, against a server of ours on real sockets. */
import { getEventListeners } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { ZooKeeper } from '../../../../src/api/client.ts';
import {
  type CallError,
  curatorLayout,
  Directory,
  type DirectoryOptions,
  dubboLayout,
  provide,
  roundRobin,
} from '../../../../src/api/discovery.ts';
import { createServer, type EmbeddedServer } from '../../../../src/api/server.ts';
import { findFreePorts } from '../../../../src/server/runtime/net/free-ports.ts';

let server: EmbeddedServer;
let client: ZooKeeper;
beforeEach(async () => {
  server = await createServer({ tickTimeMs: 200 });
  client = await ZooKeeper.connect(server.connectString);
});
afterEach(async () => {
  await client.close();
  await server.close();
});

const eventually = <T>(read: () => T) => expect.poll(read);
const addresses = (directory: Directory): string[] =>
  directory.providers.map(({ address }) => address).sort();
const at = (port: number, weight?: number) => ({
  ...{ host: 'a', port },
  ...(weight === undefined ? {} : { weight }),
});
const openWith = (options: DirectoryOptions = {}) => Directory.open(client, 'orders', options);

describe('a directory', () => {
  test('follows providers that come, change and leave', async () => {
    const orders = await openWith();
    expect(orders.providers).toEqual([]);
    const one = await provide(client, 'orders', at(1));
    const two = await provide(client, 'orders', at(2));
    await eventually(() => addresses(orders)).toEqual(['a:1', 'a:2']);
    const [before] = orders.providers;
    const { data } = await client.getData(one.path);
    const text = new TextDecoder().decode(data ?? undefined);
    await client.setData(one.path, text.replace('null,"reg', '{"metadata":{"weight":7}},"reg'));
    await eventually(() => orders.providers.map(({ weight }) => weight).sort()).toEqual([1, 7]);
    expect(orders.providers).toContain(before);
    await two.withdraw();
    await eventually(() => addresses(orders)).toEqual(['a:1']);
    await client.create('/services/orders/stray', 'not a provider');
    const reopened = await openWith();
    expect(addresses(reopened)).toEqual(['a:1']);
    await orders.close();
    await orders.ended;
  });

  test('keeps the last list while the server is away, and reads it again on a new session', async () => {
    const provider = await ZooKeeper.connect(server.connectString);
    await provide(provider, 'orders', at(1));
    const consumer = await ZooKeeper.connect(server.connectString, { sessionTimeoutMs: 2000 });
    const orders = await Directory.open(consumer, 'orders');
    const expired = new Promise((resolve) => consumer.once('expired', resolve));
    await server.kill();
    await expired;
    expect(await orders.call(({ address }) => address)).toBe('a:1');
    await server.start();
    await provide(provider, 'orders', at(2));
    await eventually(() => addresses(orders)).toEqual(['a:1', 'a:2']);
    await provider.close();
    await eventually(() => addresses(orders)).toEqual([]);
    await consumer.close();
  });

  test('goes on with the last list after its client was closed', async () => {
    const own = await ZooKeeper.connect(server.connectString);
    await provide(client, 'orders', at(1));
    const orders = await Directory.open(own, 'orders');
    await own.close();
    await expect(orders.ended).rejects.toMatchObject({ code: 'SessionExpired' });
    expect(await orders.call(({ address }) => address)).toBe('a:1');
  });

  test('keeps the last provider of an emptied registry only if asked to', async () => {
    const one = await provide(client, 'orders', at(1));
    const [careful, plain] = [await openWith({ keepsLast: true }), await openWith()];
    await one.withdraw();
    await eventually(() => addresses(plain)).toEqual([]);
    await delay(50);
    expect(addresses(careful)).toEqual(['a:1']);
    await provide(client, 'orders', at(2));
    await eventually(() => addresses(careful)).toEqual(['a:2']);
  });

  test('is never empty while all nodes are replaced at once', async () => {
    const { data } = curatorLayout().write('orders', at(1), 0);
    await client.create('/services');
    await client.create('/services/orders');
    await client.create('/services/orders/0', data);
    const orders = await openWith();
    let isFollowing = true;
    let emptyMoments = 0;
    const look = (): void => {
      if (orders.providers.length === 0) emptyMoments++;
      if (isFollowing) setImmediate(look);
    };
    look();
    for (let round = 0; round < 5; round++) {
      const exchange = client.transaction().delete(`/services/orders/${round}`);
      await exchange.create(`/services/orders/${round + 1}`, data).commit();
      await delay(50);
    }
    isFollowing = false;
    expect(emptyMoments).toBe(0);
  });

  test('takes the providers of one version', async () => {
    const layout = dubboLayout();
    for (const [port, version] of [
      [1, '1.0'],
      [2, '2.0'],
    ] as const) {
      await provide(client, 'x.Orders', { ...at(port), metadata: { version } }, layout);
    }
    const accepts: DirectoryOptions['accepts'] = ({ metadata }) => metadata.version === '2.0';
    const orders = await Directory.open(client, 'x.Orders', { layout, accepts });
    expect(addresses(orders)).toEqual(['a:2']);
  });

  test('can be given up while ZooKeeper is away', async () => {
    await server.kill();
    const signal = AbortSignal.timeout(50);
    await expect(openWith({ signal })).rejects.toMatchObject({ name: 'TimeoutError' });
  });
});

describe('a call', () => {
  async function threeProviders(): Promise<Directory> {
    for (const port of [1, 2, 3]) await provide(client, 'orders', at(port));
    return openWith({ balance: roundRobin() });
  }

  test('with retries, is tried again elsewhere after a failure and after the time limit, and counted', async () => {
    const orders = await threeProviders();
    const tried: string[] = [];
    const answer = await orders.call(
      ({ address }) => {
        tried.push(address);
        if (tried.length === 1) throw new Error('refused');
        return tried.length === 2 ? new Promise<string>(() => {}) : address;
      },
      { timeoutMs: 50, retries: 2 },
    );
    expect(answer).toBe(tried[2]);
    expect(new Set(tried).size).toBe(3);
    const counters = tried.map((name) => orders.providers.find(({ address }) => address === name));
    expect(counters).toMatchObject([
      { calls: 1, failures: 1, active: 0 },
      { calls: 1, failures: 1, active: 0 },
      { calls: 1, failures: 0, active: 0 },
    ]);
    expect(counters[1]?.totalMs).toBeGreaterThan(45);
  });

  test.each([
    ['an error', () => Promise.reject(new Error('status 500'))],
    ['a timeout', () => new Promise(() => {})],
    ['a reset', () => Promise.reject({ cause: { syscall: 'read', code: 'ECONNRESET' } })],
    ['a refusal at another port', () => Promise.reject({ syscall: 'connect', port: 9 })],
  ])('is not repeated after %s', async (_, attempt) => {
    const orders = await threeProviders();
    await expect(orders.call(attempt, { timeoutMs: 20 })).rejects.toMatchObject({
      attempts: [expect.anything()],
    });
  });

  test('goes to the next provider if the connection is refused', async () => {
    for (const port of await findFreePorts('127.0.0.1', 2))
      await provide(client, 'orders', { host: '127.0.0.1', port });
    const orders = await openWith();
    await expect(orders.call(({ address }) => fetch(`http://${address}/`))).rejects.toMatchObject({
      attempts: [expect.anything(), expect.anything()],
    });
  });

  test('fails with the reason of every provider', async () => {
    const orders = await threeProviders();
    const attempt = () => fetch('http://127.0.0.1:1/');
    const error = (await orders
      .call(attempt, { retries: 1 })
      .catch((reason) => reason)) as CallError;
    expect(error.attempts).toHaveLength(2);
    expect(error.message).toMatch(/^no provider of orders answered: a:\d: .+; a:\d: .+$/);
    const empty = await Directory.open(client, 'nothing');
    await expect(empty.call(attempt)).rejects.toThrow('nothing has no provider that takes calls');
  });

  test('is not tried again after it was given up', async () => {
    const orders = await threeProviders();
    let attempts = 0;
    const call = orders.call(
      () => {
        attempts++;
        return new Promise(() => {});
      },
      { signal: AbortSignal.timeout(20) },
    );
    await expect(call).rejects.toMatchObject({ name: 'TimeoutError' });
    expect(attempts).toBe(1);
  });

  test('leaves nothing behind at a signal that lives on', async () => {
    const orders = await threeProviders();
    const { signal } = new AbortController();
    const given = await orders.call((_, ending) => ending, { signal });
    expect(getEventListeners(given, 'abort')).toEqual([]);
  });

  test('does not go to a provider of weight 0', async () => {
    await provide(client, 'orders', at(1, 0));
    await provide(client, 'orders', at(2, 5));
    const orders = await openWith();
    for (let call = 0; call < 20; call++) {
      expect(await orders.call(({ address }) => address)).toBe('a:2');
    }
  });
});
