/** Services from an image that is made of this host's programs. */
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { packHostBase } from '../../src/harness/world/container/image-base.ts';
import { engineMissing, openSandbox, type Sandbox } from '../support/container/sandbox.ts';
import { runRow } from '../support/controls/run.ts';
import { lockRows } from '../support/controls/verdict-rows.ts';
import { LISTS, newFolder, runStack } from '../support/stacks/run.ts';

const docker = (...args: string[]) => execFileSync('docker', args, { encoding: 'utf8' });
let sandbox: Sandbox;

beforeEach(async ({ skip }) => {
  skip(engineMissing !== undefined, engineMissing);
  sandbox ??= await openSandbox();
});

let image: string | undefined;
afterAll(() => void (image && docker('rmi', image)));

async function databaseImage(): Promise<string> {
  image ??= await packHostBase(sandbox.engine.docker, {
    name: `test-${randomUUID()}`,
    needed: ['sh', 'rm', 'sed', 'locale', 'redis-server', 'redis-check-aof'],
    wanted: [],
    trees: [
      ...[
        'bin/postgres',
        'bin/initdb',
        'bin/pg_dump',
        'bin/pg_dumpall',
        'bin/pg_restore',
        'lib/plpgsql.so',
        'lib/dict_snowball.so',
      ].map((file) => `/usr/lib/postgresql/*/${file}`),
      ...['/usr/share/postgresql', '/usr/share/zoneinfo/Etc', '/etc/passwd'],
    ],
  });
  return image;
}

test('PostgreSQL and Redis run from an image, and come back after their faults', async () => {
  const { output, verified } = await runStack(LISTS, '--workload images --nodes 1', {
    IMAGE: await databaseImage(),
  });
  expect(output).toContain('✓ PASS');
  expect(verified().map(({ kind }) => kind)).toEqual(['db-power-loss', 'queue-kill']);
});

test('a migration is dumped inside of the image', async () => {
  const row = {
    ...{ test: 'ids', module: 'first-start.mjs', app: { table: 'pets' }, settings: {} },
    ...{ world: 'process', hasNoFaults: true, timeLimitMs: 1000, argv: ['--nodes', '1'] },
    migrate: ['psql', '-c', 'CREATE TABLE pets (name TEXT)'],
    image: await databaseImage(),
  };
  const { verdict, sentence } = await runRow(row, newFolder());
  expect(verdict, sentence).toBe('pass');
});

test.for(lockRows.slice(0, 2))('with an image, $title', async (row) => {
  const real = { ...row, world: 'process', image: await databaseImage() };
  const { verdict, sentence, reasons } = await runRow(real, newFolder());
  expect([`${verdict}: ${sentence}`, ...reasons].join('\n')).toMatch(row.expected);
});
