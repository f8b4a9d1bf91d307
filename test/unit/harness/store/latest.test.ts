/** The newest run is stored and found where `latest` cannot be a symbolic link. */

import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { removeDanglingLatest } from '../../../../src/harness/store/latest-run.ts';
import { createRunDirectory, RunDirectory } from '../../../../src/harness/store/store.ts';
import { locateRun } from '../../../../src/jobs/stored/stored-run.ts';
import { scratchFolder, umpire, unpack } from '../../../support/cli/releases.ts';

/** Links fail as on Windows without the privilege. */
function createWithoutLinks(store: string): RunDirectory {
  const spy = vi.spyOn(fs, 'symlinkSync').mockImplementation(() => {
    throw Object.assign(new Error('operation not permitted'), { code: 'EPERM' });
  });
  syncBuiltinESMExports();
  try {
    return createRunDirectory(store, 'unlinked', 0);
  } finally {
    spy.mockRestore();
    syncBuiltinESMExports();
  }
}

test('commands find the run without a link, and a later run replaces it', async () => {
  const store = scratchFolder();
  const latest = join(store, 'latest');
  createRunDirectory(store, 'first', 0);
  const run = createWithoutLinks(store);
  fs.cpSync(unpack('ca8249e8', 'runs/lock'), run.path, { recursive: true });
  expect(fs.existsSync(latest)).toBe(false);
  expect(locateRun(join(latest, 'plan.json')).directory).toBe(run.path);
  expect((await umpire('check', latest)).exitCode).toBe(0);
  const last = createRunDirectory(store, 'last', 0);
  expect(fs.realpathSync(new RunDirectory(latest).path)).toBe(fs.realpathSync(last.path));
});

test('the pointer is removed only when its run is gone', () => {
  const store = scratchFolder();
  const run = createWithoutLinks(store);
  removeDanglingLatest(store);
  expect(fs.readdirSync(store).sort()).toEqual(['latest.txt', 'unlinked']);
  fs.rmSync(run.path, { recursive: true });
  removeDanglingLatest(store);
  expect(fs.readdirSync(store)).toEqual(['unlinked']);
});

test('a copied store in which latest is a directory takes new runs, and loses nothing', () => {
  const store = scratchFolder();
  const copied = new RunDirectory(store).write('latest/result.json', '{}');
  const run = createRunDirectory(store, 'new', 0);
  expect(new RunDirectory(join(store, 'latest')).path).toBe(run.path);
  expect(fs.existsSync(copied)).toBe(true);
});
