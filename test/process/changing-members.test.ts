/** The members of an ensemble of both kinds of servers change, while either kind leads. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ZooKeeper } from '../../src/api/client.ts';
import type { ConfigChange } from '../../src/client/core/program.ts';
import { toText, zk } from '../../src/client/core/zk.ts';
import {
  apacheMissing,
  fourLetterWord,
  freePorts,
  startApache,
} from '../support/real-servers/apache.ts';
import { startUmpire, untilMode } from '../support/real-servers/umpire.ts';

const missing = apacheMissing();
if (missing !== undefined)
  console.log(`skipped: changing members with Apache's servers: ${missing}`);

/** Of the user `super` with the password `test`. */
const SUPER_DIGEST = 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=';
const DIGEST_KEY = 'DigestAuthenticationProvider.superDigest';

test.skipIf(missing !== undefined)(
  "servers leave and join, led by this project's server and by Apache's",
  async () => {
    const dir = mkdtempSync(join(tmpdir(), 'umpire-members-'));
    const ports = await freePorts(9);
    const clientPort = (sid: number): number => ports[sid - 1] as number;
    const addressOf = (sid: number): string =>
      `127.0.0.1:${ports[sid + 2]}:${ports[sid + 5]}:participant;127.0.0.1:${clientPort(sid)}`;
    const optionsOf = (sid: number) => ({
      dir: join(dir, `${sid}`),
      clientPort: clientPort(sid),
      myid: sid,
      config: {
        initLimit: 10,
        syncLimit: 10,
        reconfigEnabled: 'true',
        [DIGEST_KEY]: SUPER_DIGEST,
        ...Object.fromEntries([1, 2, 3].map((one) => [`server.${one}`, addressOf(one)])),
      },
    });
    const withClient = async <T>(
      sid: number,
      use: (client: ZooKeeper) => Promise<T>,
    ): Promise<T> => {
      const client = await ZooKeeper.connect(`127.0.0.1:${clientPort(sid)}`, {
        sessionTimeoutMs: 8000,
        connectTimeoutMs: 60_000,
      });
      try {
        return await use(client);
      } finally {
        await client.close();
      }
    };
    /** Returns the sids of the new members. */
    const change = (sid: number, what: ConfigChange): Promise<string> =>
      withClient(sid, async (client) => {
        const { data } = await client.run(
          (function* () {
            yield* zk.addAuth('digest', 'super:test');
            return yield* zk.reconfig(what);
          })(),
        );
        return [...(toText(data) ?? '').matchAll(/^server\.(\d+)/gm)].map((one) => one[1]).join();
      });
    const leaderAfterWrite = async (sid: number, path: string): Promise<number[]> => {
      await withClient(sid, (client) => client.create(path, ''));
      const modes = [1, 2, 3].map((one) => fourLetterWord(clientPort(one), 'srvr'));
      const answers = await Promise.all(modes);
      return [1, 2, 3].filter((one) => answers[one - 1]?.includes('Mode: leader'));
    };

    const running = [2, 3].map((sid) => startUmpire(optionsOf(sid)));
    try {
      // Without the third server, the vote of these two decides.
      expect(await untilMode(clientPort(3))).toBe('leader');
      const systemProperties = { [`zookeeper.${DIGEST_KEY}`]: SUPER_DIGEST };
      running.push(await startApache({ ...optionsOf(1), systemProperties }));
      // The leader leaves. It names the first server that has acknowledged, which is Apache's or the other one.
      expect(await change(2, { leaving: '3' })).toBe('1,2');
      const [second = 0, ...others] = await leaderAfterWrite(2, '/a');
      expect([second, others]).toEqual([1, []]);
      // Server 3 has followed without a vote.
      expect(await change(3, { joining: `server.3=${addressOf(3)}` })).toBe('1,2,3');
      expect(await leaderAfterWrite(3, '/b')).toEqual([1]);
      expect(await change(1, { leaving: '1' })).toBe('2,3');
      const [third = 0] = await leaderAfterWrite(1, '/c');
      expect([2, 3]).toContain(third);
      expect(await change(2, { joining: `server.1=${addressOf(1)}` })).toBe('1,2,3');
      expect(await leaderAfterWrite(1, '/d')).toEqual([third]);
      // All servers write the same files: the first list, and one for each change.
      const files = (): string[] => [1, 2, 3].map((sid) => dynamicFiles(join(dir, `${sid}`)));
      await expect.poll(() => new Set(files()).size).toBe(1);
      expect(files()[0]?.match(/^zoo\.cfg\.dynamic\.\d/gm)).toHaveLength(5);
    } finally {
      await Promise.all(running.map((server) => server.stop()));
      rmSync(dir, { recursive: true, force: true });
    }
  },
);

function dynamicFiles(folder: string): string {
  const names = readdirSync(folder).filter((name) => name.includes('.dynamic.'));
  return names
    .sort()
    .map((name) => `${name}\n${readFileSync(join(folder, name), 'utf8')}`)
    .join('\n');
}
