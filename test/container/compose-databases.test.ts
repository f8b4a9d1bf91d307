/** An application with replicas, PostgreSQL and Redis in one Compose file. */
import { execFileSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { projectRoot } from '../../src/build/installation.ts';
import { runUmpire } from '../support/cli/command-line.ts';
import { databaseImage } from '../support/container/database-image.ts';
import { engineMissing } from '../support/container/sandbox.ts';
import { newFolder, runStack } from '../support/stacks/run.ts';

const { PATH, UMPIRE_TEST_COMPOSE } = process.env;
const COMPOSE = { PATH: [UMPIRE_TEST_COMPOSE, PATH].filter(Boolean).join(':') };
const PASSWORD = 'open "sesame" 4711';
const ORDERS = join(projectRoot, 'test/support/stacks/orders');
let image = '';

beforeEach(async ({ skip }) => {
  skip(engineMissing !== undefined, engineMissing);
  image = await databaseImage();
});

/** Returns the test file that `init` writes, with a request, an invariant and a script of these faults, if there are any. */
async function testFile(faults: readonly string[], forMs = 400): Promise<string> {
  const folder = newFolder();
  cpSync(ORDERS, folder, { recursive: true });
  writeFileSync(join(folder, 'password'), `${PASSWORD}\n`);
  writeFileSync(join(folder, 'passwd'), 'postgres:x:999:999::/:/bin/sh\n');
  const modules = `${realpathSync(join(projectRoot, 'node_modules'))}:/node_modules:ro`;
  writeFileSync(
    join(folder, 'compose.yaml'),
    `services:
  db:
    image: ${image}
    user: '999'
    command: sh /postgres.sh
    environment: { POSTGRES_USER: shop, POSTGRES_DB: sales, POSTGRES_PASSWORD_FILE: /run/secrets/password, PGDATA: /tmp/rows }
    secrets: [password]
    networks: [back]
    volumes: ['./postgres.sh:/postgres.sh:ro', './passwd:/etc/passwd:ro', /var/lib/postgresql]
  cache:
    image: ${image}
    working_dir: /tmp
    command: [sh, -c, 'redis-server --protected-mode no --requirepass "$$WORD"']
    environment: { WORD: '${PASSWORD}' }
  api:
    image: docker.io/library/${image} # init takes no service with the image of a database
    command: node /app.cjs
    environment: { PGHOST: db, PGUSER: shop, PGDATABASE: sales, PGPASSWORD: '${PASSWORD}', BUG: , JOBS: }
    expose: [8000]
    networks: [default, back]
    volumes: ['./app.cjs:/app.cjs:ro', '${modules}']
    deploy: { replicas: 2 }
  worker:
    image: docker.io/library/${image}
    command: node /worker.cjs
    environment: { PGHOST: db, PGUSER: shop, PGDATABASE: sales, PGPASSWORD: '${PASSWORD}', CRASH: , JOBS: }
    networks: [default, back]
    volumes: ['./worker.cjs:/worker.cjs:ro', '${modules}']
networks: { back: { internal: true } }
secrets: { password: { file: password } }`,
  );
  const { output } = await runUmpire(folder, ['init'], COMPOSE);
  expect(output).toContain('the nodes are api, with their data in ');
  const path = join(folder, 'umpire.ts');
  const script = faults.map((fault) => ({ fault, afterMs: 200, forMs }));
  const choice = faults.length > 0 ? `script: ${JSON.stringify(script)}` : 'atomic: true';
  const text = readFileSync(path, 'utf8')
    .replace(/home: .*/, "order: { method: 'POST', path: (id) => '/' + id },")
    .replace("// 'each order", "'each order")
    .replace('requests: {', `${choice}, settleMs: 1000, requests: {`);
  writeFileSync(path, text);
  return path;
}

test('a correct application passes the errors of both databases, and the pass names what they did not get', async () => {
  const faults = [
    ...['read-only', 'cancel', 'terminate', 'full', 'kill'].map((fault) => `db-${fault}`),
    ...['read-only', 'terminate', 'full'].map((fault) => `cache-${fault}`),
    'worker-kill',
  ];
  const { output, run, verified } = await runStack(
    await testFile(faults),
    '--concurrency 2',
    COMPOSE,
  );
  expect(output).toContain('✓ PASS');
  expect(verified().map(({ kind }) => kind)).toEqual(faults);
  expect(run.readResult().environment.servers).toBe('1: api, 2: api, 3: worker');
  expect(output).toMatch(/db got no db-power-loss[^,]*,[^,]*$/m);
  expect(output).toContain('no cache-kill or cache-sigterm');
});

test('an order that a read-only server refused is lost, and the data of both databases opens', async () => {
  const file = await testFile(['db-read-only'], 2000);
  // This run has the host's own Compose, which may be of the first generation.
  const environment = { BUG: '1', UMPIRE_STORE_DATA: '1' };
  const { output, run } = await runStack(file, '--concurrency 2', environment);
  expect(output).toMatch(/VIOLATION[\s\S]*each order is stored once[\s\S]*db\/open\.sh/);
  const open = (name: string, ...words: string[]): number =>
    Number(execFileSync('sh', [run.file(`services/${name}/open.sh`), ...words]));
  const stored = open('db', '-Atc', 'SELECT count(*) FROM orders');
  expect(stored).toBeGreaterThan(0);
  expect(open('cache', 'get', 'orders')).toBeGreaterThan(stored);
  const withPassword = readdirSync(run.path, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((path) => readFileSync(path).includes('sesame'));
  expect(withPassword).toEqual([]);
  expect(output).not.toContain('sesame');
});

test('the cases of a default run follow a job from Redis to a worker, and find that it is half done', async () => {
  // Only db-reset is left for the cases.
  const without =
    'kill,worker-kill,db-lose-reply,db-delay,cache-reset,cache-lose-reply,cache-delay';
  const options = `--concurrency 2 --time-limit 60s --without ${without}`;
  const { output, run } = await runStack(await testFile([]), options, { ...COMPOSE, JOBS: '1' });
  expect(run.readResult().sentence).toMatch(/^Not atomic: order is half done/);
  expect(output).toMatch(/INSERT INTO invoices[\s\S]*never arrives: the connection is reset/);
  expect(output).not.toContain('sesame');
});

test('the crash of a worker is a violation', async () => {
  const environment = { ...COMPOSE, CRASH: '1' };
  const { output } = await runStack(
    await testFile(['worker-pause']),
    '--concurrency 2',
    environment,
  );
  expect(output).toMatch(/Crash: node 3 \(worker\) crashed .* the worker is broken/);
});

test.each([
  ['api: { build: ., expose: [80] }', 'the nodes run `node a.js`'],
  ['db: { image: postgres }', 'the nodes run `node a.js`'],
  ['api: { build: ., expose: [80], depends_on: [db] }, db: { image: postgres }', 'nodes are api'],
])('beside a package.json, init takes only a whole Compose file: %s', async (services, found) => {
  const folder = newFolder();
  const manifest = { scripts: { start: 'node a.js' }, dependencies: { pg: '8' } };
  writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest));
  writeFileSync(join(folder, 'Dockerfile'), 'FROM scratch');
  writeFileSync(join(folder, 'compose.yaml'), `services: { ${services} }`);
  expect((await runUmpire(folder, ['init'], COMPOSE)).output).toContain(found);
});
