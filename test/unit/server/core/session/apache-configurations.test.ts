/** Configurations with which Apache ZooKeeper serves. */
import { expect, onTestFinished, test } from 'vitest';
import { ZooKeeper } from '../../../../../src/api/client.ts';
import { SessionIdSource } from '../../../../../src/server/core/session/session-id.ts';
import { ownerKind } from '../../../../../src/server/core/tree/znode.ts';
import {
  type LoadedConfig,
  parseServerConfig,
} from '../../../../../src/server/runtime/config/zoo-cfg.ts';
import { findFreePorts } from '../../../../../src/server/runtime/net/free-ports.ts';
import { runTestServer } from '../../../../support/real-servers/running-server.ts';

function load(...lines: string[]): LoadedConfig {
  const text = ['dataDir=/zk', 'clientPort=2181', ...lines].join('\n');
  return parseServerConfig(text, {
    file: 'zoo.cfg',
    readDynamicConfig: () => '',
    readMyId: () => '1',
  });
}

const ensemble = (...sids: number[]): string[] => [
  'initLimit=5',
  'syncLimit=2',
  ...sids.map((sid) => `server.${sid}=zk${sid}:2888:3888`),
];

test.each([
  'preAllocSize=64M',
  'jute.maxbuffer=4M',
  'snapCount=10000 # note',
  'autopurge.purgeInterval=-1',
  'maxCnxns=-1',
  'initLimit=0',
])('%s has no effect, and a warning names its line', (line) => {
  const { config, warnings } = load(line);
  expect(config).toEqual(load().config);
  expect(warnings).toEqual([expect.stringContaining(`${line.split('=')[0]} (line 3)`)]);
});

test('a flag is off unless it is true', () => {
  expect(load('admin.enableServer=no').http).toEqual({});
  expect(load('enforce.auth.enabled=no').config).toEqual(load().config);
});

test.each([
  [['enforce.auth.enabled=yes'], 'neither true nor false'],
  [['audit.enable=on'], 'neither true nor false'],
  [['extendedTypesEnabled=yes'], 'neither true nor false'],
  [['skipACL=true'], 'neither yes nor no'],
  [[...ensemble(1, 2, 3), 'initLimit=0'], 'initLimit=0'],
  [ensemble(1, 2, 257), 'the same session ids'],
  [[...ensemble(1, 2, 255), 'extendedTypesEnabled=true'], 'marks TTL nodes'],
  [['snapshot.compression.method=snappy'], 'cannot read existing'],
])('%j would not be safe', (lines, why) => {
  expect(() => load(...lines)).toThrow(
    expect.objectContaining({ why: expect.stringContaining(why) }),
  );
});

test('a wildcard address that reconfiguration would spread gets a warning', () => {
  const lines = [...ensemble(2, 3), 'server.1=0.0.0.0:2888:3888'];
  expect(load(...lines).warnings).toEqual([]);
  expect(load(...lines, 'reconfigEnabled=true').warnings.join()).toContain('quorumListenOnAllIPs');
});

test('servers 255 and 1001 form an ensemble, and their sessions own ephemeral nodes', async () => {
  expect(load(...ensemble(1, 255, 1001)).config.servers).toHaveLength(3);
  expect(ownerKind(new SessionIdSource(255, 0, []).next())).toBe('session');
  const ports = await findFreePorts('127.0.0.1', 4);
  const servers = [255, 1001].map((sid, index) => {
    const [quorumPort = 0, electionPort = 0] = ports.slice(2 * index);
    return { sid, host: '127.0.0.1', quorumPort, electionPort, role: 'participant' as const };
  });
  const members = await Promise.all(servers.map(({ sid }) => runTestServer({}, { sid, servers })));
  for (const member of members) onTestFinished(member.close);
  for (const { connectString } of [...members, ...members]) {
    const client = await ZooKeeper.connect(connectString);
    // The name is free again only if the session before took its node with it.
    await client.create('/owned', null, { mode: 'ephemeral' });
    await client.close();
  }
});

test('skipACL=yes permits reads, writes and events, and keeps ACLs and identities', async () => {
  const { config, warnings } = load('skipACL=yes');
  expect(warnings).toEqual([expect.stringContaining('no ACL is checked')]);
  const server = await runTestServer({}, { skipsAcl: config.skipsAcl === true });
  onTestFinished(server.close);
  const client = await ZooKeeper.connect(server.connectString);
  const acl = [{ perms: 31, id: { scheme: 'digest', id: 'owner:lost' } }];
  await client.create('/a', 'old', { acl });
  const events: unknown[] = [];
  await client.getData('/a', { watch: (event) => events.push(event) });
  await client.setData('/a', 'new');
  await expect.poll(() => events).toHaveLength(1);
  expect((await client.getAcl('/a')).acl).toEqual(acl);
  expect(await client.whoAmI()).toHaveLength(1);
  await client.close();
});

test('a comment behind a directory gets a warning', () => {
  expect(load('dataLogDir=/log # fast').warnings.join()).toContain('part of the path');
});
