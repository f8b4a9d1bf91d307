/** Compose files, and services from an image. All images are made of this host's programs. */
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { packHostBase } from '../../src/harness/world/container/image-base.ts';
import { runUmpire } from '../support/cli/command-line.ts';
import { engineMissing, openSandbox, type Sandbox } from '../support/container/sandbox.ts';
import { example, LISTS, newFolder, runStack } from '../support/stacks/run.ts';

const { PATH, UMPIRE_TEST_COMPOSE } = process.env;
const secondCompose = { PATH: [UMPIRE_TEST_COMPOSE, PATH].filter(Boolean).join(':') };
const docker = (...args: string[]) => execFileSync('docker', args, { encoding: 'utf8' });
let sandbox: Sandbox;

beforeEach(async ({ skip }) => {
  skip(engineMissing !== undefined, engineMissing);
  sandbox ??= await openSandbox();
});
afterAll(() => sandbox?.remove());

test('clients in Python reach a leader that is cut off, and get a stale read', async () => {
  const options = '--nemesis partition-one --concurrency 3';
  const { output } = await runStack(example('compose/stale-leader.ts'), options, {
    ...secondCompose,
    NODE_IMAGE: sandbox.images.base,
  });
  expect(output).toContain('Not linearizable');
});

test('the file that init writes runs a project, which leaves nothing behind', async () => {
  const folder = newFolder();
  mkdirSync(join(folder, 'state'));
  writeFileSync(join(folder, 'state/given'), '');
  writeFileSync(join(folder, 'Dockerfile'), `FROM ${sandbox.images.base}\nCOPY app.cjs /`);
  writeFileSync(
    join(folder, 'app.cjs'),
    `const fs = require('fs');
    console.log(fs.readFileSync('/proc/self/mountinfo', 'utf8').match(/umpire-\\w+(?=_kept)/)[0], process.env.PRICE);
    if (fs.existsSync('/state/given')) fs.rmSync('/state/given'), process.exit(1);
    require('http').createServer((_, reply) => reply.end()).listen(8000);
    setInterval(() => fetch('http://my-db').catch(() => {}), 100);`,
  );
  writeFileSync(
    join(folder, 'compose.yaml'),
    `services:
      db:
        image: ${sandbox.images.base}
        container_name: my-db
        command: [node, -e, 'http.createServer((_, reply) => reply.end()).listen(80)']
        expose: [80]
        healthcheck: { test: [CMD, ls], interval: 1s }
      app:
        build: .
        command: node /app.cjs
        environment: { PRICE: $$five }
        depends_on: { db: { condition: service_healthy } }
        restart: on-failure
        ports: ['127.0.0.1:1:8000']
        volumes: ['./state:/state', 'kept:/kept']
volumes: { kept: { name: umpire-test-${randomUUID()} } }`,
  );
  const environment = { DOCKER_BUILDKIT: '0' };
  expect((await runUmpire(folder, ['init', 'compose.yaml'], environment)).output).toContain(
    'the nodes are app.',
  );
  const { output, run } = await runStack(
    join(folder, 'umpire.ts'),
    '--nemesis kill,pause,reset,lose-reply --time-limit 6s',
    environment,
  );
  expect(output).toContain('✓ PASS');
  const log = readFileSync(run.file('servers/1/server.log'), 'utf8');
  expect(log).toMatch(/^umpire-\w+ \$five\n.*its policy starts it again/);
  expect(readdirSync(join(folder, 'state'))).toEqual(['given']);
  for (const list of ['ps -a', 'network ls', 'volume ls', 'images'])
    expect(docker(...list.split(' '))).not.toContain(log.split(' ')[0]);
});

test('PostgreSQL and Redis run from an image, and come back after their faults', async () => {
  const image = await packHostBase(sandbox.engine.docker, {
    name: `test-${randomUUID()}`,
    needed: ['sh', 'rm', 'locale', 'redis-server', 'redis-check-aof'],
    wanted: [],
    trees: [
      ...['bin/postgres', 'bin/initdb', 'lib/plpgsql.so', 'lib/dict_snowball.so'].map(
        (file) => `/usr/lib/postgresql/*/${file}`,
      ),
      ...['/usr/share/postgresql', '/usr/share/zoneinfo/Etc', '/etc/passwd'],
    ],
  });
  onTestFinished(() => void docker('rmi', image));
  const { output, verified } = await runStack(LISTS, '--workload images --nodes 1', {
    IMAGE: image,
  });
  expect(output).toContain('✓ PASS');
  expect(verified().map(({ kind }) => kind)).toEqual(['db-power-loss', 'queue-kill']);
});
