/** One name stands for several servers. Every host has the two loopback addresses of these tests. */
import dns from 'node:dns';
import { once } from 'node:events';
import { createServer as listen } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ZooKeeper } from '../../../src/api/client.ts';
import { createServer } from '../../../src/api/server.ts';

const [BAD, GOOD] = [
  { address: '127.0.0.1', family: 4 },
  { address: '::1', family: 6 },
];

test.each([
  ['closes each connection', (socket) => socket.destroy(), () => [BAD, GOOD]],
  ['is silent', (socket) => socket.resume(), () => [BAD, GOOD]],
  [
    'is the only one at first',
    (socket) => socket.destroy(),
    (count) => (count < 3 ? [BAD] : [BAD, GOOD]),
  ],
])(
  'the client gets past an address that %s',
  async (_, accept, addresses) => {
    const server = await createServer({ host: GOOD.address });
    const bad = listen(accept).listen(server.port, BAD.address);
    await once(bad, 'listening');
    const lookup = vi
      .spyOn(dns, 'lookup')
      .mockImplementation((_name, _options, done) =>
        process.nextTick(done, null, addresses(lookup.mock.calls.length)),
      );
    onTestFinished(async () => {
      lookup.mockRestore();
      bad.close();
      await server.close();
    });
    await Promise.all(
      [...'abcdef'].map(async (seed) => {
        const client = await ZooKeeper.connect(`ensemble.test:${server.port}`, { seed });
        expect(client.session.state).toBe('connected');
        await client.close();
      }),
    );
  },
  30_000,
);

test('the connect string of a server on IPv6 is accepted', async () => {
  const server = await createServer({ host: '::1' });
  onTestFinished(() => server.close());
  const client = await ZooKeeper.connect(server.connectString);
  expect((await client.getChildren('/')).children).toEqual(['zookeeper']);
  await client.close();
});
