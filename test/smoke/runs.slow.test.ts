/** A short run from end to end, through the command line, on three real servers. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runDecided, runUmpire } from '../support/cli/command-line.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-smoke-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

// Windows has no world of real processes.
test.skipIf(process.platform === 'win32')(
  'a register on real processes survives a kill, and its stored run passes again',
  async () => {
    const run = await runDecided(folder, [
      ...['run', '--world', 'process', '--workload', 'register', '--nemesis', 'kill'],
      ...['--nodes', '3', '--seed', '5eed', '--time-limit', '5s'],
    ]);
    expect(run.output).toMatch(/PASS .* [1-9]\d* faults? verified/);
    expect(run.exitCode).toBe(0);
    const checked = await runUmpire(folder, ['check', 'store/latest']);
    expect(checked.exitCode, checked.output).toBe(0);
  },
);
