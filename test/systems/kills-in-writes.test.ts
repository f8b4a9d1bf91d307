/** A kill can fall between two system calls that follow each other at once. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runStack } from '../support/stacks/run.ts';

const FILE = join(import.meta.dirname, '../support/stacks/saved-test.mjs');
const ONE = '--nodes 1 --concurrency 1 --shrink-budget 0';

test.each(['simulation', 'process'])(
  'it empties a file that is saved in place, in the world %s',
  async (world) => {
    const { run } = await runStack(FILE, `--workload in-place --world ${world} ${ONE}`);
    expect(run.readResult().reasons.join()).toContain('the file is not empty');
  },
);

test('a file that is saved by a rename survives it', async () => {
  const { output, run } = await runStack(FILE, `--workload renamed ${ONE}`);
  expect(output).toContain('✓ PASS');
  expect(readFileSync(run.file('servers/1/server.log'), 'utf8')).toMatch(
    /umpire: killed at change \d of its files/,
  );
});

test('the default run has such kills', async () => {
  const { run } = await runStack(
    FILE,
    `--workload drawn --world simulation ${ONE} --without power-loss --time-limit 40s`,
  );
  expect(run.readPlan().faults.filter(({ params }) => params.afterChanges > 0)).not.toEqual([]);
  expect(run.readResult().reasons.join()).toContain('the file is not empty');
});
