import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { toText, ZooKeeper, zk } from '../../../../src/api/client.ts';
import { createEnsemble, createServer } from '../../../../src/api/server.ts';
import { embeddedConfig } from '../../../../src/server/tools/embedded-server.ts';
import { applySettings } from '../../../../src/server/tools/embedded-settings.ts';

test('a setting changes nothing else, and opens no further port', () => {
  const base = embeddedConfig({ fourLetterWords: [] }, 1, resolve('a "b"\\ü'), '::1', 2181, []);
  const { config, http, warnings } = applySettings(base, { maxClientCnxns: 0 });
  expect(config).toMatchObject({ ...base, maxClientConnections: 0 });
  expect([http, warnings]).toEqual([{}, []]);
});

test('settings work together with options', async () => {
  await using server = await createServer({
    saslUsers: { ann: 'secret' },
    settings: {
      tickTime: 50,
      maxSessionTimeout: 60_000,
      extendedTypesEnabled: true,
      sessionRequireClientSASLAuth: true,
    },
  });
  const link = await server.link();
  const sasl = { user: 'ann', password: 'secret' };
  const client = await ZooKeeper.connect(server.connectString, {
    sasl,
    sessionTimeoutMs: 60_000,
  });
  expect((await client.create('/brief', '', { ttlMs: 1000 })).path).toBe('/brief');
  await client.close();
  // The link cannot authenticate, so it has to wait for the timeout.
  const brief = await ZooKeeper.connect(link.connectString, { sasl, sessionTimeoutMs: 2000 });
  await link.expireSession();
  await expect.poll(() => brief.session.state).toBe('lost');
});

test('a reconfiguration outlasts a restart', async () => {
  const root = { 'DigestAuthenticationProvider.superDigest': 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=' };
  await using ensemble = await createEnsemble({
    settings: () => ({ reconfigEnabled: true, ...root }),
  });
  const leaving = ensemble.servers.find(({ role }) => role === 'follower');
  const rest = ensemble.servers.filter((one) => one !== leaving);
  const address = ensemble.leader?.connectString ?? '';
  const client = await ZooKeeper.connect(address);
  await client.addAuth('digest', 'super:test');
  await client.run(zk.reconfig({ leaving: `${leaving?.sid}` }));
  await client.close();
  await Promise.all(ensemble.servers.map((one) => one.stop()));
  await Promise.all(rest.map((one) => one.start()));
  const reader = await ZooKeeper.connect(address);
  expect(toText((await reader.getData('/zookeeper/config')).data).match(/server\./g)).toHaveLength(
    2,
  );
  await reader.close();
});

test.each([
  [{ maxClientConnections: 0 }, 'maxClientConnections: ZooKeeper does not have such a setting'],
  [{ maxclientcnxns: 0 }, 'is called maxClientCnxns'],
  [{ tickTime: 'fast' }, 'tickTime=fast is not a whole number'],
  [{ snapCount: 'few' }, '"few" is not a whole number'],
  [{ extendedTypesEnabled: 'yes' }, 'write true or false'],
  [{ clientPort: 1 }, 'use the option port'],
  [{ tickTime: null }, 'must be a text'],
  ['tickTime=1', 'must be an object'],
])('refuses %j', async (settings, message) => {
  await expect(createServer({ settings: settings as never })).rejects.toThrow(message);
});
