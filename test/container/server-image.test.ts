/** The image for users and its Compose file, in docker/server. Only the base of the image and the ports are others here. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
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

/** Each health check starts Node.js in the container. */
const HEALTH = { interval: 1000, timeout: 300_000 };

interface Service {
  image: string;
  build?: { context: string; dockerfile: string; args?: Record<string, string> };
  ports?: string[];
}

describe.skipIf(missing !== undefined)(`the server's image${title}`, () => {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-compose-'));
  const project = folder.split('-').at(-1)?.toLowerCase() ?? '';
  const image = `umpire-try-${project}`;
  const run = (program: readonly string[], ...words: string[]): string => {
    const [name = '', ...first] = program;
    const { status, stdout, stderr } = spawnSync(name, [...first, ...words], { encoding: 'utf8' });
    if (status !== 0) throw new Error(`${name} ${words.join(' ')}: ${stderr}${stdout}`);
    return stdout;
  };
  const docker = (...words: string[]): string => run(['docker'], ...words).trim();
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
    act('build');
  });
  afterAll(() => {
    act('down', '--volumes', '--timeout', '5');
    docker('rmi', image);
    rmSync(folder, { recursive: true, force: true });
  });

  test('it serves without rights, with variables, and stops cleanly', async () => {
    const name = `${image}-alone`;
    onTestFinished(() => void spawnSync('docker', ['rm', '-fv', name]));
    const variables = [
      'ZOO_TICK_TIME=700',
      'ZOO_4LW_COMMANDS_WHITELIST=ruok',
      'JVMFLAGS=-Dzookeeper.extendedTypesEnabled=true',
    ];
    // The server finds a zoo.cfg that exists, as if it were mounted. Until it runs, `status` fails.
    const script = ['sh', '-c', 'zkServer.sh status || exec zkServer.sh start-foreground'];
    docker(
      'run',
      '-d',
      '--name',
      name,
      ...variables.flatMap((one) => ['-e', one]),
      image,
      ...script,
    );
    const format = '{{json .Config.Healthcheck.Test}}';
    const [, ...check] = JSON.parse(docker('inspect', '-f', format, name)) as string[];
    await expect.poll(() => spawnSync('docker', ['exec', name, ...check]).status, HEALTH).toBe(0);
    const seen = "[process.getuid(), fs.readFileSync('/conf/zoo.cfg', 'utf8')].join()";
    expect(docker('exec', name, 'node', '-p', seen)).toMatch(/^1000,[\s\S]*^tickTime=700$/m);
    expect(docker('exec', name, 'zkServer.sh', 'status')).toMatch(/^Mode: standalone$/m);
    // A published port reaches the container's own address, and not its loopback.
    const address = docker(
      'inspect',
      '-f',
      '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}',
      name,
    );
    const ask = `fetch('http://${address}:8080/commands/ruok').then((one) => console.log(one.status))`;
    expect(docker('exec', name, 'node', '-e', ask)).toBe('200');
    // Only the flag allows a TTL.
    const create = ['zkCli.sh', '-server', '127.0.0.1:2181', 'create', '-t', '9000', '/a'];
    expect(docker('exec', name, ...create)).toContain('/a');
    docker('stop', '--time', '60', name);
    expect(docker('inspect', '-f', '{{.State.ExitCode}}', name)).toBe('0');
  });

  test('three servers become healthy, without rights, and keep their data', async () => {
    act('up', '-d');
    const ids = act('ps', '-q').trim().split('\n');
    expect(ids).toHaveLength(3);
    const inspect = (id: string, format: string) => docker('inspect', '-f', format, id);
    const untilHealthy = async (): Promise<void> => {
      for (const id of ids) {
        const [, ...check] = JSON.parse(
          inspect(id, '{{json .Config.Healthcheck.Test}}'),
        ) as string[];
        await expect.poll(() => spawnSync('docker', ['exec', id, ...check]).status, HEALTH).toBe(0);
      }
    };
    await untilHealthy();
    const owner = docker('exec', ids[0] ?? '', 'node', '-p', 'process.getuid()');
    expect(owner).toBe('1000');
    const addresses = (): string =>
      ids
        .map((id) => inspect(id, '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}'))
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
