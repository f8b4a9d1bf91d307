/** Services from an image that is made of this host's programs. */
import { beforeEach, expect, test } from 'vitest';
import { databaseImage } from '../support/container/database-image.ts';
import { engineMissing } from '../support/container/sandbox.ts';
import { runRow } from '../support/controls/run.ts';
import { lockRows } from '../support/controls/verdict-rows.ts';
import { LISTS, newFolder, runStack } from '../support/stacks/run.ts';

beforeEach(({ skip }) => skip(engineMissing !== undefined, engineMissing));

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
