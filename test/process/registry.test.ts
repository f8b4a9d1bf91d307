/** The AP registry as processes: each side of a cut answers and takes registrations, and then they agree again. */
import { spawn, spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { dirname } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { bundleServer } from '../../src/build/bundle.ts';
import { ProcessWorld } from '../../src/harness/world/process/process-world.ts';
import { findFreePorts } from '../../src/server/runtime/net/free-ports.ts';
import {
  lookUp,
  register,
  registry,
  registryProcesses,
} from '../../src/systems/registry/system.ts';
import { type RegistryScript, runRegistries } from '../support/harness/registries.ts';

let serverFile = '';
beforeAll(async () => {
  serverFile = await bundleServer({ entryPoint: 'src/registry/main.ts' });
});
afterAll(() => rmSync(dirname(serverFile), { recursive: true, force: true }));

function run(script: RegistryScript): Promise<void> {
  const system = registryProcesses(serverFile);
  const world = new ProcessWorld({ system, cluster: registry.planner.cluster(3), seed: '5eed' });
  return new Promise((done, fail) => {
    runRegistries(world, script, (error) => (error === undefined ? done() : fail(error)));
  });
}

test('both sides of a cut go on, and agree after it', async () => {
  await run(function* (registries) {
    const [one, two] = [registries.client([1]), registries.client([2])];
    yield* registries.cut([1], [2, 3]);
    yield* one.ask(register('orders', '10.9.0.1:80'));
    yield* two.ask(register('orders', '10.9.0.2:80'));
    expect(yield* one.ask(lookUp('orders'))).toEqual(['10.9.0.1:80']);
    expect(yield* two.ask(lookUp('orders'))).toEqual(['10.9.0.2:80']);
    yield* registries.join([1], [2, 3]);
    for (const node of registries.nodes) {
      const client = registries.client([node]);
      yield* registries.must(`server ${node} lists both`, function* () {
        return (yield* client.ask(lookUp('orders'))).length === 2;
      });
    }
  });
});

function start(...options: readonly string[]): { status: number | null; stderr: string } {
  return spawnSync(process.execPath, [serverFile, ...options], {
    encoding: 'utf8',
    timeout: 30_000,
  });
}

test.each([
  [['--peer', 'registry-2:8761'], 'A peer is a URL such as http://127.0.0.1:8762/eureka/v2.'],
  [['--repair', 'hint'], 'There are: hints, heartbeats, read, none.'],
  [['--speed', '0'], 'It is a number above 0 and up to 1000.'],
  [['--port', '99999'], 'A port is a number from 1 to 65535.'],
])('wrong options are refused: %j', (options, hint) => {
  const { status, stderr } = start(...options);
  expect(stderr).toContain(hint);
  expect(status).toBe(64);
});

test('a port that is in use is named', async () => {
  const other = createServer();
  await new Promise<void>((done) => other.listen(0, '127.0.0.1', done));
  const { port } = other.address() as AddressInfo;
  const { status, stderr } = start('--port', `${port}`);
  await new Promise((done) => other.close(done));
  expect(stderr).toContain(`a port cannot be opened: 127.0.0.1:${port}: EADDRINUSE`);
  expect(status).toBe(14);
});

test('a real port answers Expect, refuses what is not HTTP or too long, and goes on', async () => {
  const [port = 0] = await findFreePorts('127.0.0.1', 1);
  const child = spawn(process.execPath, [serverFile, '--port', `${port}`], { stdio: 'ignore' });
  onTestFinished(() => void child.kill());
  const ask = (bytes: string): Promise<string> => text(connect(port, '127.0.0.1').end(bytes));
  const post = (body: string): Promise<string> =>
    ask(
      `POST /eureka/apps/a HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
    );
  await expect.poll(() => ask('not HTTP\r\n\r\n')).toMatch(/^HTTP\/1.1 400/);
  expect(await post(' '.repeat(17 << 20))).toContain('HTTP/1.1 413');
  const instance = {
    app: 'a',
    hostName: 'h',
    ipAddr: '10.9.0.1',
    dataCenterInfo: { name: 'MyOwn' },
  };
  expect(await post(JSON.stringify({ instance }))).toMatch(/ 100 .* 204 /s);
  expect(await post('{"instance": {"app": "a", "hostName": "h"}}')).toMatch(/ 400 .*lacks ipAddr/s);
  expect(await ask('GET / HTTP/1.0\r\n\r\n')).toContain('"instances":1');
});

test('a web page gets no answer', async () => {
  const [port] = await findFreePorts('127.0.0.1', 1);
  const child = spawn(process.execPath, [serverFile, '--port', `${port}`], { stdio: 'ignore' });
  onTestFinished(() => void child.kill());
  const ask = async (headers) =>
    (await fetch(`http://127.0.0.1:${port}/eureka/v2/apps`, { headers })).status;
  await expect.poll(() => ask({ accept: 'application/json' })).toBe(200);
  expect(await ask({ origin: 'http://page.example' })).toBe(403);
});
