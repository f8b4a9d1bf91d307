import { existsSync, rmSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { toText, ZooKeeper } from '../../../../src/api/client.ts';
import { createEnsemble } from '../../../../src/api/server.ts';

test('an ensemble outlives its leader, and leaves nothing behind', async () => {
  const ensemble = await createEnsemble({ servers: 3 });
  const { leader: first, servers } = ensemble;
  expect(servers.map(({ role }) => role).sort()).toEqual(['follower', 'follower', 'leader']);
  const client = await ZooKeeper.connect(ensemble.connectString);
  await client.create('/kept', 'before');

  await first?.kill();
  expect(first?.role).toBe('stopped');
  // A call that was in flight when its server died may be refused: ask until one is answered.
  await expect.poll(async () => (await client.sync('/kept')).zxid).toBeDefined();
  await client.setData('/kept', 'after');
  expect(ensemble.leader?.sid).not.toBe(first?.sid);

  await first?.start();
  expect(first?.role).toBe('follower');
  const reader = await ZooKeeper.connect(first?.connectString ?? '');
  await reader.sync('/kept');
  expect(toText((await reader.getData('/kept')).data)).toBe('after');

  await Promise.all([reader.close(), client.close()]);
  const directories = servers.map(({ dataDir }) => dataDir);
  expect(directories.every((path) => existsSync(path))).toBe(true);
  await ensemble.close();
  expect(directories.some((path) => existsSync(path))).toBe(false);
});

test('without a majority a server starts and looks for a leader; with one it serves', async () => {
  await using ensemble = await createEnsemble();
  const [one, two, three] = ensemble.servers;
  await Promise.all(ensemble.servers.map((server) => server.stop()));
  await one?.start();
  expect([one?.role, two?.role, three?.role]).toEqual(['looking', 'stopped', 'stopped']);
  expect(ensemble.leader).toBeUndefined();
  await two?.start();
  // The leader serves as soon as it has a majority, and its follower a moment later.
  await expect.poll(() => [one?.role, two?.role].sort()).toEqual(['follower', 'leader']);
});

test('an observer serves clients, and does not replace a voter', async () => {
  await using ensemble = await createEnsemble({ servers: 2, observers: 1 });
  const [one, two, observer] = ensemble.servers;
  expect(observer?.role).toBe('observer');
  const client = await ZooKeeper.connect(observer?.connectString ?? '');
  await client.create('/by-the-observer');
  expect((await client.getData('/by-the-observer')).stat.version).toBe(0);
  await client.close();
  await one?.stop();
  await expect.poll(() => [two?.role, observer?.role]).toEqual(['looking', 'looking']);
});

test('one server is standalone, none is an error', async () => {
  await using ensemble = await createEnsemble({ servers: 1 });
  expect(ensemble.leader?.role).toBe('standalone');
  await expect(createEnsemble({ servers: 0 })).rejects.toThrow('from 1 to 255, not 0');
  await expect(createEnsemble({ observers: -1 })).rejects.toThrow('from 0 to 252, not -1');
});

test('a member whose directory was emptied does not vote for one that lacks a write', async () => {
  await using ensemble = await createEnsemble();
  const [one, two, three] = ensemble.servers;
  await three?.stop();
  const client = await ZooKeeper.connect(`${one?.connectString},${two?.connectString}`);
  await client.create('/acknowledged');
  await client.close();
  await Promise.all([one?.stop(), two?.stop()]);
  rmSync(`${two?.dataDir}/version-2`, { recursive: true });
  const starting = Promise.all([two?.start(), three?.start()]);
  // Two servers that vote have elected a leader by then.
  await setTimeout(400);
  expect(ensemble.leader).toBeUndefined();
  await Promise.all([one?.start(), starting]);
  await expect.poll(() => two?.role).toBe('follower');
  const reader = await ZooKeeper.connect(two?.connectString ?? '');
  expect((await reader.getChildren('/')).children).toContain('acknowledged');
  await reader.close();
});
