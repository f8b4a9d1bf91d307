/** The ids with promises, against a server of ours on real sockets. */
import { afterEach, expect, test, vi } from 'vitest';
import {
  NoIdError,
  Segments,
  Snowflake,
  snowflakeParts,
  ZooKeeper,
} from '../../../src/api/client.ts';
import { createServer } from '../../../src/api/server.ts';

afterEach(() => vi.restoreAllMocks());

async function take<Id>(source: { next(): Promise<Id> }, count: number): Promise<Id[]> {
  return await Promise.all(Array.from({ length: count }, () => source.next()));
}

test('many processes ask at once, and no id is given twice', async () => {
  const server = await createServer();
  const clients = await Promise.all([1, 2, 3].map(() => ZooKeeper.connect(server.connectString)));
  const makers = clients.map((client) => new Snowflake(client, '/ids/workers'));
  const ids = await Promise.all(makers.map((maker) => take(maker, 5000)));
  expect(new Set(ids.flat()).size).toBe(15_000);
  const workers = ids.map(([first = 0n]) => snowflakeParts(first).worker);
  expect(new Set(workers).size).toBe(3);

  const orders = clients.map((client) => new Segments(client, '/ids/orders', 100));
  const numbers = (await Promise.all(orders.map((source) => take(source, 250)))).flat();
  expect(new Set(numbers).size).toBe(750);
  expect(Math.min(...numbers)).toBe(1);
  expect(Math.max(...numbers)).toBeLessThanOrEqual(900);

  await Promise.all(makers.map((maker) => maker.release()));
  const { children } = await (clients[0] as ZooKeeper).getChildren('/ids/workers');
  expect(children.filter((name) => name.startsWith('holder'))).toEqual([]);
  await Promise.all(clients.map((client) => client.close()));
  await server.close();
});

test('without ZooKeeper ids go on until the lease may have ended, and again after it is back', async () => {
  const server = await createServer({ tickTimeMs: 200 });
  const client = await ZooKeeper.connect(server.connectString, { sessionTimeoutMs: 3000 });
  const maker = new Snowflake(client, '/ids');
  const first = await maker.next();
  await server.kill();
  expect(await maker.next()).toBeGreaterThan(first);
  const nowMs = Date.now();
  const clock = vi.spyOn(Date, 'now').mockReturnValue(nowMs + 6000);
  const refused = maker.next({ timeoutMs: 100 });
  await expect(refused).rejects.toThrow(NoIdError);
  await expect(refused).rejects.toThrow(/no id of \/ids: .* no server answered within 100 ms/);
  const aborted = maker.next({ signal: AbortSignal.timeout(50) });
  await expect(aborted).rejects.toThrow(/timeout/);
  await server.start();
  // The clock has gone back by an hour, and the session may have expired.
  clock.mockReturnValue(nowMs - 3_600_000);
  expect(await maker.next()).toBeGreaterThan(first);
  await client.close();
  await expect(new Snowflake(client, '/ids').next()).rejects.toThrow('the client was closed');
  await server.close();
});

test('release ends also where no server answers or the session has expired', async () => {
  const server = await createServer({ tickTimeMs: 200 });
  const client = await ZooKeeper.connect(server.connectString, { sessionTimeoutMs: 3000 });
  const unanswered = new Snowflake(client, '/ids');
  const expired = new Snowflake(client, '/ids');
  await Promise.all([unanswered.next(), expired.next()]);
  const hasExpired = new Promise((resolve) => client.once('expired', resolve));
  await server.kill();
  await unanswered.release({ timeoutMs: 50 });
  await hasExpired;
  await server.start();
  await expired.release();
  expect(await expired.next()).toBeGreaterThan(0n);
  await client.close();
  await server.close();
});
