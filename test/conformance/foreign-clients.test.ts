import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type HeldLock, Lock, ZooKeeper } from '../../src/api/client.ts';
import { freePorts, QUICK_JAVA } from '../support/real-servers/apache.ts';
import { startUmpire, type UmpireServer, untilMode } from '../support/real-servers/umpire.ts';

const python = '/usr/bin/python3';
const zkCli = '/usr/share/zookeeper/bin/zkCli.sh';
const hasKazoo =
  existsSync(python) && spawnSync(python, ['-c', 'import kazoo'], { stdio: 'ignore' }).status === 0;
const hasCli = existsSync(zkCli);
const zkJar = '/usr/share/java/zookeeper.jar';
const javaModules = spawnSync('java', ['--list-modules'], { encoding: 'utf8' }).stdout ?? '';
const hasJava = existsSync(zkJar) && javaModules.includes('jdk.compiler');
if (!hasJava) {
  console.log(
    "skipped: Apache's Java client: apt-get install libzookeeper-java default-jdk-headless",
  );
}
if (!hasKazoo) console.log('skipped: kazoo: apt-get install python3-kazoo');
if (!hasCli) console.log(`skipped: zkCli: ${zkCli} is missing (apt-get install zookeeper)`);

/** A process of kazoo that waits for a lock, holds it, and releases it on request. */
function kazooLock(hosts: string, path: string, kind: string) {
  const script = fileURLToPath(
    new URL('../support/foreign-clients/kazoo-lock.py', import.meta.url),
  );
  const child = spawn(python, [script, hosts, path, kind], { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return {
    /** Its next state: waiting, held, released. */
    next: async (): Promise<string> => String((await lines.next()).value),
    release: () => child.stdin.end('\n'),
    kill: () => child.kill('SIGKILL'),
  };
}

/** Unmodified clients of others against three of our servers. */
describe.skipIf(!hasKazoo && !hasCli && !hasJava)('foreign clients', () => {
  const dir = mkdtempSync(join(tmpdir(), 'umpire-foreign-'));
  const servers: UmpireServer[] = [];
  let hosts = '';

  beforeAll(async () => {
    const ports = await freePorts(9);
    const members = Object.fromEntries(
      [0, 1, 2].map((index) => [
        `server.${index + 1}`,
        `127.0.0.1:${ports[index + 3] as number}:${ports[index + 6] as number}`,
      ]),
    );
    for (const index of [0, 1, 2]) {
      servers.push(
        startUmpire({
          dir: join(dir, String(index + 1)),
          clientPort: ports[index] as number,
          myid: index + 1,
          config: { initLimit: 10, syncLimit: 5, ...members },
        }),
      );
    }
    for (const server of servers) await untilMode(server.clientPort);
    hosts = servers.map(({ clientPort }) => `127.0.0.1:${clientPort}`).join(',');
  });
  afterAll(async () => {
    for (const server of servers) await server.stop();
    rmSync(dir, { recursive: true, force: true });
  });

  test.skipIf(!hasKazoo)('kazoo creates, reads, watches and locks', () => {
    const script = fileURLToPath(
      new URL('../support/foreign-clients/kazoo-session.py', import.meta.url),
    );
    const run = spawnSync(python, [script, hosts], { encoding: 'utf8', timeout: 60_000 });
    expect(`${run.stdout}${run.stderr}`).toMatch(/^ok$/m);
  });

  test.skipIf(!hasKazoo).each([
    ['Lock', 'exclusive'],
    ['WriteLock', 'exclusive'],
    ['WriteLock', 'shared'],
    ['ReadLock', 'exclusive'],
  ] as const)("kazoo's %s and an %s lock of ours exclude each other", async (kind, mode) => {
    const path = `/kazoo-${kind}-${mode}`;
    const client = await ZooKeeper.connect(hosts);
    const first = kazooLock(hosts, path, kind);
    let second: ReturnType<typeof kazooLock> | undefined;
    try {
      expect([await first.next(), await first.next()]).toEqual(['waiting', 'held']);
      const lock = new Lock(client, path, { names: 'kazoo' });
      expect(await lock.acquire({ mode, timeoutMs: 300 })).toBeUndefined();
      first.release();
      const held = (await lock.acquire({ mode })) as HeldLock;
      expect(await first.next()).toBe('released');
      second = kazooLock(hosts, path, kind);
      expect(await second.next()).toBe('waiting');
      const granted = second.next();
      expect(await Promise.race([granted, delay(700, 'not yet')])).toBe('not yet');
      expect(await lock.release(held)).toBe('released');
      expect(await granted).toBe('held');
    } finally {
      first.kill();
      second?.kill();
      await client.close();
    }
  });

  test.skipIf(!hasCli)('zkCli.sh creates, reads, lists and deletes', () => {
    const commands = [
      'create /cli hello',
      'get -s /cli',
      'set /cli again',
      'get /cli',
      'ls /',
      'delete /cli',
      'ls /',
      'quit',
    ];
    const run = spawnSync('sh', [zkCli, '-server', hosts], {
      encoding: 'utf8',
      timeout: 60_000,
      env: { ...process.env, CLIENT_JVMFLAGS: QUICK_JAVA.join(' ') },
      input: `${commands.join('\n')}\n`,
    });
    expect(run.stderr).toMatch(/Created \/cli/);
    const lines = run.stdout.split('\n');
    expect(lines).toContain('hello');
    expect(lines).toContain('dataVersion = 0');
    expect(lines).toContain('again');
    const listings = lines.filter((line) => /^\[.*zookeeper.*\]$/.test(line));
    expect(listings.map((line) => /\bcli\b/.test(line))).toEqual([true, false]);
  });

  test.skipIf(!hasJava)(
    'Java creates 20,000 nodes of 1 kB without waiting for a reply',
    async () => {
      const source = fileURLToPath(
        new URL('../support/foreign-clients/async-creates.java', import.meta.url),
      );
      const create = (port: number): string => {
        const args = [
          ...QUICK_JAVA,
          '-cp',
          zkJar,
          source,
          `127.0.0.1:${port}`,
          '/async',
          '20000',
          '1000',
        ];
        return spawnSync('java', args, { encoding: 'utf8', timeout: 110_000 }).stdout;
      };
      const [clientPort = 0] = await freePorts(1);
      const alone = startUmpire({ dir: join(dir, 'alone'), clientPort });
      servers.push(alone);
      expect(await untilMode(clientPort)).toBe('standalone');
      expect(create(clientPort)).toBe('answered 20000, failed 0\n');
      await alone.stop();
      for (const server of servers.slice(0, 3)) {
        if ((await untilMode(server.clientPort)) !== 'follower') continue;
        expect(create(server.clientPort)).toBe('answered 20000, failed 0\n');
        return;
      }
      expect.fail('no follower');
    },
    300_000,
  );
});
