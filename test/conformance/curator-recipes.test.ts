/** Programs that use Curator share semaphores, barriers and groups with our client. */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  Barrier,
  DoubleBarrier,
  Group,
  type HeldLock,
  Semaphore,
  toText,
  ZooKeeper,
} from '../../src/api/client.ts';
import { createServer, type EmbeddedServer } from '../../src/api/server.ts';
import { canRunCurator, curatorArguments } from '../support/foreign-clients/curator.ts';

const program = fileURLToPath(
  new URL('../support/foreign-clients/curator-recipes.java', import.meta.url),
);

describe.skipIf(!canRunCurator())('recipes of Curator', () => {
  let server: EmbeddedServer;
  let client: ZooKeeper;
  let curator: ChildProcessByStdio<Writable, Readable, null>;
  let lines: AsyncIterator<string>;
  const next = async (): Promise<string> => String((await lines.next()).value);
  const ask = (line: string): Promise<string> => {
    curator.stdin.write(`${line}\n`);
    return next();
  };

  beforeAll(async () => {
    server = await createServer();
    client = await ZooKeeper.connect(server.connectString, { sessionTimeoutMs: 30_000 });
    const words = curatorArguments(program, server.connectString);
    curator = spawn('java', words, { stdio: ['pipe', 'pipe', 'inherit'] });
    lines = createInterface({ input: curator.stdout })[Symbol.asyncIterator]();
    expect(await next()).toBe('ready');
  });
  afterAll(async () => {
    curator.kill('SIGKILL');
    await client.close();
    await server.close();
  });

  it('share a semaphore', async () => {
    const semaphore = new Semaphore(client, '/semaphore', 1);
    expect(await semaphore.acquire({ timeoutMs: 300 })).toBeUndefined();
    const waiting = semaphore.acquire();
    expect(await ask('release')).toBe('released');
    const lease = (await waiting) as HeldLock;
    expect(await ask('try')).toBe('false');
    await semaphore.release(lease);
    expect(await ask('try')).toBe('true');
  });

  it('share a barrier and a double barrier', async () => {
    const gate = new Barrier(client, '/gate');
    await gate.close();
    expect(await ask('pass')).toBe('false');
    await gate.open();
    expect(await ask('pass')).toBe('true');
    const round = new DoubleBarrier(client, '/round', 2);
    expect(await round.enter({ timeoutMs: 100 })).toBe(false);
    expect(await Promise.all([round.enter(), ask('enter')])).toEqual([true, 'true']);
    expect(await round.leave({ timeoutMs: 100 })).toBe(false);
    expect(await Promise.all([round.leave(), ask('leave')])).toEqual([true, 'true']);
  });

  it('share a group', async () => {
    const group = new Group(client, '/group');
    let seen: Record<string, string | null> = {};
    const ending = new AbortController();
    const watching = group.watch((members) => {
      seen = Object.fromEntries([...members].map(([name, data]) => [name, toText(data)]));
    }, ending.signal);
    const own = await group.join('own', 'typescript');
    expect(await ask('join')).toBe('joined');
    await expect.poll(() => seen).toEqual({ curator: 'java', own: 'typescript' });
    await expect.poll(() => ask('members')).toBe('[curator, own]');
    await own.withdraw();
    await expect.poll(() => seen).toEqual({ curator: 'java' });
    ending.abort();
    await watching;
  });
});
