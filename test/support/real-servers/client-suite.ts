/** Tests of the client's rarer requests. They run against a server of ours and against Apache's. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  type Acl,
  type ConnectOptions,
  Permission,
  toText,
  type WatchFired,
  ZooKeeper,
} from '../../../src/api/client.ts';

export interface TestedServer {
  readonly connectString: string;
  /** Kills the server and starts it again with its data. */
  restart(): Promise<void>;
  close(): Promise<void>;
}

/** `missing`: what this host lacks for the server, if anything. */
export function clientSuite(
  name: string,
  start: () => Promise<TestedServer>,
  missing?: string,
): void {
  if (missing !== undefined) console.log(`${name}: skipped, ${missing}`);
  describe.skipIf(missing !== undefined)(name, () => {
    let server: TestedServer;
    const clients: ZooKeeper[] = [];
    const open = async (chroot = '', options: ConnectOptions = {}): Promise<ZooKeeper> => {
      const client = await ZooKeeper.connect(`${server.connectString}${chroot}`, {
        sessionTimeoutMs: 60_000,
        ...options,
      });
      clients.push(client);
      return client;
    };
    const restart = async (...connected: ZooKeeper[]): Promise<void> => {
      const again = connected.map(
        (client) => new Promise((resolve) => client.once('connected', resolve)),
      );
      await server.restart();
      await Promise.all(again);
    };

    beforeAll(async () => {
      server = await start();
      const client = await open();
      await client.create('/app');
      await client.create('/apple');
    });
    afterAll(async () => {
      for (const client of clients) await client.close();
      await server.close();
    });

    it.each(['', '/app'])(
      'gives access to an identity, also after a reconnect, at "%s"',
      async (chroot) => {
        const owner = await open(chroot);
        const stranger = await open(chroot);
        await owner.addAuth('digest', 'ann:secret');
        const own: Acl = { perms: Permission.all, id: { scheme: 'auth', id: '' } };
        await owner.create('/secret', 'x', { acl: [own] });
        await expect(stranger.getData('/secret')).rejects.toMatchObject({ code: 'NoAuth' });
        const { acl, stat } = await owner.getAcl('/secret');
        expect(acl).toEqual([
          {
            perms: Permission.all,
            id: { scheme: 'digest', id: expect.stringMatching(/^ann:\S{28}$/) },
          },
        ]);
        await restart(owner, stranger);
        expect(toText((await owner.getData('/secret')).data)).toBe('x');
        const everybody: Acl = { perms: Permission.read, id: { scheme: 'world', id: 'anyone' } };
        const wrong = owner.setAcl('/secret', [everybody], { version: stat.aversion + 1 });
        await expect(wrong).rejects.toMatchObject({ code: 'BadVersion', path: '/secret' });
        const set = await owner.setAcl('/secret', [own, everybody], { version: stat.aversion });
        expect(set.stat.aversion).toBe(stat.aversion + 1);
        expect(toText((await stranger.getData('/secret')).data)).toBe('x');
        // A reader does not see the hash of the password.
        expect((await stranger.getAcl('/secret')).acl.map(({ id }) => id.id).sort()).toEqual([
          'ann:x',
          'anyone',
        ]);
        await owner.delete('/secret');
      },
    );

    it.each(['', '/app'])('keeps persistent watches, at "%s"', async (chroot) => {
      const client = await open(chroot);
      const other = await open(chroot);
      const seen: string[] = [];
      const note =
        (name: string) =>
        ({ type, path }: WatchFired): void =>
          void seen.push(`${name}: ${type} ${path}`);
      const take = async (): Promise<string[]> => {
        await client.sync('/');
        await new Promise((resolve) => setImmediate(resolve));
        return seen.splice(0).sort();
      };
      await client.addWatch('/node', 'persistent', note('node'));
      const ending = new AbortController();
      const whole = chroot === '' ? '/tree' : '/';
      await client.addWatch(whole, 'persistentRecursive', note('tree'), ending);
      await other.create('/node', '0');
      await other.create('/node/child', '0');
      await other.setData('/node', '1');
      await other.setData('/node', '2');
      await other.create('/tree', '0');
      await other.create('/tree/a', '0');
      await other.create('/tree/a/b', '0');
      await other.setData('/tree/a/b', '1');
      const ofNode = [
        'node: nodeChildrenChanged /node',
        'node: nodeCreated /node',
        'node: nodeDataChanged /node',
        'node: nodeDataChanged /node',
      ];
      const ofTree = [
        'tree: nodeCreated /tree',
        'tree: nodeCreated /tree/a',
        'tree: nodeCreated /tree/a/b',
        'tree: nodeDataChanged /tree/a/b',
      ];
      const others = [
        'tree: nodeCreated /node',
        'tree: nodeCreated /node/child',
        'tree: nodeDataChanged /node',
        'tree: nodeDataChanged /node',
      ];
      expect(await take()).toEqual([...ofNode, ...ofTree, ...(whole === '/' ? others : [])].sort());

      await restart(client, other);
      expect(await take()).toEqual(['node: eventsMissed /node', `tree: eventsMissed ${whole}`]);
      await other.delete('/node/child');
      await other.delete('/tree/a/b');
      expect(await take()).toEqual(
        [
          'node: nodeChildrenChanged /node',
          'tree: nodeDeleted /tree/a/b',
          ...(whole === '/' ? ['tree: nodeDeleted /node/child'] : []),
        ].sort(),
      );

      // A signal ends one watch, at the server too.
      ending.abort();
      await expect(client.removeWatches(whole)).rejects.toMatchObject({ code: 'NoWatcher' });
      await client.removeWatches('/node');
      await other.delete('/tree/a');
      await other.delete('/tree');
      await other.delete('/node');
      expect(await take()).toEqual(['node: watchRemoved /node']);
    });

    it('answers what administrators ask, with and without a chroot', async () => {
      const outside = await open();
      const inside = await open('/app');
      for (const path of ['/app/mine', '/apple/mine']) {
        await outside.create(path, null, { mode: 'ephemeral' });
      }
      await inside.create('/own', null, { mode: 'ephemeral' });
      expect([...(await outside.getEphemerals('/app/'))]).toEqual(['/app/mine']);
      expect(await inside.getEphemerals()).toEqual(['/own']);
      expect(await inside.getAllChildrenNumber('/')).toBe(2);
      expect(await outside.getAllChildrenNumber('/app')).toBe(2);
      await inside.addAuth('digest', 'ann:secret');
      expect(
        [...(await inside.whoAmI())].sort((a, b) => (a.authScheme < b.authScheme ? -1 : 1)),
      ).toEqual([
        { authScheme: 'digest', user: 'ann' },
        { authScheme: 'ip', user: '127.0.0.1' },
      ]);
      const config = await inside.getConfig();
      expect(config.data).toEqual((await outside.getData('/zookeeper/config')).data);
      const kept = await inside.create('/kept', null, { mode: 'container' });
      expect(kept).toMatchObject({ path: '/kept', stat: { ephemeralOwner: 0n } });
    });
  });
}
