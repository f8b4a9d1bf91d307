import { type ChildProcess, spawn } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { findFreePorts } from '../../src/harness/world/real/free-ports.ts';
import { openServerBundle, type ServerBundle } from '../support/process/server-bundle.ts';

let bundle: ServerBundle;
const children: ChildProcess[] = [];

beforeAll(async () => {
  bundle = await openServerBundle();
});
afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
});
afterAll(() => bundle.remove());

interface Run {
  readonly child: ChildProcess;
  readonly ended: Promise<{ code: number | null; signal: string | null; stderr: string }>;
}

function run(
  args: readonly string[],
  directory: string,
  environment: Record<string, string> = {},
): Run {
  const child = spawn(process.execPath, [bundle.serverFile, ...args], {
    cwd: directory,
    stdio: ['pipe', 'ignore', 'pipe'],
    env: { ...process.env, ...environment },
  });
  children.push(child);
  let stderr = '';
  child.stderr?.on('data', (chunk: Buffer) => {
    stderr += chunk.toString();
  });
  const ended = new Promise<Awaited<Run['ended']>>((done) => {
    child.on('close', (code, signal) => done({ code, signal, stderr }));
  });
  return { child, ended };
}

function ask(port: number, word: string): Promise<string> {
  return new Promise((answered) => {
    const socket = connect({ host: '127.0.0.1', port });
    let text = '';
    socket.on('connect', () => socket.write(word));
    socket.on('data', (chunk) => {
      text += chunk.toString('latin1');
    });
    socket.on('error', () => {});
    socket.on('close', () => answered(text));
  });
}

async function untilOpen(port: number): Promise<void> {
  for (let waited = 0; !(await canConnect('127.0.0.1', port)); waited += 20) {
    if (waited > 60_000) throw new Error(`port ${port} does not open`);
    await new Promise((wake) => setTimeout(wake, 20));
  }
}

async function awaitServing(port: number): Promise<void> {
  for (let waited = 0; (await ask(port, 'isro')) !== 'rw'; waited += 20) {
    if (waited > 60_000) throw new Error('the server does not serve');
    await new Promise((wake) => {
      setTimeout(wake, 20);
    });
  }
}

async function standalone(): Promise<{ directory: string; port: number }> {
  const directory = bundle.directory();
  const [port = 0] = await findFreePorts(1);
  const lines = [
    ...['dataDir=data', `clientPort=${port}`, 'clientPortAddress=127.0.0.1'],
    ...['4lw.commands.whitelist=*', 'admin.enableServer=false'],
  ];
  writeFileSync(join(directory, 'zoo.cfg'), lines.join('\n'));
  return { directory, port };
}

const isLoopback6 = ({ address }: NetworkInterfaceInfo): boolean => address === '::1';

function canConnect(host: string, port: number): Promise<boolean> {
  return new Promise((answered) => {
    const socket = connect({ host, port });
    socket.on('connect', () => answered(true));
    socket.on('error', () => answered(false));
    socket.on('connect', () => socket.destroy());
  });
}

/** Writes a file of test/corpus/cases with free ports in place of 2181, 2888 and 3888. */
async function writeCase(name: string) {
  const directory = bundle.directory();
  const [clientPort = 0, quorumPort = 0, electionPort = 0] = await findFreePorts(3);
  const file = new URL(`../corpus/cases/${name}.cfg`, import.meta.url);
  const ports = { 2181: clientPort, 2888: quorumPort, 3888: electionPort };
  const text = readFileSync(file, 'utf8')
    .replace('DATALOG', 'log')
    .replace('DATA', 'data')
    .replace(/2181|2888|3888/g, (usual) => ports[usual]);
  writeFileSync(join(directory, 'zoo.cfg'), text);
  mkdirSync(join(directory, 'data'));
  writeFileSync(join(directory, 'data/myid'), '1');
  return { directory, text, clientPort, electionPort };
}

describe('main.js zoo.cfg', () => {
  test('serves in the foreground, answers words, and ends with 0 at SIGTERM', async () => {
    const { directory, port } = await standalone();
    const { child, ended } = run(['zoo.cfg'], directory);
    await awaitServing(port);
    expect(await ask(port, 'ruok')).toBe('imok');
    expect(await ask(port, 'srvr')).toMatch(/^Zookeeper version: .*\n(.*\n)*Mode: standalone\n/);
    expect(await ask(port, 'mntr')).toMatch(/^zk_version\t.*\nzk_server_state\tstandalone\n/);
    child.kill('SIGTERM');
    expect(await ended).toMatchObject({ code: 0, signal: null });
  });

  test('wrong use is explained in one message with exit code 2', async () => {
    const directory = bundle.directory();
    const { code, stderr } = await run([], directory).ended;
    expect(code).toBe(2);
    expect(stderr).toContain('one argument is expected');
    const missing = await run(['missing.cfg'], directory).ended;
    expect(missing.code).toBe(2);
    expect(missing.stderr).toMatch(/cannot be read.*\n {2}why: .*ENOENT.*\n {2}do: {2}/);
    expect(missing.stderr).not.toContain('    at ');
  });

  test('an ensemble member without myid says what to write where', async () => {
    const directory = bundle.directory();
    const servers = [1, 2, 3].map((sid) => `server.${sid}=127.0.0.1:1${sid}:2${sid}`);
    const lines = ['dataDir=data', 'clientPort=1', 'initLimit=5', 'syncLimit=2', ...servers];
    writeFileSync(join(directory, 'zoo.cfg'), lines.join('\n'));
    const { code, stderr } = await run(['zoo.cfg'], directory).ended;
    expect(code).toBe(2);
    expect(stderr).toContain(join(directory, 'data', 'myid'));
  });

  test('an unusable data directory ends with 3', async () => {
    const { directory } = await standalone();
    writeFileSync(join(directory, 'data'), 'a file, not a directory');
    const { code, stderr } = await run(['zoo.cfg'], directory).ended;
    expect(code).toBe(3);
    expect(stderr).toContain('the data directory cannot be used');
  });

  test('a disk that is not mounted does not look like a new server', async () => {
    const { directory } = await standalone();
    appendFileSync(join(directory, 'zoo.cfg'), '\ndatadir.autocreate=false\n');
    const { code, stderr } = await run(['zoo.cfg'], directory).ended;
    expect(code).toBe(3);
    expect(stderr).toContain('a data directory is missing');
    expect(existsSync(join(directory, 'data'))).toBe(false);
  });

  test('a port in use ends with 14 and names it', async () => {
    const { directory, port } = await standalone();
    run(['zoo.cfg'], directory);
    await awaitServing(port);
    const other = join(directory, 'other');
    mkdirSync(other);
    const cfg = readFileSync(join(directory, 'zoo.cfg'));
    writeFileSync(join(other, 'zoo.cfg'), cfg);
    const { code, stderr } = await run(['zoo.cfg'], other).ended;
    expect(code).toBe(14);
    expect(stderr).toContain(`127.0.0.1:${port}`);
    expect(stderr).toContain('EADDRINUSE');
  });

  test('serves with the file that the official Docker image writes', async () => {
    const { directory, clientPort } = await writeCase('zoo-official-image');
    run(['zoo.cfg'], directory, { UMPIRE_LOG_LEVEL: 'error' });
    const mode = expect.poll(() => ask(clientPort, 'srvr'));
    await mode.toContain('Mode: standalone');
  });

  test('localhost is 127.0.0.1, also where it has an IPv6 address first', async () => {
    const { directory, port } = await standalone();
    const text = readFileSync(join(directory, 'zoo.cfg'), 'utf8');
    writeFileSync(join(directory, 'zoo.cfg'), text.replace('127.0.0.1', 'localhost'));
    run(['zoo.cfg'], directory);
    await awaitServing(port);
  });

  test('waits for its peers on all addresses where the file says so', async () => {
    const { directory, text, electionPort } = await writeCase('zoo-kubernetes');
    const { child, ended } = run(['zoo.cfg'], directory);
    await untilOpen(electionPort);
    if (Object.values(networkInterfaces()).some((list) => list?.some(isLoopback6))) {
      expect(await canConnect('::1', electionPort)).toBe(true);
    }
    child.kill('SIGTERM');
    expect((await ended).code).toBe(0);

    const strict = text.replace('quorumListenOnAllIPs=true', 'electionPortBindRetry=1');
    writeFileSync(join(directory, 'zoo.cfg'), strict);
    const { code, stderr } = await run(['zoo.cfg'], directory).ended;
    expect(code).toBe(14);
    expect(stderr).toContain(`192.0.2.11:${electionPort}: EADDRNOTAVAIL`);
    expect(stderr).toContain('do:  set quorumListenOnAllIPs=true');
  });

  test('ends with its parent when asked to', async () => {
    const { directory, port } = await standalone();
    const { child, ended } = run(['zoo.cfg'], directory, { UMPIRE_PARENT_PIPE: '1' });
    await awaitServing(port);
    child.stdin?.end();
    expect(await ended).toMatchObject({ signal: 'SIGKILL' });
  });

  test('a data directory is found again after a restart', async () => {
    const { directory, port } = await standalone();
    const trace = join(directory, 'trace.ndjson');
    for (const incarnation of [1, 2]) {
      const { child, ended } = run(['zoo.cfg'], directory, { UMPIRE_TRACE: trace });
      await awaitServing(port);
      child.kill('SIGTERM');
      expect((await ended).code).toBe(0);
      const last = readFileSync(trace, 'utf8').trimEnd().split('\n').at(-1) ?? '';
      expect(JSON.parse(last)).toMatchObject({ incarnation });
    }
  });
});
