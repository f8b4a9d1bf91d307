/** `bench/server/main.ts` with a Valgrind that fails. CI must not take a count that failed for a good one. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';

const folder = mkdtempSync(join(tmpdir(), 'umpire-count-test-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Runs the command with a Valgrind that writes no counts and exits with `valgrindCode`. */
function count(valgrindCode: number, option: string) {
  for (const name of ['valgrind', 'vgdb']) {
    writeFileSync(join(folder, name), `#!/bin/sh\nexit ${valgrindCode}\n`, { mode: 0o755 });
  }
  return spawnSync(process.execPath, ['--import', 'tsx', 'bench/server/main.ts', option], {
    encoding: 'utf8',
    env: { ...process.env, PATH: folder },
  });
}

describe('the count of instructions', () => {
  // With --record the command counts on every version of Node.js.
  it.each([
    [3, 'The counted program ended with 3'],
    [0, 'Valgrind left 0 counts'],
  ])('fails if Valgrind exits with %i and leaves no counts', (valgrindCode, message) => {
    const { status, stderr } = count(valgrindCode, '--record');
    expect(stderr).toContain(message);
    expect(status).toBe(1);
  });

  it('refuses an unknown option', () => {
    const { status, stdout } = count(0, '--recrod');
    expect(stdout).toContain('--recrod is not an option');
    expect(status).toBe(64);
  });
});
