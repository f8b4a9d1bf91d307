/** Finds an engine where the `docker` command finds it. The engines here are sockets that only report their version. */
import { createHash } from 'node:crypto';
import { linkSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { findEngine } from '../../../../../src/harness/world/container/docker.ts';
import {
  addressOf,
  enginePlaces,
} from '../../../../../src/harness/world/container/engine-address.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-engine-'));
const live = join(folder, 'live.sock');
const dead = join(folder, 'dead.sock');
const servers: Server[] = [];

async function listen(at: string | number): Promise<Server> {
  const server = createServer((_, response) => response.end('{"Version": "1.2.3"}'));
  servers.push(server);
  await new Promise<void>((ready) => server.listen(at, ready));
  return server;
}

let port = 0;

/** Windows has no socket files, and Umpire looks for no engine there. */
const isWindows = process.platform === 'win32';
const withSockets = test.skipIf(isWindows);

beforeAll(async () => {
  if (isWindows) return;
  await listen(live);
  port = ((await listen(0)).address() as AddressInfo).port;
  // What an engine leaves that was killed: a socket without a listener.
  const killed = await listen(join(folder, 'killed.sock'));
  linkSync(join(folder, 'killed.sock'), dead);
  await new Promise((closed) => killed.close(closed));
});

afterAll(() => {
  for (const server of servers) server.close();
  rmSync(folder, { recursive: true });
});

/** A directory as `docker context` keeps it. */
function configure(name: string, host: string | undefined): string {
  const directory = join(folder, `config-${name}`);
  const id = createHash('sha256').update(name).digest('hex');
  mkdirSync(join(directory, 'contexts/meta', id), { recursive: true });
  writeFileSync(join(directory, 'config.json'), JSON.stringify({ currentContext: name }));
  const meta = { Name: name, Endpoints: { docker: { Host: host } } };
  writeFileSync(join(directory, 'contexts/meta', id, 'meta.json'), JSON.stringify(meta));
  return directory;
}

const none = { DOCKER_CONFIG: join(folder, 'none') };

withSockets(
  'DOCKER_HOST names a socket, with unix:// or without, or a port of this machine',
  async () => {
    const elsewhere = { DOCKER_CONFIG: configure('dead', `unix://${dead}`) };
    const named = [`unix://${live}`, live, `tcp://127.0.0.1:${port}`, `localhost:${port}`];
    const hosts: unknown[] = [];
    for (const DOCKER_HOST of named) {
      const engine = await findEngine(enginePlaces({ ...elsewhere, DOCKER_HOST }));
      expect(engine).toMatchObject({ version: '1.2.3' });
      hosts.push((engine as { host: string }).host);
    }
    // The one form that testcontainers and the docker command read.
    expect(hosts).toEqual([
      ...[`unix://${live}`, `unix://${live}`],
      ...[`tcp://127.0.0.1:${port}`, `tcp://localhost:${port}`],
    ]);
  },
);

withSockets('the current context, and DOCKER_CONTEXT before it', async () => {
  const current = { DOCKER_CONFIG: configure('desktop', `unix://${live}`) };
  const found = { host: `unix://${live}` };
  expect(await findEngine(enginePlaces(current, [dead]))).toMatchObject(found);
  expect(await findEngine(enginePlaces({ ...current, DOCKER_CONTEXT: 'other' }, [live]))).toMatch(
    /^no Docker engine responds\. Tried the context "other": ENOENT/,
  );
  const byDefault = { ...current, DOCKER_CONTEXT: 'default' };
  expect(await findEngine(enginePlaces(byDefault, [live]))).toMatchObject(found);
});

withSockets('the engine that testcontainers prefers, where it answers', async () => {
  const HOME = mkdtempSync(join(folder, 'home-'));
  const prefer = (host: string) =>
    writeFileSync(join(HOME, '.testcontainers.properties'), `docker.host=x\ntc.host=${host}\n`);
  const places = () => enginePlaces({ ...none, HOME, DOCKER_HOST: live });
  prefer(`tcp://127.0.0.1:${port}`);
  expect(await findEngine(places())).toMatchObject({ host: `tcp://127.0.0.1:${port}` });
  prefer('tcp://127.0.0.1:1');
  expect(await findEngine(places())).toMatchObject({ host: `unix://${live}` });
  // testcontainers would use this engine, and this harness cannot.
  prefer('tcp://192.0.2.1:2375');
  expect(await findEngine(places())).toMatch(
    /tc\.host in ~\/\.testcontainers\.properties, tcp:\/\/192\.0\.2\.1:2375: it is another machine/,
  );
});

withSockets('a live socket behind dead ones', async () => {
  const places = enginePlaces(none, [dead, join(folder, 'none.sock'), live]);
  expect(await findEngine(places)).toMatchObject({ host: `unix://${live}` });
  const runtime = enginePlaces({ ...none, XDG_RUNTIME_DIR: '/run/user/7' });
  expect(runtime.map(({ host }) => host).slice(0, 2)).toEqual([
    '/var/run/docker.sock',
    '/run/user/7/docker.sock',
  ]);
});

withSockets('says what was tried, and why each failed', async () => {
  const missing = join(folder, 'none.sock');
  expect(await findEngine(enginePlaces(none, [dead, missing]))).toBe(
    `no Docker engine responds. Tried ${dead}: nothing listens there; ${missing}: there is no such socket`,
  );
  expect(await findEngine(enginePlaces(none, [missing]))).toMatch(/^no socket of Docker or Podman/);
  const remote = { DOCKER_CONFIG: configure('remote', 'ssh://me@far.example') };
  expect(await findEngine(enginePlaces(remote, [live]))).toMatch(
    /Tried the context "remote", ssh:\/\/me@far\.example: it is another machine/,
  );
});

test.each([
  ['tcp://[::1]:99', { host: '::1', port: 99 }],
  ['tcp://localhost', { host: 'localhost', port: 2375 }],
  ['tcp://10.0.0.5:2375', /another machine/],
  ['https://localhost:2376', 'https:// is not supported'],
  ['npipe:////./pipe/docker_engine', 'npipe:// is not supported'],
  ['tcp://a b', 'it is not an address'],
])('%s', (host, address) => {
  const found = addressOf(host);
  if (address instanceof RegExp) expect(found).toMatch(address);
  else expect(found).toEqual(address);
});
