/** The client against a server of ours on real sockets, under load. */
import { expect, onTestFinished, test } from 'vitest';
import { Lock, ZooKeeper } from '../../../src/api/client.ts';
import { createServer } from '../../../src/api/server.ts';

test('a client with a burst of 100,000 watches on one signal still releases its lock', async () => {
  const server = await createServer();
  onTestFinished(() => server.close());
  const client = await ZooKeeper.connect(server.connectString, { sessionTimeoutMs: 60_000 });
  const lock = new Lock(client, '/many');
  const held = await lock.acquire();
  const ending = new AbortController();
  const fired: string[] = [];
  const options = { signal: ending.signal, watch: ({ path }) => fired.push(path) };
  const reads = Promise.all(
    Array.from({ length: 100_000 }, (_, at) => client.exists(`/many/${at}`, options)),
  );
  expect((await Promise.all([lock.release(held), reads]))[0]).toBe('released');
  await client.create('/many/99999');
  await expect.poll(() => fired).toEqual(['/many/99999']);
  ending.abort();
  await client.close();
});
