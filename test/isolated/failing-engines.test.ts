/** An unusual engine is used if a run can work in it. Any other gives a reason to use processes. */

import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import Module from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { World } from '../../src/harness/interfaces/world.ts';
import { failureOf } from '../../src/harness/interfaces/world-error.ts';
import { promised } from '../../src/harness/support/promised.ts';
import { collectExits } from '../../src/harness/world/shared/listeners.ts';
import type { WorldPlan } from '../../src/jobs/engine/testbed.ts';
import { makeZooKeeperEngine } from '../../src/systems/zookeeper/engine.ts';
import type * as RealWorlds from '../../src/systems/zookeeper/hosts/real-worlds.ts';
import { KERNEL_CLOCKS, MockEngine, type Quirks } from '../support/container/mock-engine.ts';
import { rigCluster, WorldRig } from '../support/harness/world-rig.ts';

interface Host {
  readonly engine: MockEngine;
  readonly why: () => Promise<string | undefined>;
  readonly makeWorld: (zoo?: readonly string[]) => Promise<World>;
}

let copies = 0;

/** A Mac, so that no image is packed from this host, and an ordinary user. */
async function hostWith(quirks: Quirks, timeoutMs = ''): Promise<Host> {
  // The module remembers its engine, so each test gets a copy.
  const path = `../../src/systems/zookeeper/hosts/real-worlds.ts?copy=${++copies}`;
  const { whyNoContainers, makeRealWorld } = (await import(path)) as typeof RealWorlds;
  // esbuild has to find its binary before the platform changes.
  await import('esbuild').then(({ transform }) => transform(''));
  const folder = mkdtempSync(join(tmpdir(), 'umpire-mock-'));
  const engine = new MockEngine(quirks);
  await engine.listen(join(folder, 'engine.sock'));
  vi.stubEnv('HOME', folder);
  vi.stubEnv('XDG_CACHE_HOME', undefined);
  vi.stubEnv('DOCKER_HOST', `unix://${join(folder, 'engine.sock')}`);
  vi.stubEnv('UMPIRE_BASE_IMAGE', undefined);
  vi.stubEnv('UMPIRE_ENGINE_TIMEOUT_MS', timeoutMs);
  vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  vi.spyOn(process, 'getuid').mockReturnValue(501);
  vi.spyOn(process, 'getgid').mockReturnValue(20);
  onTestFinished(() => {
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
    engine.close();
    rmSync(folder, { recursive: true });
  });
  const plan: WorldPlan = { cluster: rigCluster, seed: '5eed', workload: 'register' };
  return {
    engine,
    why: () => whyNoContainers(() => {}),
    makeWorld: (zoo = []) =>
      makeRealWorld('container', makeZooKeeperEngine(new Map()), { ...plan, zoo }, () => {}),
  };
}

const start = (world: World): Promise<string | undefined> => promised(failureOf(world.start()));
const stop = (world: World): Promise<unknown> => promised(world.stop());

test('worlds that are made together share one pull, one build of each image and one trial', async () => {
  const { engine, why, makeWorld } = await hostWith({ lacksImages: true });
  const [reason, ...worlds] = await Promise.all([
    why(),
    makeWorld(),
    makeWorld(['ack-before-flush']),
  ]);
  await Promise.all(worlds.map(stop));
  expect(reason).toBeUndefined();
  expect(engine.asked.filter((line) => /^POST \/(images|build|networks)/.test(line))).toEqual([
    'POST /images/create',
    'POST /build',
    'POST /build',
    'POST /networks/create',
  ]);
});

test.each([
  ['an ordinary engine', [], '501:20', 'rw'],
  ['rootless Docker', ['name=seccomp,profile=builtin', 'name=rootless'], '0:0', 'rw'],
  ['Podman under SELinux', ['name=rootless', 'name=selinux'], '0:0', 'rw,z'],
  ['Podman that keeps ids', ['name=rootless'], '501:20', 'rw'],
  ['an engine that maps ids without saying so', [], '0:0', 'rw'],
])('servers can write their directories with %s', async (_, securityOptions, user, mode) => {
  const mayWrite = (as = '', bind = ''): boolean => as === user && bind.endsWith(`:${mode}`);
  const { engine, makeWorld } = await hostWith({ securityOptions, mayWrite });
  const world = await makeWorld();
  expect(await start(world)).toBeUndefined();
  const servers = [...engine.containers.values()].filter(({ Image }) => Image?.includes('server'));
  await stop(world);
  expect(
    servers.filter(({ User, HostConfig }) => mayWrite(User, HostConfig?.Binds?.[0])),
  ).toHaveLength(3);
});

test.each<[string, Quirks, RegExp, string?]>([
  ['is another program', { babbles: /version/ }, /is not a Docker engine/],
  [
    'has no base image',
    { lacksImages: true, fails: /images.create/ },
    /cannot be pulled.*out of order/,
  ],
  ['garbles a build', { lacksImages: true, babbles: /build/ }, /cannot be built/],
  [
    'fails in a build',
    { lacksImages: true, brokenBase: 'node:26-slim' },
    /exit code 100\n {2}E: no mirror$/,
  ],
  ['cannot describe itself', { fails: /info/ }, /engine.sock fails.*out of order/],
  ['makes no network', { fails: /networks.create/ }, /out of order/],
  ['starts only one container', { fails: /2-agent.start/ }, /out of order/],
  ['cannot pause', { fails: /pause/ }, /^docker pause.*out of order/],
  ['cannot cut a link', { links: 'always open' }, /^packet filter/],
  ['lets no user write', { mayWrite: () => false }, /501:20: cp: Permission denied.*0:0: cp/],
  ['isolates containers', { links: 'never open' }, /cannot reach each other/, '1200'],
  ['publishes no port', { publishesNothing: true }, /published port/, '1200'],
  ['never answers', { hangs: /ping/ }, /did not respond to GET ._ping/, '50'],
  ['hangs in a start', { hangs: /start/ }, /did not respond to POST .*start/, '600'],
  ['hangs in an answer', { stopsHalfway: /version/ }, /did not respond to GET .version/, '600'],
  [
    'hangs in a pull',
    { lacksImages: true, stopsHalfway: /images.create/ },
    /did not report progress/,
    '250',
  ],
  ['has a time limit that is not a number', {}, /UMPIRE_ENGINE_TIMEOUT_MS must be/, '1m'],
])(
  'an engine that %s gives a reason and keeps no container',
  async (_, quirks, reason, timeoutMs) => {
    const { engine, why } = await hostWith(quirks, timeoutMs);
    expect(await why()).toMatch(reason);
    expect([...engine.containers.keys()]).toEqual([]);
  },
);

test('an engine that shares only the home folder gets all its mounts from there', async () => {
  const isShared = (bind: string): boolean => bind.startsWith(`${process.env.HOME}/`);
  const { engine, makeWorld } = await hostWith({ mayWrite: (_, bind) => isShared(bind) });
  const world = await makeWorld(['ack-before-flush']);
  expect(await start(world)).toBeUndefined();
  const binds = [...engine.containers.values()].flatMap((one) => one.HostConfig?.Binds ?? []);
  await stop(world);
  expect(binds.map(isShared)).toEqual(Array(6).fill(true));
  expect(readdirSync(join(process.env.HOME ?? '', '.cache/umpire/runs'))).toEqual([]);
});

test('behind a mirror and a proxy, only the base is pulled, and builds get the proxy', async () => {
  const { engine, why } = await hostWith({ lacksImages: true });
  vi.stubEnv('TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX', 'mirror.invalid/hub/');
  vi.stubEnv('http_proxy', 'http://proxy.invalid:3128');
  expect(await why()).toBeUndefined();
  expect(engine.asked.filter((line) => line === 'POST /images/create')).toHaveLength(1);
  expect(engine.buildArguments[0]).toMatchObject({
    BASE_IMAGE: 'mirror.invalid/hub/node:26-slim',
    HTTP_PROXY: 'http://proxy.invalid:3128',
  });
});

test('a clock is compared with the kernel that its server runs on', async () => {
  const { engine, makeWorld } = await hostWith({});
  const rig = new WorldRig(await makeWorld());
  await start(rig.world);
  await rig.inject({ action: 'set-clock', node: 1, offsetMs: 3000 });
  const [, server] = [...engine.containers].find(([name]) => name.endsWith('-1')) ?? [];
  const directory = server?.HostConfig?.Binds?.[0]?.split(':')[0] as string;
  const { monotonicMs, wallMs } = KERNEL_CLOCKS;
  const event = { incarnation: 1, now: monotonicMs + 7, wallMs: wallMs + 3007 };
  writeFileSync(join(directory, 'trace.ndjson'), `${JSON.stringify(event)}\n`);
  const { wallOffsetMs } = await rig.probe({ probe: 'clock', node: 1 });
  await rig.stop();
  expect(wallOffsetMs).toBe(3000);
});

test('missing packages are a reason', async () => {
  const { why } = await hostWith({});
  const loader = Module as unknown as { _resolveFilename: (...args: unknown[]) => string };
  const resolve = loader._resolveFilename;
  vi.spyOn(loader, '_resolveFilename').mockImplementation((name, ...rest) =>
    resolve(name === 'dockerode' ? 'not-installed' : name, ...rest),
  );
  expect(await why()).toBe('dockerode is not installed: npm install dockerode@5');
});

test('a user who insists on containers gets advice', async () => {
  const { makeWorld } = await hostWith({ fails: /info/ });
  await expect(makeWorld()).rejects.toMatchObject({
    advice: expect.stringContaining('--world process'),
    why: expect.stringContaining('out of order'),
  });
});

test('a world whose server never ran reports that, and stops', async () => {
  const { engine, makeWorld } = await hostWith({ fails: /umpire-\w+-2.(start|kill)/ });
  const world = await makeWorld();
  const exits = collectExits(world);
  expect(await start(world)).toMatch(/out of order/);
  await stop(world);
  expect([...engine.containers.keys()]).toEqual([]);
  expect(exits).toEqual([]);
});
