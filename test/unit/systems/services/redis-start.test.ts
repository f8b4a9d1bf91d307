/** The script that starts Redis, with a server that only prints its arguments. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { START } from '../../../../src/systems/services/redis.ts';

test('Redis loads the modules that the entry point of the official image would load', () => {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-redis-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'data'));
  writeFileSync(join(folder, 'redis-server'), '#!/bin/sh\necho "$@"', { mode: 0o755 });
  writeFileSync(join(folder, 'json.so'), 'module', { mode: 0o755 });
  writeFileSync(join(folder, 'empty.so'), '', { mode: 0o755 });
  writeFileSync(join(folder, 'disabled.so'), 'module', { mode: 0o644 });
  const argumentsWith = (modules: string): string =>
    execFileSync('/bin/sh', ['-c', START, 'sh', folder, modules], {
      env: { PATH: folder },
      encoding: 'utf8',
    }).trim();
  expect(argumentsWith(folder)).toBe(`../redis.conf --loadmodule ${folder}/json.so`);
  expect(argumentsWith(join(folder, 'missing'))).toBe('../redis.conf');
  expect(argumentsWith('')).toBe('../redis.conf');
});
