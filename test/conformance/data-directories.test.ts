/**
 * Apache's server and ours take turns on one data directory. Each is killed with SIGKILL while clients write. The next server must
 * show everything that was acknowledged, with stats and access lists, and it must count quotas right.
 */

import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { OPEN_ACL, toText, ZooKeeper } from '../../src/api/client.ts';
import { type Prng, prngStream } from '../../src/base/prng.ts';
import type { Stat } from '../../src/wire/client.ts';
import {
  type Acknowledged,
  attempt,
  missingFrom,
  textOf,
  treeOf,
} from '../support/real-servers/acknowledged.ts';
import { apacheMissing, freePorts, startApache } from '../support/real-servers/apache.ts';
import { startUmpire, untilMode } from '../support/real-servers/umpire.ts';
import { sized } from '../support/setup/size.ts';

const missing = apacheMissing();
if (missing !== undefined) console.log(`skipped: data directories: ${missing}`);

const DIRECTORIES = sized(1, 10);
/** So many histories follow each other in one directory. */
const IN_ONE = sized(2, 10);
const folders = Array.from({ length: 8 }, (_, index) => `/w${index}`);
const ACL = [...OPEN_ACL, { perms: 5, id: { scheme: 'ip', id: '10.0.0.0/8' } }];
const HOUR_MS = 3_600_000;

/** Does random operations in one folder until `isOver`. */
async function write(
  client: ZooKeeper,
  folder: string,
  random: Prng,
  acknowledged: Acknowledged,
  isOver: () => boolean,
): Promise<void> {
  const prefix = `${folder}/${random.int(0, 2 ** 30)}`;
  for (let count = 0; !isOver(); count++) {
    const path = `${prefix}-${count}`;
    const data = random.bytes(random.pick([0, 5, 50, 2000]));
    const earlier = random.pick([...acknowledged.keys(), path]);
    const mayChange = earlier.startsWith(folder) && typeof acknowledged.get(earlier) === 'string';
    const kind = random.int(0, mayChange ? 9 : 5);
    await attempt(acknowledged, kind < 6 ? path : earlier, async () => {
      switch (kind) {
        case 0: {
          const { stat } = await client.create(path, data, { acl: ACL });
          return textOf(data, stat, ACL);
        }
        case 1: {
          const { stat } = await client.create(path, data, { ttlMs: HOUR_MS });
          return textOf(data, stat);
        }
        case 2: {
          await client.create('/containers/c', null, { mode: 'container' }).catch(() => {});
          await client.create('/ephemerals/e', data, { mode: 'ephemeralSequential' });
          return textOf(data, (await client.create(path, data)).stat);
        }
        case 3: {
          const results = await client
            .transaction()
            .create(path, 'first')
            .setData(path, data)
            .create(`${path}-deleted`)
            .delete(`${path}-deleted`)
            .commit();
          return textOf(data, (results[1] as unknown as { stat: Stat }).stat);
        }
        case 4:
        case 5:
          return textOf(data, (await client.create(path, data)).stat);
        case 6:
          await client.delete(earlier);
          return null;
        default: {
          await client.setAcl(earlier, OPEN_ACL);
          return textOf(data, (await client.setData(earlier, data)).stat);
        }
      }
    });
  }
}

async function expectQuotas(client: ZooKeeper, tree: Map<string, string>): Promise<void> {
  for (const folder of folders) {
    const below = [...tree].filter(([path]) => path === folder || path.startsWith(`${folder}/`));
    const sizes = below.map(([, text]) => Number(/dataLength,(\d+)/.exec(text)?.[1]));
    const bytes = sizes.reduce((sum, size) => sum + size, 0);
    const { data } = await client.getData(`/zookeeper/quota${folder}/zookeeper_stats`);
    expect(toText(data)).toContain(`count=${below.length},bytes=${bytes}`);
  }
}

async function prepare(client: ZooKeeper): Promise<void> {
  for (const path of [...folders, '/containers', '/ephemerals']) await client.create(path);
  for (const folder of folders) {
    const quota = `/zookeeper/quota${folder}`;
    await client.create(quota);
    await client.create(`${quota}/zookeeper_limits`, 'count=1000000,bytes=-1');
    await client.create(`${quota}/zookeeper_stats`, 'count=1,bytes=0');
  }
}

test
  .skipIf(missing !== undefined)
  .each(Array.from({ length: DIRECTORIES }, (_, index) => `d1${index}`))(
  'servers of both kinds die in one directory, seed %s',
  async (seed) => {
    const dir = mkdtempSync(join(tmpdir(), 'umpire-directories-'));
    const random = prngStream(seed, 'data directories');
    const acknowledged: Acknowledged = new Map();
    const [clientPort = 0] = await freePorts(1);
    const config = { snapCount: 60, preAllocSize: 64, extendedTypesEnabled: 'true' };
    const isFirstOurs = random.chance(500);
    for (let history = 0; history <= IN_ONE; history++) {
      const isOurs = isFirstOurs === (history % 2 === 0);
      const options = { dir, clientPort, config };
      const server = isOurs ? startUmpire(options) : await startApache(options);
      const where = `history ${history}, ${isOurs ? 'our' : "Apache's"} server in ${dir}`;
      try {
        await untilMode(clientPort);
        const client = await ZooKeeper.connect(`127.0.0.1:${clientPort}`, {
          sessionTimeoutMs: 30_000,
        });
        if (history === 0) await prepare(client);
        // Sessions of earlier histories end at any time.
        const tree = await treeOf(client, '/ephemerals');
        expect(missingFrom(tree, acknowledged), where).toEqual([]);
        await expectQuotas(client, tree);
        let isOver = false;
        const writers = folders.map((folder, index) =>
          write(
            client,
            folder,
            prngStream(seed, `${history} ${index}`),
            acknowledged,
            () => isOver,
          ),
        );
        const before = acknowledged.size;
        const count = random.int(sized(100, 20), 400);
        await expect
          .poll(() => acknowledged.size - before, { timeout: 120_000 })
          .toBeGreaterThan(count);
        await server.stop('SIGKILL');
        isOver = true;
        await client.close();
        await Promise.all(writers);
      } finally {
        await server.stop();
      }
    }
    const files = readdirSync(join(dir, 'data/version-2'));
    expect(files.filter((name) => name.startsWith('snapshot')).length).toBeGreaterThan(1);
    expect(files.filter((name) => name.startsWith('log')).length).toBeGreaterThan(1);
    expect(acknowledged.size).toBeGreaterThan(200);
    rmSync(dir, { recursive: true });
  },
);
