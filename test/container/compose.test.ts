/** docker/server/compose.yaml starts three servers. Only the base of their image and their ports are others here. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { toText, ZooKeeper } from '../../src/api/client.ts';
import { projectRoot } from '../../src/build/installation.ts';
import { findCompose } from '../../src/harness/world/container/compose/compose-file.ts';
import { engineMissing } from '../support/container/sandbox.ts';
import { makeServerContext } from '../support/container/server-context.ts';

const compose = findCompose();
const missing =
  engineMissing ?? (compose === undefined ? 'apt-get install docker-compose' : undefined);
const title = missing === undefined ? '' : ` (not here: ${missing})`;
if (missing !== undefined) console.log(`compose file: skipped: ${missing}`);

interface Service {
  image: string;
  build?: { context: string; dockerfile: string; args?: Record<string, string> };
  ports?: string[];
}

describe.skipIf(missing !== undefined)(`the compose file${title}`, () => {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-compose-'));
  const project = folder.split('-').at(-1)?.toLowerCase() ?? '';
  const image = `umpire-try-${project}`;
  const run = (program: readonly string[], ...words: string[]): string => {
    const [name = '', ...first] = program;
    const { status, stdout, stderr } = spawnSync(name, [...first, ...words], { encoding: 'utf8' });
    if (status !== 0) throw new Error(`${name} ${words.join(' ')}: ${stderr}${stdout}`);
    return stdout;
  };
  const act = (...words: string[]) =>
    run(compose ?? [], '-p', project, '-f', join(folder, 'compose.yaml'), ...words);

  beforeAll(async () => {
    const { dockerfile, context, base } = await makeServerContext(folder);
    const text = readFileSync(join(projectRoot, 'docker/server/compose.yaml'), 'utf8');
    const file = parse(text, { merge: true }) as { services: Record<string, Service> };
    for (const service of Object.values(file.services)) {
      // The ports of this machine may be taken.
      delete service.ports;
      service.image = image;
      service.build &&= { context, dockerfile, args: { BASE_IMAGE: base } };
    }
    writeFileSync(join(folder, 'compose.yaml'), stringify(file, { aliasDuplicateObjects: false }));
  });
  afterAll(() => {
    act('down', '--volumes', '--timeout', '5');
    run(['docker'], 'rmi', image);
    rmSync(folder, { recursive: true, force: true });
  });

  test('three servers become healthy, without rights, and keep their data', async () => {
    act('up', '-d', '--build');
    const ids = act('ps', '-q').trim().split('\n');
    expect(ids).toHaveLength(3);
    const inspect = (id: string, format: string) => run(['docker'], 'inspect', '-f', format, id);
    const untilHealthy = async (): Promise<void> => {
      for (const id of ids) {
        const [, ...check] = JSON.parse(
          inspect(id, '{{json .Config.Healthcheck.Test}}'),
        ) as string[];
        await expect
          .poll(() => spawnSync('docker', ['exec', id, ...check]).status, { timeout: 300_000 })
          .toBe(0);
      }
    };
    await untilHealthy();
    const owner = run(['docker'], 'exec', ids[0] ?? '', 'node', '-p', 'process.getuid()');
    expect(owner).toBe('1000\n');
    const addresses = (): string =>
      ids
        .map((id) => inspect(id, '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}').trim())
        .map((address) => `${address}:2181`)
        .join();
    const writer = await ZooKeeper.connect(addresses(), { connectTimeoutMs: 300_000 });
    await writer.create('/kept', 'yes');
    await writer.close();
    act('restart');
    await untilHealthy();
    const reader = await ZooKeeper.connect(addresses(), { connectTimeoutMs: 300_000 });
    expect(toText((await reader.getData('/kept')).data)).toBe('yes');
    await reader.close();
  });
});
