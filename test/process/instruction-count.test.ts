/** `tools/bench/server/main.ts` with a Valgrind that fails. CI must not take a count that failed for a good one. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import recorded from '../../tools/bench/server/recorded.json' with { type: 'json' };

const folder = mkdtempSync(join(tmpdir(), 'umpire-count-test-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Runs the command with a Valgrind that writes no counts and exits with `valgrindCode`. */
function count(valgrindCode: number, option: string, nodeArguments: readonly string[] = []) {
  for (const name of ['valgrind', 'vgdb']) {
    writeFileSync(join(folder, name), `#!/bin/sh\nexit ${valgrindCode}\n`, { mode: 0o755 });
  }
  const argv = [...nodeArguments, '--import', 'tsx', 'tools/bench/server/main.ts', option];
  return spawnSync(process.execPath, argv, {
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

  it.each([
    [recorded.node, 'Another', 77, 'this is Another'],
    ['v20.0.0', recorded.processor, 77, 'this is v20.0.0'],
    [recorded.node, recorded.processor, 1, 'Instructions for one request'],
  ])('with Node.js %s on the processor %s exits with %i', (version, model, exitCode, message) => {
    const host = join(folder, 'host.cjs');
    writeFileSync(
      host,
      `require('node:os').cpus = () => [{ model: '${model}' }];
      Object.defineProperty(process, 'version', { value: '${version}' });`,
    );
    const { status, stdout } = count(3, '--if-comparable', ['--require', host]);
    expect([status, stdout]).toEqual([exitCode, expect.stringContaining(message)]);
  });

  it('refuses an unknown option', () => {
    const { status, stdout } = count(0, '--recrod');
    expect(stdout).toContain('--recrod is not an option');
    expect(status).toBe(64);
  });
});
