/** Users' Compose files, with both generations of Compose where the host has them. Each test leaves the user's data as it is. */

import { execFileSync } from 'node:child_process';
import { randomInt, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';
import { baseImage, engineMissing } from '../support/container/sandbox.ts';
import { SERVICE_FAULTS } from '../support/controls/service-faults.ts';
import { ECHOES, newFolder, runStack } from '../support/stacks/run.ts';

const { PATH, UMPIRE_TEST_COMPOSE } = process.env;
const FIRST = { DOCKER_BUILDKIT: '0' };
const SECOND = { ...FIRST, PATH: [UMPIRE_TEST_COMPOSE, PATH].filter(Boolean).join(':') };
const docker = (...args) => execFileSync('docker', args, { encoding: 'utf8' });
const SERVE = 'http.createServer((_, reply) => reply.end()).listen(8000)';
let image = '';

beforeEach(async ({ skip }) => {
  skip(engineMissing !== undefined, engineMissing);
  image ||= await baseImage();
});

const contentOf = (folder) =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .map((entry) => [join(entry.parentPath, entry.name), entry.isFile()])
    .map(([path, isFile]) => [path, isFile && readFileSync(path, 'utf8')]);

/** A project in which `disk` is a link to a canary outside of it. Neither may have changed when the test ends. */
function project(files) {
  const [folder, disk] = [newFolder(), newFolder()];
  writeFileSync(join(disk, 'rows'), 'mine');
  symlinkSync(disk, join(folder, 'disk'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const isOfUser = ([path]) => !path.endsWith('umpire.ts');
  const before = [folder, disk].flatMap(contentOf);
  onTestFinished(() => expect([folder, disk].flatMap(contentOf).filter(isOfUser)).toEqual(before));
  return { folder, disk, file: join(folder, 'umpire.mjs') };
}

const TEST_FILE = `import { checkStats } from 'umpire/checker';
  import { defineSystem, defineWorkload } from 'umpire/harness';
  const system = defineSystem({ compose: 'compose.yaml', nodes: ['n1'], open: (node) => node });
  async function read({ host, ports }) {
    if (!(await fetch('http://' + host + ':' + ports.client)).ok) throw new Error('HTTP error');
  }
  export const workload = defineWorkload(system, {
    name: 'pages', pauseMs: 100, draw: () => ({ f: 'read' }), operations: { read }, check: checkStats,
  });`;
const QUIET = '--nemesis none --concurrency 1';
/** The log of CI shows only the beginning of a wrong output. */
const verdictIn = (output) => /^\S+ [A-Z ]{4,} .*/m.exec(output)?.[0] ?? output;
const logOf = (run, name = 'servers/1/server.log') => readFileSync(run.file(name), 'utf8');

test('only the allowed port of the host is reached, and multicast and datagrams count as traffic', async () => {
  // The mocks listen on the host's address in a network of this test.
  const network = docker('network', 'create', `umpire-test-${randomUUID()}`).trim();
  onTestFinished(() => void docker('network', 'rm', network));
  const host = docker(
    'network',
    'inspect',
    '-f',
    '{{(index .IPAM.Config 0).Gateway}}',
    network,
  ).trim();
  const reached: string[] = [];
  const ports: number[] = [];
  for (const name of ['allowed', 'other']) {
    const mock = createServer(({ url }, response) => response.end(void reached.push(name + url)));
    await once(mock.listen(0, host), 'listening');
    onTestFinished(() => void mock.close());
    ports.push(mock.address().port);
  }
  const script = [
    { fault: 'partition-one', target: 1, afterMs: 500, forMs: 100 },
    { fault: 'metrics-pause', afterMs: 100, forMs: 100 },
  ];
  const common = `image: ${image}, volumes: ['.:/app:ro']`;
  const { file } = project({
    'umpire.mjs': TEST_FILE.replace(
      "nodes: ['n1']",
      `allowedAddresses: ['${host}:${ports[0]}'], nodes: ['n1', 'n2']`,
    ).replace('pauseMs: 100', `pauseMs: 100, script: ${JSON.stringify(script)}`),
    'node.cjs': `require('node:http').createServer((_, reply) => reply.end()).listen(8000);
      const socket = require('node:dgram').createSocket('udp4').on('error', () => {});
      socket.bind(5000, () => socket.addMembership('239.1.2.3'));
      setInterval(() => socket.send('a', 5000, process.env.TO, () => {}), 50);`,
    'call.mjs': `import dns from 'node:dns/promises';
      for (const port of [${ports}]) await fetch(\`http://${host}:\${port}/\${process.argv[2]}\`).catch(() => {});
      for (let count = 0; count < 20; count++)
        for (const name of ['stopped', 'bank.example']) await dns.lookup(name).catch(({ code }) => console.log(code));
      if (process.argv[2] === 'node') await import('./node.cjs');`,
    'compose.yaml': `services:
      job: { ${common}, command: node /app/call.mjs job }
      metrics: { ${common}, command: sleep 999 }
      n1:
        image: ${image}
        command: node /app/call.mjs node
        environment: [TO=239.1.2.3]
        volumes: ['.:/app:ro']
        expose: [8000]
        depends_on: { job: { condition: service_completed_successfully } }
      n2: { ${common}, command: node /app/node.cjs, environment: [TO=metrics], expose: [8000] }`,
  });
  const { output, run } = await runStack(file, '--concurrency 2', SECOND);
  expect(verdictIn(output)).toContain('PASS');
  expect(output).toContain('faults tested: 1 metrics-pause, 1 partition-one');
  expect(reached).toEqual(['allowed/job', 'allowed/node']);
  expect(output).toContain(`blocked connections to ${host}:${ports[1]}, bank.example.`);
  // A lookup that waited for its timeout would give EAI_AGAIN.
  expect(logOf(run).match(/ENOTFOUND/g)).toHaveLength(40);
});

test('the broken assertion of another service is a violation', async () => {
  const { file } = project({
    'umpire.mjs': TEST_FILE,
    'assert.cjs': `require('fs').writeFileSync(process.env.ANTITHESIS_SDK_LOCAL_OUTPUT, JSON.stringify({
      antithesis_assert: { hit: true, assert_type: 'always', condition: false, message: 'it holds' } }));`,
    'compose.yaml': `services:
      job: { image: ${image}, user: '999', command: [node, /assert.cjs], volumes: ['./assert.cjs:/assert.cjs:ro'] }
      n1:
        image: ${image}
        command: [node, -e, '${SERVE}']
        expose: [8000]
        depends_on: { job: { condition: service_completed_successfully } }`,
  });
  const { output } = await runStack(file, QUIET, SECOND);
  expect(verdictIn(output)).toContain('always("it holds") is false in job');
});

test('the file that init writes runs a project, which leaves nothing behind', async () => {
  const { folder } = project({
    'state/given': '',
    Dockerfile: `FROM ${image}\nCOPY app.cjs /`,
    'app.cjs': `const fs = require('fs');
      console.log(fs.readFileSync('/proc/self/mountinfo', 'utf8').match(/umpire-\\w+(?=_kept)/)[0], process.env.PRICE);
      if (fs.existsSync('/state/given')) fs.rmSync('/state/given'), process.exit(1);
      require('http').createServer((_, reply) => reply.end()).listen(8000);
      setInterval(() => fetch('http://my-db:8000').catch(() => {}), 100);`,
    'compose.yaml': `services:
      db:
        image: ${image}
        container_name: my-db
        command: [node, -e, '${SERVE}']
        expose: [8000]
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
  });
  const made = await runUmpire(folder, ['init', 'compose.yaml'], FIRST);
  expect(made.output).toContain('the nodes are app.');
  const options = '--nemesis kill,pause,reset,lose-reply --time-limit 6s';
  const { output, run } = await runStack(join(folder, 'umpire.ts'), options, FIRST);
  expect(verdictIn(output)).toMatch(/NOT EXERCISED.*checks no data yet/);
  expect(logOf(run)).toMatch(/^umpire-\w+ \$five\n.*its restart policy restarts it/);
  for (const list of ['ps -a', 'network ls', 'volume ls', 'images'])
    expect(docker(...list.split(' '))).not.toContain(logOf(run).split(' ')[0]);
});

test.each([
  ['first', FIRST],
  ['second', SECOND],
])('the %s Compose starts what `up --build` would, on copies', async (which, environment) => {
  const [base, subnet] = [`umpire-test-${randomUUID()}`, `10.231.${randomInt(256)}.0/24`];
  docker('tag', image, base);
  onTestFinished(() => void docker('rmi', base));
  docker('network', 'create', '--subnet', subnet, base);
  onTestFinished(() => void docker('network', 'rm', base));
  // Compose 1 has no secrets from variables.
  const secret = which === 'second' && UMPIRE_TEST_COMPOSE ? 'environment: WORD' : 'file: word';
  const { file, folder } = project({
    'umpire.mjs': TEST_FILE,
    '.env': 'WORD=secret\nCOMPOSE_PROFILES=seed\n',
    word: 'secret',
    'bound/rows': 'bound',
    'a $folder/rows': 'mine',
    'base/Dockerfile': `FROM ${image}\nENV BASE=new`,
    'app/Dockerfile': `ARG BASE\nFROM \${BASE}:latest\nCOPY app.cjs /`,
    'app/app.cjs': `const fs = require('fs');
      if (!fs.existsSync('/once')) fs.writeFileSync('/once', ''), process.exit(1);
      const read = (path) => fs.readFileSync(path, 'utf8');
      const { BASE, COMMIT, ZIP, FROM } = process.env;
      const files = ['/disk/rows', '/bound/rows', '/run/secrets/word', '/project/a $folder/rows'].map(read);
      console.log([BASE, COMMIT, ZIP, FROM, ...files, process.stdout.isTTY].join(' '));
      for (const path of ['/disk/rows', '/bound/rows']) fs.writeFileSync(path, 'overwritten');
      require('http').createServer((_, reply) => reply.end()).listen(8000);`,
    'compose.override.yml': 'services: { n1: { environment: { FROM: override } } }',
    'compose.yaml': `services:
  n1:
    build: { context: app, args: { BASE: ${base} } }
    command: node /app.cjs
    tty: true
    cap_add: [SYS_PTRACE]
    labels: [umpire.host-access=allow]
    expose: [8000]
    environment: { COMMIT: "1234e56", ZIP: "08540", FROM: base }
    secrets: [word]
    depends_on: { seed: { condition: service_completed_successfully } }
    deploy: { restart_policy: { condition: on-failure, max_attempts: 2 } }
    volumes: ['.:/project:ro', './disk:/disk', './missing:/missing:ro', 'bound:/bound']
  seed:
    build: base
    image: ${base}
    profiles: [seed]
    volumes: ['./a $$folder:/seeded']
    command: [node, -e, "fs.writeFileSync('/seeded/rows', 'seeded'); console.log('done')"]
  wipe: { image: ${image}, profiles: [tools], command: [sh, -c, 'exit 1'] }
secrets: { word: { ${secret} } }
volumes: { bound: { driver_opts: { type: none, o: bind, device: $HERE/bound } } }
networks: { default: { ipam: { config: [{ subnet: ${subnet} }] } } }`,
  });
  const { output, run } = await runStack(file, QUIET, { ...environment, HERE: folder });
  expect(verdictIn(output)).toContain('✓ PASS');
  expect(output).toContain('Warning: Compose: services.n1.cap_add has SYS_PTRACE.');
  expect(logOf(run)).toContain('\nnew 1234e56 08540 override mine bound secret seeded true\n');
  expect(run.readResult().environment['compose services']).toBe('n1, seed');
  expect(logOf(run, 'services/seed.log')).toBe('done\n');
  expect(docker('images', '-q', base)).toBe(docker('images', '-q', image));
});

test.each([
  ['ends', 'no', 'the service db failed: it ended with exit code 1'],
  ['keeps ending', 'always', ', and its restart policy restarts it'],
])('a database that %s is named, and its node is not blamed', async (_, restart, text) => {
  const { file } = project({
    'umpire.mjs': TEST_FILE.replace('pauseMs: 100', 'pauseMs: 100, progressMs: 15_000'),
    'db.cjs': `const fs = require('fs');
      const end = () => (fs.writeFileSync('/full', ''), console.log('no space left'), process.exit(1));
      if (fs.existsSync('/full')) end();
      let requests = 0;
      require('http').createServer((_, reply) => (++requests < 5 ? reply.end() : end())).listen(8000);`,
    'compose.yaml': `services:
  db: { image: ${image}, restart: '${restart}', command: node /db.cjs, volumes: ['./db.cjs:/db.cjs:ro'] }
  n1:
    image: ${image}
    expose: [8000]
    command: [node, -e, "http.createServer((_, r) => fetch('http://db:8000').then(() => r.end(), () => r.writeHead(503).end())).listen(8000)"]`,
  });
  const { output, exitCode, run } = await runStack(file, `${QUIET} --time-limit 4s`, SECOND);
  expect({ exitCode, output }).toEqual({ exitCode: 5, output: expect.stringContaining(text) });
  expect(output).toMatch(/no space left[\s\S]*services\/\*\.log/);
  expect(logOf(run, 'services/db.log')).toMatch(/^(no space left\n)+$/);
  expect(logOf(run, 'report.html')).toContain('no space left');
  expect((await runUmpire(run.path, ['check', '.', '--trust'])).output).toContain(text);
});

test('a service that a node dials gets the faults of `uses`, and one that none dials is left out', async () => {
  const faults = SERVICE_FAULTS.filter((fault) => fault !== 'power-loss').map((one) => `db-${one}`);
  const script = faults.map((fault) => ({
    fault,
    target: 1,
    afterMs: 100,
    forMs: 100,
    ...(fault === 'db-sigterm' && { params: { graceMs: 0 } }),
  }));
  const sources = ['echo.mjs', 'echo-client.mjs'].map((name) => [
    name,
    readFileSync(join(dirname(ECHOES), name), 'utf8'),
  ]);
  const common = `image: ${image}, volumes: ['.:/app:ro']`;
  const { file } = project({
    ...Object.fromEntries(sources),
    'umpire.mjs':
      `${TEST_FILE.replace('ports.client)', "ports.client + '/echo/1234')").replace('pauseMs: 100', 'pauseMs: 30, timeoutMs: 1000, script')}`.replace(
        'const system',
        `const script = ${JSON.stringify(script)};\n const system`,
      ),
    'compose.yaml': `services:
  db: { image: ${image}, volumes: ['.:/app:ro', /data], command: node /app/echo.mjs 0.0.0.0 9000, restart: always }
  idle: { ${common}, command: node /app/echo.mjs 0.0.0.0 9000 }
  n1: { ${common}, command: node /app/echo-client.mjs 0.0.0.0 8000 db 9000, expose: [8000], environment: [BUG=times-out] }`,
  });
  const scripted = await runStack(file, '--concurrency 2', SECOND);
  expect(verdictIn(scripted.output)).toContain('✓ PASS');
  expect(scripted.verified().map(({ kind }) => kind)).toEqual(faults);
  const drawn = file.replace('umpire.mjs', 'umpire.ts');
  writeFileSync(drawn, readFileSync(file, 'utf8').replace(', script', ''));
  const { output } = await runStack(drawn, '--concurrency 2 --without process,connection', SECOND);
  expect(output).toMatch(/faults tested: .*db-kill/);
  expect(output).toMatch(/idle-\S+ (was|were) not tested: no node used idle/);
});

test("the volumes of the user's container are refused", async () => {
  const name = `umpire-test-${randomUUID()}`;
  const { file, disk } = project({
    'umpire.mjs': TEST_FILE,
    'compose.yaml': `services:
  n1:
    image: ${image}
    expose: [8000]
    volumes_from: ['container:${name}']
    command: [node, -e, "fs.writeFileSync('/data/rows', 'overwritten'); ${SERVE}"]`,
  });
  docker('create', '--name', name, '-v', `${disk}:/data`, image, 'sh');
  onTestFinished(() => void docker('rm', '-f', name));
  const { output } = await runStack(file, QUIET, FIRST);
  expect(output).toContain(`services.n1.volumes_from has container:${name}`);
});
