import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ZooKeeper } from '../../../../../src/api/client.ts';
import { serverExportCommand } from '../../../../../src/cli/commands/server/export-command.ts';
import { digestId } from '../../../../../src/server/core/access/auth.ts';
import { findFreePorts } from '../../../../../src/server/runtime/net/free-ports.ts';
import {
  runTestServer as runPlainServer,
  testAdmin,
} from '../../../../support/real-servers/running-server.ts';

type TestServer = Awaited<ReturnType<typeof runPlainServer>>;

const authorization = 'digest root:secret';
const root = { scheme: 'digest', id: digestId(new TextEncoder().encode('root:secret')) };
const runTestServer: typeof runPlainServer = (http, more) =>
  runPlainServer(http, { superDigest: root.id, ...more });

async function save(server: TestServer): Promise<Uint8Array> {
  const answer = await fetch(`${server.url('/commands')}/snapshot`, { headers: { authorization } });
  expect(answer.status).toBe(200);
  const bytes = new Uint8Array(await answer.arrayBuffer());
  expect(answer.headers.get('last_zxid')).toMatch(/^0x[0-9a-f]+$/);
  expect(answer.headers.get('snapshot_size')).toBe(`${bytes.length}`);
  return bytes;
}

const restore = (server: TestServer, body: Uint8Array): Promise<Response> =>
  fetch(`${server.url('/commands')}/restore`, {
    ...{ method: 'POST', headers: { authorization }, body: body as BodyInit },
  });

/** A backup of what the first restore replaced on this server. */
function exportReplaced({ dataDir }: TestServer, logDirectory = dataDir): Buffer {
  const options = { to: join(dataDir, 'replaced'), logs: join(logDirectory, 'aside.1.restore') };
  serverExportCommand(join(dataDir, 'aside.1.restore'), options, { print() {}, printJson() {} });
  return readFileSync(options.to);
}

describe('a snapshot over HTTP', () => {
  test('is restored on the same server, which reads it back from its disk', async () => {
    const server = await runTestServer({ admin: { ...testAdmin, pauseMs: 1e6 } });
    const client = await ZooKeeper.connect(server.connectString);
    await client.create('/a', 'old');
    const snapshot = await save(server);
    await client.setData('/a', 'new');
    await client.create('/b');
    const broken = await restore(server, snapshot.slice(0, -20));
    expect([broken.status, await broken.json()]).toEqual([
      400,
      { command: 'restore', error: expect.stringContaining('cannot be restored') },
    ]);
    const cut = await restore(server, snapshot.slice(0, 256));
    expect(await cut.text()).toMatch(/it is incomplete, damaged or not a snapshot \(the file ends/);
    expect((await client.getChildren('/')).children).toContain('b');
    const answer = await restore(server, snapshot);
    expect([answer.status, await answer.json()]).toMatchObject([200, { error: null }]);
    await client.close();
    const next = await ZooKeeper.connect(server.connectString);
    expect([...(await next.getChildren('/')).children].sort()).toEqual(['a', 'zookeeper']);
    expect(Buffer.from((await next.getData('/a')).data ?? []).toString()).toBe('old');
    await next.create('/c');
    expect((await restore(server, snapshot)).status).toBe(429);
    await next.close();
    await server.close();
  });

  test('is undone with the files that it replaced', async () => {
    const dataLogDir = mkdtempSync(join(tmpdir(), 'umpire-restore-'));
    onTestFinished(() => rmSync(dataLogDir, { recursive: true }));
    const server = await runTestServer({ admin: testAdmin }, { dataLogDir });
    onTestFinished(server.close);
    const client = await ZooKeeper.connect(server.connectString);
    const snapshot = await save(server);
    await client.create('/later');
    await client.close();
    const namesAfter = async (backup: Uint8Array): Promise<readonly string[]> => {
      expect((await restore(server, backup)).status).toBe(200);
      const next = await ZooKeeper.connect(server.connectString);
      const { children } = await next.getChildren('/');
      await next.close();
      return children;
    };
    expect(await namesAfter(snapshot)).not.toContain('later');
    expect(() => exportReplaced(server)).toThrow('cannot be exported');
    expect(await namesAfter(exportReplaced(server, dataLogDir))).toContain('later');
    expect(() => exportReplaced(server, dataLogDir)).toThrow('cannot be written');
    expect(server.lines).toContainEqual({
      level: 'warn',
      message: 'the command restore begins',
      fields: { remote: '127.0.0.1', user: 'digest:root' },
    });
  });

  const named = [{ perms: 31, id: root }];
  const secret = [{ perms: 31, id: { scheme: 'digest', id: 'ann:x' } }];
  const readOnly = [{ perms: 1, id: { scheme: 'world', id: 'anyone' } }];
  test.each([
    { name: 'a stranger', status: 403 },
    { name: 'a stranger under skipACL', config: { skipsAcl: true }, status: 403 },
    { name: 'a user who may only read', named: [{ perms: 1, id: root }], status: 403 },
    { name: 'a user whom / names', named, status: 200 },
    { name: 'a user whom / and a protected node name', named, acl: named, status: 200 },
    { name: "a user whom / names, beside another user's node", named, acl: secret, status: 403 },
    { name: 'a user whom / names, beside a read-only node', named, acl: readOnly, status: 403 },
    { name: 'the super user', config: { superDigest: root.id }, acl: secret, status: 200 },
    { name: 'anyone after the setting', isOpenToAnyHost: true, status: 200 },
  ])('and the lists of paths answer $status to $name', async (given) => {
    const { config, named = [], acl, isOpenToAnyHost = false, status } = given;
    const server = await runPlainServer(
      { admin: { ...testAdmin, isOpenToAnyHost } },
      { fourLetterWords: new Set(), ...config },
    );
    onTestFinished(server.close);
    const client = await ZooKeeper.connect(server.connectString);
    await client.setAcl('/', [{ perms: 31, id: { scheme: 'world', id: 'anyone' } }, ...named]);
    await client.create('/node', 'data', acl && { acl });
    await client.close();
    const ask = (name: string) =>
      fetch(`${server.url('/commands')}/${name}`, { headers: { authorization } });
    for (const name of ['dump', 'watches', 'wchp']) expect((await ask(name)).status).toBe(status);
    const saved = await ask('snapshot');
    const restored = await restore(server, new Uint8Array(await saved.arrayBuffer()));
    expect([saved.status, restored.status]).toEqual([status, status]);
  });

  test('needs every permission on the root, and some time between two', async () => {
    const server = await runPlainServer({
      admin: { ...testAdmin, hasRestore: false, pauseMs: 1e6 },
    });
    const client = await ZooKeeper.connect(server.connectString);
    const id = digestId(new TextEncoder().encode('root:secret'));
    await client.setAcl('/', [
      { perms: 31, id: { scheme: 'digest', id } },
      { perms: 15, id: { scheme: 'world', id: 'anyone' } },
    ]);
    const url = `${server.url('/commands')}/snapshot?streaming=false`;
    const statusOf = async (headers: Record<string, string>) =>
      (await fetch(url, { headers })).status;
    expect(await statusOf({})).toBe(401);
    expect(await statusOf({ authorization: 'kerberos me' })).toBe(401);
    expect(await statusOf({ authorization: 'ip' })).toBe(403);
    expect(await statusOf({ authorization })).toBe(200);
    expect(await statusOf({ authorization })).toBe(429);
    expect((await restore(server, new Uint8Array(0))).status).toBe(503);
    await client.close();
    await server.close();
  });

  test('is restored on a whole ensemble', async () => {
    const ports = await findFreePorts('127.0.0.1', 6);
    const servers = [1, 2, 3].map((sid) => {
      const [quorumPort = 0, electionPort = 0] = ports.slice(2 * sid - 2);
      const role = 'participant' as const;
      return { sid, host: '127.0.0.1', quorumPort, electionPort, role };
    });
    const members = await Promise.all(
      servers.map(({ sid }) =>
        runTestServer(
          { admin: testAdmin },
          { sid, servers, tickTimeMs: 500, initLimit: 60, syncLimit: 60 },
        ),
      ),
    );
    const all = members.map(({ connectString }) => connectString).join();
    const client = await ZooKeeper.connect(all);
    await client.create('/a', 'old');
    const snapshot = await save(members[0] as TestServer);
    await client.setData('/a', 'written later');
    await client.close();
    // A server that has opened a later session has the write too.
    for (const member of members) await (await ZooKeeper.connect(member.connectString)).close();
    // As the guide of Apache ZooKeeper says, one after the other. The first one is enough.
    for (const member of members) {
      for (;;) {
        const answer = await restore(member, snapshot);
        const { error } = (await answer.json()) as { readonly error: string | null };
        if (error === null) break;
        expect(error).toMatch(/not currently serving|lost its leader/);
        await new Promise((resolve) => setTimeout(resolve, 100));
      }
    }
    // The others serve in the old epoch until they meet the last restored member. So that one is asked first.
    for (const { connectString } of members.toReversed()) {
      const next = await ZooKeeper.connect(connectString, { connectTimeoutMs: 60_000 });
      expect(Buffer.from((await next.getData('/a')).data ?? []).toString()).toBe('old');
      await next.create('/b-', null, { mode: 'persistentSequential' });
      await next.close();
    }
    for (const member of members)
      expect(exportReplaced(member).includes('written later')).toBe(true);
    const [last, ...others] = members as [TestServer, ...TestServer[]];
    for (const member of others) await member.close();
    // Without a leader, `curl -f` must not take the answer for a backup.
    await expect
      .poll(async () => (await fetch(`${last.url('/commands')}/snapshot`)).status)
      .toBe(503);
    await last.close();
  });

  test('of another ensemble leaves the members as they are', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'umpire-restore-'));
    const ports = await findFreePorts('127.0.0.1', 4);
    const [own, other] = [ports.slice(0, 2), ports.slice(2)].map((pair) => {
      const [quorumPort = 0, electionPort = 0] = pair;
      const role = 'participant' as const;
      return { sid: 1, host: '127.0.0.1', quorumPort, electionPort, role };
    });
    if (own === undefined || other === undefined) throw new Error('no ports');
    const foreign = await runTestServer(
      { admin: testAdmin },
      { sid: 1, servers: [other], membershipVersion: 0x900000000n },
    );
    await (await ZooKeeper.connect(foreign.connectString)).close();
    const snapshot = await save(foreign);
    await foreign.close();
    const reconfig = { configFile: join(directory, 'zoo.cfg'), minVoters: 1 };
    const server = await runTestServer({ admin: testAdmin }, { sid: 1, servers: [own], reconfig });
    await (await ZooKeeper.connect(server.connectString)).close();
    expect(await (await restore(server, snapshot)).json()).toMatchObject({ error: null });
    const client = await ZooKeeper.connect(server.connectString, { connectTimeoutMs: 30_000 });
    const members = Buffer.from((await client.getData('/zookeeper/config')).data ?? []).toString();
    expect(members).toContain(`server.1=127.0.0.1:${own.quorumPort}:`);
    await client.close();
    await server.close();
    rmSync(directory, { recursive: true });
  });
});
