import { expect, test } from 'vitest';
import { ZooKeeper } from '../../../../src/api/client.ts';
import { createEnsemble, createServer } from '../../../../src/api/server.ts';

test('a session ends on the servers, and behind a cut its client does not know', async () => {
  await using ensemble = await createEnsemble({ settings: { maxSessionTimeout: 600_000 } });
  const link = await ensemble.link();
  const client = await ZooKeeper.connect(link.connectString, { sessionTimeoutMs: 600_000 });
  const other = await ZooKeeper.connect(ensemble.connectString);
  await client.create('/mine', '', { mode: 'ephemeral' });
  await link.cut();
  await link.expireSession();
  await other.sync('/');
  expect((await other.getChildren('/')).children).toEqual(['zookeeper']);
  await other.close();
  expect(client.session.state).toBe('connected');
  await link.heal();
  await expect.poll(() => client.session.state).toBe('lost');
});

test('a create whose reply is lost has happened, and the session goes on', async () => {
  await using server = await createServer();
  const link = await server.link();
  const client = await ZooKeeper.connect(link.connectString);
  const lost = link.loseReply({ op: 'create', path: '/jobs/' });
  await client.create('/jobs');
  await expect(client.create('/jobs/a')).rejects.toMatchObject({ code: 'ConnectionLoss' });
  expect(await lost).toEqual({ op: 'create', path: '/jobs/a', err: 0 });
  expect((await client.getChildren('/jobs')).children).toEqual(['a']);
  await link.expireSession();
  await expect.poll(() => client.session.state).toBe('lost');
});

test('a fault that cannot happen is an error', async () => {
  await using server = await createServer();
  const link = await server.link();
  await expect(link.expireSession()).rejects.toThrow('has no session');
  await expect(link.loseReply({ op: 'delete', withinMs: 1 })).rejects.toThrow(
    'no delete was answered',
  );
  expect(() => link.loseReply({ op: 'put' as 'create' })).toThrow('op must be one of');
  expect(() => link.loseReply({ path: 'jobs' })).toThrow('begins with /');
  expect(() => link.loseReply('/jobs' as never)).toThrow('expected { op, path, withinMs }');
  expect(() => link.delay(-1)).toThrow('from 0 on');
  const waiting = link.loseReply();
  await server.close();
  await expect(waiting).rejects.toThrow('the link was closed');
  await expect(link.cut()).rejects.toThrow('the link was closed');
  await expect(server.link()).rejects.toThrow('were closed');
});
