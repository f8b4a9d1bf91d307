/** A short simulated run from end to end, through the command line. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-smoke-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('a simulated lock survives faults, and its replay is exact', async () => {
  const run = await runUmpire(folder, [
    ...[
      'run',
      '--world',
      'simulation',
      '--workload',
      'lock',
      '--nemesis',
      'partition-one,power-loss',
    ],
    ...['--nodes', '3', '--seed', '5eed', '--time-limit', '3s'],
  ]);
  expect(run.output).toMatch(/PASS .* [1-9]\d* faults? verified/);
  expect(run.exitCode).toBe(0);
  const replayed = await runUmpire(folder, ['replay', 'store/latest']);
  expect([replayed.exitCode, replayed.output]).toEqual([0, expect.stringContaining('bit by bit')]);
});
