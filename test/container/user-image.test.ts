/** `umpire test` with an image of the user. The image is made of this host's Redis and its libraries. */
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest';
import { RunDirectory } from '../../src/harness/store/store.ts';
import { type Engine, findEngine } from '../../src/harness/world/container/docker.ts';
import { followProgress } from '../../src/harness/world/container/engine-timeouts.ts';
import { runDecided, runUmpire } from '../support/cli/command-line.ts';
import { baseImage, engineMissing } from '../support/container/sandbox.ts';
import { runStack } from '../support/stacks/run.ts';

const REDIS = '/usr/bin/redis-server';
const file = join(import.meta.dirname, '../support/container/redis-image.mjs');
const folder = mkdtempSync(join(tmpdir(), 'umpire-user-image-'));
let image: string;

beforeEach(({ skip }) => {
  skip(engineMissing !== undefined, engineMissing);
  image = `umpire-test-${randomUUID()}`;
  vi.stubEnv('IMAGE', image);
});
afterEach(() => void vi.unstubAllEnvs());
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('an image without a shell gets verified faults, and its data is kept', async ({
  skip,
  onTestFinished,
}) => {
  skip(!existsSync(REDIS), 'redis-server is not installed');
  const { docker } = (await findEngine()) as Engine;
  const libraries = execFileSync('ldd', [REDIS], { encoding: 'utf8' }).match(/\/\S+/g) ?? [];
  const archive = join(folder, 'image.tar');
  execFileSync('tar', ['-chf', archive, REDIS, ...libraries], { stdio: 'ignore' });
  const changes = [
    `ENTRYPOINT ["${REDIS}"]`,
    'CMD ["/umpire/redis.conf"]',
    'USER 999',
    'WORKDIR /var/redis',
  ];
  await followProgress(await docker.importImage(archive, { repo: image, changes }));
  onTestFinished(async () => void (await docker.getImage(image).remove()));

  const { exitCode, output } = await runDecided(folder, ['test', file]);
  expect(exitCode, output).toBe(1);
  const run = new RunDirectory(join(folder, 'store/latest'));
  const { world, faults, checks } = run.readResult();
  expect(world).toBe('container');
  expect(
    checks.filter(({ verdict }) => verdict === 'violation').map(({ checker }) => checker),
  ).toEqual(['set-full']);
  expect(
    faults.filter((fault) => fault.verified && fault.healVerified).map(({ evidence }) => evidence),
  ).toEqual(['link 1→2 blocked, link 2→1 blocked', 'node 1 paused', 'node 2 dead', 'node 1 dead']);
  expect(statSync(run.file('nodes/1/data/appendonlydir')).uid).toBe(process.getuid?.());
  expect(output).toMatch(/^logs +store.*server\.log\ndata +store.*nodes$/m);
});

test('a kill inside a write reaches a program in a container', async () => {
  const IMAGE = await baseImage();
  const { run } = await runStack(join(file, '../saved-image.mjs'), '--world container', { IMAGE });
  expect(readFileSync(run.file('servers/1/server.log'), 'utf8')).toContain('found 0 bytes');
});

test('a missing image is named, and not pulled', async () => {
  const { exitCode, output } = await runUmpire(folder, ['test', file, '--world', 'container']);
  expect(output).toContain(`The Docker engine has no image ${image}. [image-missing]`);
  expect(exitCode).toBe(5);
});

test('the command of an image does not run on the host', async () => {
  const { exitCode, output } = await runUmpire(folder, ['test', file, '--world', 'process']);
  expect(output).toContain('Use --world container');
  expect(exitCode).toBe(64);
});
