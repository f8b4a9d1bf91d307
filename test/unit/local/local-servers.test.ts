import { once } from 'node:events';
import {
  appendFileSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, win32 } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { serverStartCommand } from '../../../src/cli/commands/server/server-command.ts';
import { Shell } from '../../../src/cli/shared/shell.ts';
import {
  createServers,
  findProcesses,
  findServers,
  startServers,
  statusOf,
  stopServers,
} from '../../../src/local/local-servers.ts';
import { settingLine } from '../../../src/server/runtime/config/config-entries.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'umpire-servers-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

test('a server is found by its process when its configuration cannot be used any more', async () => {
  const [, two] = createServers(directory, 2, 2181);
  if (two === undefined) throw new Error('no server');
  appendFileSync(two.configFile, 'initLimit=x\n');
  expect(() => findServers(directory)).toThrow('the configuration cannot be used');
  const found = findProcesses(directory)[1];
  if (found === undefined) throw new Error('no server');
  expect(found).toMatchObject({ sid: 2, pidFile: two.pidFile, logFile: two.logFile });
  const problem = expect.stringContaining('initLimit=x');
  expect(await statusOf(found)).toMatchObject({ mode: 'stopped', problem });

  // This process stands for the server. Without a path of zoo.cfg its command is not compared.
  writeFileSync(two.pidFile, `${process.pid}\n`);
  expect(await statusOf({ ...found, configFile: '' })).toMatchObject({ mode: 'running', problem });
});

test('new servers may start without data only once', () => {
  for (const { config } of createServers(directory, 3, 2181)) {
    expect(config.createsDatabase).toBe(false);
    expect(existsSync(join(config.dataDir, 'initialize'))).toBe(true);
  }
});

test('the data directory is made at the first start, unless the configuration forbids it', async () => {
  const configFile = join(directory, 'zoo.cfg');
  const dataDir = join(directory, 'new', 'data');
  const lines = [settingLine('dataDir', dataDir), 'clientPortAddress=127.0.0.1', 'clientPort=0'];
  // The program ends at once, so only its log shows that it has started.
  const program = join(directory, 'program.mjs');
  writeFileSync(program, "console.log('started');");

  writeFileSync(configFile, [...lines, 'datadir.autocreate=false'].join('\n'));
  await expect(startServers(findServers(configFile), program)).rejects.toMatchObject({
    code: 'log-not-writable',
  });
  expect(existsSync(dataDir)).toBe(false);

  writeFileSync(configFile, lines.join('\n'));
  const servers = findServers(configFile);
  await expect(startServers(servers, program)).rejects.toThrow('Server 1 did not start');
  expect(readFileSync(join(dataDir, 'server.log'), 'utf8')).toBe('started\n');
  expect(await stopServers(servers)).toBe(0);
});

test('new servers whose port is taken leave no files, so that another port can be tried', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const { port } = other.address() as AddressInfo;
  const shell = new Shell({ out: directory, json: false, quiet: true });
  const path = join(directory, 'lab');
  try {
    const started = serverStartCommand(path, { port: `${port}` }, shell);
    await expect(started).rejects.toMatchObject({
      code: 'port-not-free',
      next: expect.stringContaining('--port'),
    });
    expect(existsSync(path)).toBe(false);
  } finally {
    shell.close();
    other.close();
  }
});

test('a path with backslashes, as on Windows, is read back from zoo.cfg', () => {
  const folder = join(directory, win32.join('Users', 'nina', 'test'));
  const [server] = createServers(folder, 1, 2181);
  expect(server?.config.dataDir).toBe(join(folder, 'server-1', 'data'));
});
