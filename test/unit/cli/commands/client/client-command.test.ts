/** `umpire client` with one command, against a server of ours. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { createServer, type EmbeddedServer } from '../../../../../src/api/server.ts';
import { runProgram } from '../../../../../src/cli/program.ts';
import { CommandError } from '../../../../../src/jobs/summary/errors.ts';

let server: EmbeddedServer;
beforeAll(async () => {
  server = await createServer({ saslUsers: { alice: 'her "secret"' } });
});
afterAll(() => server.close());

/** Returns what the command printed; behind a failure, its exit code. */
async function run(...words: string[]): Promise<string> {
  let text = '';
  const spies = [process.stdout, process.stderr].map((stream) =>
    vi.spyOn(stream, 'write').mockImplementation((chunk) => {
      text += String(chunk);
      return true;
    }),
  );
  try {
    const exitCode = await runProgram(['client', ...words]);
    return exitCode === 0 ? text.trimEnd() : `${text}${exitCode}`;
  } catch (error) {
    if (error instanceof CommandError) return `${error.code} ${error.exitCode}`;
    throw error;
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}
const act = (...words: string[]) => run(server.connectString, ...words);

it('prints as zkCli does', async () => {
  expect(await act('create', '/a', 'hello')).toBe('Created /a');
  expect(await act('create', '-s', '/a/n-')).toBe('Created /a/n-0000000000');
  expect(await act('ls', '/')).toBe('[a, zookeeper]');
  expect(await act('ls', '-R', '/a')).toBe('/a\n/a/n-0000000000');
  expect(await act('set', '-v', '0', '/a', 'two words')).toBe('');
  expect(await act('get', '-s', '/a')).toMatch(
    /^two words\ncZxid = 0x\w+\n(?:.*\n)*dataVersion = 1\n/,
  );
  expect(await act('getAcl', '/a')).toBe("'world,'anyone\n: cdrwa");
  expect(await act('getAllChildrenNumber', '/a')).toBe('1');
  expect(await act('create', '-e', '/gone')).toMatch(/^Created \/gone\n.*goes now/);
  expect(await run(`${server.connectString}/a`, 'ls', '/')).toBe('[n-0000000000]');
  expect(await act('deleteall', '/a')).toBe('');
  expect(await act('ls', '/')).toBe('[zookeeper]');
});

it('has one line of JSON for scripts', async () => {
  await act('create', '/json', '{}');
  const found = JSON.parse(await run('--json', server.connectString, 'get', '/json'));
  expect(found).toMatchObject({ data: '{}', stat: { version: 0, dataLength: 2 } });
  expect(await run('--json', server.connectString, 'delete', '/no')).toContain(
    '{"error":"NoNode",',
  );
});

it('waits for the change that -w asks for', async () => {
  await act('create', '/watched');
  const watching = act('get', '-w', '/watched');
  const { ZooKeeper } = await import('../../../../../src/api/client.ts');
  const client = await ZooKeeper.connect(server.connectString);
  const isOver = { value: false };
  void watching.then(() => {
    isOver.value = true;
  });
  while (!isOver.value) {
    await client.setData('/watched', 'x');
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  expect(await watching).toContain(
    'WatchedEvent state:SyncConnected type:NodeDataChanged path:/watched',
  );
  await client.close();
});

it('authenticates by SASL with a file of zkCli', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'umpire-login-'));
  const login = (password: string): string => {
    const file = join(directory, 'jaas.conf');
    const module = 'org.apache.zookeeper.server.auth.DigestLoginModule';
    writeFileSync(file, `Client { ${module} required username="alice" password="${password}"; };`);
    return file;
  };
  const whoami = (file: string) => run('--login', file, server.connectString, 'whoami');
  expect(await whoami(login('her \\"secret\\"'))).toMatch(/\nsasl: alice$/);
  expect(await whoami(login('wrong'))).toBe('login-refused 1');
  expect(await whoami(join(directory, 'none'))).toBe('bad-login-file 64');
  rmSync(directory, { recursive: true });
});

it('sets, lists and removes quotas', async () => {
  await act('create', '/q', 'abc');
  await act('create', '/q/below');
  expect(await act('setquota', '-n', '5', '/q')).toBe('');
  expect(await act('setquota', '-B', '2', '/q')).toMatch(/less than the existing bytes:3$/);
  expect(await act('listquota', '/q')).toBe(
    'Output quota for /q count=5,bytes=-1=;byteHardLimit=2;countHardLimit=-1\n' +
      'Output stat for /q count=2,bytes=3',
  );
  expect(await act('setquota', '-n', '5', '/q/below')).toMatch(/\/q has one.*delquota \/q\n64$/);
  expect(await act('setquota', '-n', '5', '-b', '5', '/q')).toMatch(/one limit at a time.*\n64$/);
  expect(await act('delquota', '-B', '/q')).toBe('');
  expect(await act('listquota', '/q')).toContain('byteHardLimit=-1;');
  expect(await act('delquota', '/q')).toBe('');
  expect(await act('listquota', '/q')).toMatch(/^\/q has no quota\..*\n64$/);
  expect(await act('ls', '/zookeeper/quota')).toBe('[]');
  await act('deleteall', '/q');
});

it('reports what went wrong, with an exit code for it', async () => {
  expect(await act('get', '/no')).toBe('Node does not exist: /no\n1');
  expect(await act('create', '/json')).toBe('Node already exists: /json\n1');
  expect(await act('create', '-t', '1000', '/ttl')).toMatch(/does not support this.*\n1$/);
  expect(await act('reconfig', '-remove', '3')).toMatch(
    /(does not support this|not enabled).*\n1$/,
  );
  const file = join(mkdtempSync(join(tmpdir(), 'umpire-members-')), 'zoo.cfg.dynamic');
  expect(await act('reconfig', '-file', file)).toMatch(/^The file cannot be read.*\n64$/);
  writeFileSync(file, 'version=5\n server.1 = a:1:2;3\n');
  expect(await act('reconfig', '-file', file)).toMatch(/not enabled.*\n1$/);
  rmSync(dirname(file), { recursive: true });
  expect(await act('lss', '/')).toBe('There is no command "lss". Did you mean ls?\n64');
  expect(await act('ls')).toMatch(/^Missing required argument 'path'. Write: ls .*\n64$/);
  expect(await act('deleteall', '/')).toMatch(/would delete all data.*\n64$/);
  expect(await run('ls', '/')).toBe('no-address 64');
  expect(await run('a:b:c', 'ls', '/')).toBe('bad-address 64');
  expect(await run('--timeout', '300ms', '127.0.0.1:1', 'ls', '/')).toBe('no-server 5');
});

it('advises TLS only to those who did not ask for it', async () => {
  const connect = (...words: string[]) =>
    runProgram(['client', '--timeout', '300ms', ...words, '127.0.0.1:1', 'ls', '/']);
  await expect(connect()).rejects.toMatchObject({
    next: expect.stringContaining('needs --tls-ca'),
  });
  const file = fileURLToPath(import.meta.url);
  await expect(connect('--tls-ca', file)).rejects.toMatchObject({
    next: expect.stringContaining('needs no --tls-ca'),
  });
});

it('set -b takes Base64, and nothing else', async () => {
  await act('create', '/blob');
  await act('set', '-b', '/blob', 'AP8=');
  expect(await act('set', '-b', '/blob', 'not base64!')).toMatch(/64$/);
  expect(await act('get', '-b', '/blob')).toBe('AP8=');
});
