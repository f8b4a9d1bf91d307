/** MariaDB in a container: as a service of a Compose file, and as the `image` of `mysql()`. */
import { cpSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { projectRoot } from '../../src/build/installation.ts';
import { runUmpire } from '../support/cli/command-line.ts';
import { databaseImage, MARIADB } from '../support/container/database-image.ts';
import { engineMissing } from '../support/container/sandbox.ts';
import { newFolder, runStack } from '../support/stacks/run.ts';

const { PATH, UMPIRE_TEST_COMPOSE } = process.env;
const COMPOSE = { PATH: [UMPIRE_TEST_COMPOSE, PATH].filter(Boolean).join(':') };
const LEDGER = join(projectRoot, 'test/support/stacks/ledger');
let image = '';

beforeEach(async ({ skip }) => {
  skip(engineMissing !== undefined, engineMissing);
  image = await databaseImage(MARIADB);
});

test('init finds the database of a Compose file, which takes invariants and error faults', async () => {
  const folder = newFolder();
  cpSync(LEDGER, join(folder, 'app'), { recursive: true });
  writeFileSync(
    join(folder, 'compose.yaml'),
    `services:
  db:
    image: ${image}
    command: sh /app/mariadb.sh
    environment: { MARIADB_ROOT_PASSWORD: first, MYSQL_USER: shop, MYSQL_PASSWORD: second, MYSQL_DATABASE: sales }
    volumes: ['./app:/app:ro', /var/lib/mysql]
  api:
    image: docker.io/library/${image} # init takes no service with the image of a database
    command: node /app/app.mjs
    environment: { DATABASE_URL: 'mysql://shop:second@db/sales' }
    expose: [8000]
    volumes: ['./app:/app:ro', '${realpathSync(join(projectRoot, 'node_modules'))}:/node_modules:ro']`,
  );
  const init = await runUmpire(folder, ['init'], COMPOSE);
  expect(init.output).toContain('the nodes are api, with their data in db');
  const faults = ['db-read-only', 'db-terminate', 'db-full'];
  const script = JSON.stringify(faults.map((fault) => ({ fault, afterMs: 200, forMs: 300 })));
  const path = join(folder, 'umpire.ts');
  const text = readFileSync(path, 'utf8')
    .replace(/home: .*/, "pay: { method: 'POST', path: (id) => '/' + id },")
    .replace(/\/\/ 'each order.*/, "once: { exactlyOnce: 'SELECT reference FROM ledger' },")
    .replace('requests: {', `script: ${script}, pauseMs: 50, settleMs: 1000, requests: {`);
  writeFileSync(path, text);
  const { output, verified } = await runStack(path, '--concurrency 2', COMPOSE);
  expect(output).toContain('✓ PASS');
  expect(verified().map(({ kind }) => kind)).toEqual(faults);
});

test('a server in an image gets the result of a migration', async () => {
  const options = '--world process --nodes 1 --nemesis none --time-limit 300ms';
  const { output } = await runStack(join(LEDGER, 'umpire.mjs'), options, { IMAGE: image });
  expect(output).toContain('✓ PASS');
});
