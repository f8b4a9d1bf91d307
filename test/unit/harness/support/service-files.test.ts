/** The data of a service is kept up to its limit. */
import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import {
  keepServiceData,
  keptServices,
  removeServiceData,
  storeServiceData,
} from '../../../../src/harness/support/service-files.ts';

function scratch() {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-service-files-'));
  vi.stubEnv('XDG_CACHE_HOME', join(folder, 'cache'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  return folder;
}

function kept(sizeBytes: number, folder = scratch(), name = 'run') {
  const run = join(folder, name);
  mkdirSync(join(folder, 'data'));
  writeFileSync(join(folder, 'data/rows'), 'abc');
  truncateSync(join(folder, 'data/rows'), sizeBytes);
  keepServiceData(join(folder, 'data'), join(folder, 'held/db'), 'ls');
  storeServiceData(join(folder, 'held'), run);
  return keptServices(run)[0];
}

test('the store has only a script that leads to the data, which goes with its run', () => {
  const folder = scratch();
  const { data } = kept(3, folder);
  expect(readdirSync(join(folder, 'run/services/db'))).toEqual(['open.sh']);
  expect(`${execFileSync('sh', ['run/services/db/open.sh'], { cwd: folder })}`).toBe(
    'cache\nrun\n',
  );
  removeServiceData(folder);
  expect(existsSync(data)).toBe(false);
});

test('the data is in the store on request', () => {
  const folder = scratch();
  vi.stubEnv('UMPIRE_STORE_DATA', '1');
  expect(kept(3, folder).data).toBe(join(folder, 'run/services/db/data'));
});

test('the cache has the data of at most 16 runs', () => {
  const folder = scratch();
  for (let run = 0; run < 18; run++) kept(3, folder, `run-${run}`);
  expect(readdirSync(join(folder, 'cache/umpire/services'))).toHaveLength(16);
});

test('small data is kept with its script', () => {
  const { data, script } = kept(3);
  expect([readFileSync(join(data, 'rows'), 'utf8'), readFileSync(script, 'utf8')]).toEqual([
    'abc',
    'ls\n',
  ]);
});

test('data beyond the limit leaves only a note', () => {
  const { note, ...others } = kept(257e6);
  expect(readFileSync(note, 'utf8')).toBe('it has 257 MB, and the limit is 256 MB');
  expect(others).toEqual({ name: 'db' });
});

test('data that cannot be read leaves a note with the error', () => {
  const folder = scratch();
  writeFileSync(join(folder, 'data'), 'not a folder');
  keepServiceData(join(folder, 'data'), join(folder, 'held/db'), 'ls');
  expect(readFileSync(join(folder, 'held/db/not-kept.txt'), 'utf8')).toContain('ENOTDIR');
});

test('the script makes the empty folders again that an artifact has left out', () => {
  const folder = scratch();
  mkdirSync(join(folder, "data/main/it's empty"), { recursive: true });
  keepServiceData(join(folder, 'data'), join(folder, 'db'), 'ls db/data/main');
  execFileSync('find', ['db', '-type', 'd', '-empty', '-delete'], { cwd: folder });
  expect(`${execFileSync('sh', ['db/open.sh'], { cwd: folder })}`).toBe("it's empty\n");
});
