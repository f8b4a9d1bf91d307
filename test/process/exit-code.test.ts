/** Only a verdict ends the command line with the code of one. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';
import { commandLineArguments } from '../support/cli/programs.ts';
import { LISTS, newFolder } from '../support/stacks/run.ts';

test.each([
  'process.exit(0)',
  'process.exit(1)',
  'await new Promise(() => {})',
  "setImmediate(() => { throw new Error('late'); }); await new Promise(() => {})",
])('a test file with %s is a harness error', async (text) => {
  const folder = newFolder();
  writeFileSync(join(folder, 'umpire.mjs'), text);
  expect(await runUmpire(folder, ['test', 'umpire.mjs'])).toEqual({
    exitCode: 5,
    output: expect.stringContaining('ended without a verdict'),
  });
});

test('a correct system passes with a limit of the address space', () => {
  const words = ['test', LISTS, '--workload', 'bootstrap', '--nodes', '1', '--time-limit', '1s'];
  const command = [process.execPath, ...commandLineArguments, ...words];
  const { status, stderr } = spawnSync(
    'sh',
    ['-c', 'ulimit -v 4000000; exec "$@"', 'sh', ...command],
    {
      cwd: newFolder(),
      encoding: 'utf8',
    },
  );
  expect(status, stderr).toBe(0);
});
