import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { toText, ZooKeeper } from '../../src/api/client.ts';
import { serverCheckCommand } from '../../src/cli/commands/server/data-command.ts';
import { serverSalvageCommand } from '../../src/cli/commands/server/salvage-command.ts';
import {
  serverStartCommand,
  serverStopCommand,
} from '../../src/cli/commands/server/server-command.ts';
import type { Shell } from '../../src/cli/shared/shell.ts';
import { processState } from '../../src/harness/world/real/process-state.ts';
import {
  createServers,
  findServers,
  type LocalServer,
  pidOf,
  startServers,
  statusOf,
  stopServers,
} from '../../src/local/local-servers.ts';
import { findFirstPort } from '../../src/server/runtime/net/free-ports.ts';
import { openServerBundle, type ServerBundle } from '../support/process/server-bundle.ts';

let bundle: ServerBundle;
let directory: string;

beforeEach(async () => {
  bundle = await openServerBundle();
  directory = mkdtempSync(join(tmpdir(), 'umpire-servers-'));
});
afterEach(async () => {
  await stopServers(findServers(directory));
  rmSync(directory, { recursive: true, force: true });
  bundle.remove();
});

/** The first port of three servers. `createServers` derives their other ports from it. */
const freePort = () => findFirstPort('127.0.0.1', [0, 1, 2, 100, 101, 102, 200, 201, 202]);

test('an ensemble with an observer starts in the background, keeps its data over a restart, and stops', async () => {
  const port = await freePort();
  const servers = createServers(directory, 2, port, 1);
  const modes = async (): Promise<string[]> =>
    (await Promise.all(servers.map(statusOf))).map(({ mode }) => mode).sort();
  const connectString = servers.map(({ config }) => `127.0.0.1:${config.clientPort}`).join(',');

  await startServers(servers, bundle.serverFile);
  expect(await modes()).toEqual(['follower', 'leader', 'observer']);
  const writer = await ZooKeeper.connect(connectString);
  await writer.create('/kept', 'x');
  await writer.close();

  // A port that is taken is an error, and the server that has it is not mistaken for the new one.
  const other = createServers(join(directory, 'other'), 1, port);
  await expect(startServers(other, bundle.serverFile)).rejects.toMatchObject({
    why: `the client port cannot be opened: 127.0.0.1:${port}: EADDRINUSE (another process uses it)`,
  });

  expect(await stopServers(servers)).toBe(3);
  expect(await modes()).toEqual(['stopped', 'stopped', 'stopped']);
  await startServers(servers, bundle.serverFile);
  const reader = await ZooKeeper.connect(connectString);
  await reader.sync('/kept');
  expect(toText((await reader.getData('/kept')).data)).toBe('x');
  await reader.close();

  const [one] = findServers(servers[0]?.configFile ?? '');
  if (one === undefined) throw new Error('no server');
  expect(await stopServers([one])).toBe(1);
  await startServers([one], bundle.serverFile);
  expect((await statusOf(one)).mode).toMatch(/leader|follower/);
});

test('the data of another server, and a server that ends at once, are explained', async () => {
  const port = await freePort();
  const [one, two] = createServers(directory, 2, port);
  const myid = join(two?.config.dataDir ?? '', 'myid');
  writeFileSync(myid, '1\n');
  expect(() => findServers(directory)).toThrow(/server-2 belongs to server 1/);
  writeFileSync(myid, '2\n');

  const snapshot = join(one?.config.dataDir ?? '', 'version-2');
  writeFileSync(snapshot, 'a file, not a directory');
  await expect(startServers(findServers(directory), bundle.serverFile)).rejects.toMatchObject({
    message: expect.stringContaining('Server 1 did not start: the data directory cannot be used'),
    next: expect.stringContaining('make it writable'),
  });
  expect(readFileSync(snapshot, 'utf8')).toBe('a file, not a directory');
});

/** Stopped servers, of which the first two have a changed byte in the middle of their log. */
async function damagedServers(count: number): Promise<LocalServer[]> {
  const servers = createServers(directory, count, await freePort());
  await startServers(servers, bundle.serverFile);
  for (const { config } of servers) {
    const client = await ZooKeeper.connect(`127.0.0.1:${config.clientPort}`);
    await client.create(`/node-${config.sid}`);
    await client.close();
  }
  await stopServers(servers);
  for (const { config } of servers.slice(0, 2)) {
    const files = join(config.dataDir, 'version-2');
    const log = join(files, readdirSync(files).find((name) => name.startsWith('log.')) ?? '');
    writeFileSync(log, readFileSync(log, 'latin1').replace('/node-1', '/Node-1'), 'latin1');
  }
  return servers;
}

test('two damaged members of three need a salvage, after which the other one heals', async () => {
  const servers = await damagedServers(3);
  const configFile = servers[0]?.configFile ?? '';
  const lines: string[] = [];
  const shell = { print: (line: string) => lines.push(line), printJson() {} } as unknown as Shell;
  const printed = (): string => lines.splice(0).join('\n');

  expect(serverCheckCommand(directory, shell)).toBe(1);
  expect(printed()).toMatch(/next: too few members are intact.*salvage .*server-1/s);
  await expect(startServers(servers, bundle.serverFile)).rejects.toMatchObject({
    code: 'too-few-intact',
    why: expect.stringMatching(/server 1: .*bad-checksum.*server 2: /s),
  });
  expect(await stopServers(servers)).toBe(0);

  await serverSalvageCommand(configFile, shell);
  serverCheckCommand(directory, shell);
  expect(printed()).toContain('next: start it');
  await serverStartCommand(directory, {}, shell);
  expect(printed()).toMatch(/^Server 2 .*aside\.1\.damaged/);
  await serverStopCommand(directory, shell);
  expect(printed()).toBe('Stopped 3 servers.');
});

test('the advice for a damaged single server has its path, and the steps of a restore', async () => {
  const servers = await damagedServers(1);
  await expect(startServers(servers, bundle.serverFile)).rejects.toMatchObject({
    next: expect.stringMatching(/salvage \S+server-1.zoo\.cfg.*move version-2 away/),
  });
});

test('an interrupted start stops what it has started', async () => {
  const servers = createServers(directory, 3, await freePort()).slice(0, 1);
  const started = startServers(servers, bundle.serverFile, AbortSignal.abort());
  await expect(started).rejects.toMatchObject({ name: 'AbortError' });
  expect(await stopServers(servers)).toBe(0);
});

test('a stop returns only when the kernel has taken the whole process down', async () => {
  const [server] = createServers(directory, 1, await freePort());
  const program = join(directory, 'large.cjs');
  // The kernel frees the memory of a process after its command line has gone, and before its ports.
  writeFileSync(
    program,
    `globalThis.kept = Buffer.alloc(2 ** 30, 1);
    require('net')
      .createServer((socket) => socket.once('data', () => socket.end('Mode: standalone\\n')))
      .listen(${server.config.clientPort}, '127.0.0.1');`,
  );
  await startServers([server], program);
  const pid = pidOf(server);
  expect(processState(pid)).toBe('running');
  await stopServers([server]);
  expect(processState(pid)).toBe('dead');
});
