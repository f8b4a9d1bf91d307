/** The data of a service is kept up to its limit. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { keepServiceData, keptServices } from '../../../../src/harness/support/service-files.ts';

function kept(sizeBytes: number) {
  const run = mkdtempSync(join(tmpdir(), 'umpire-service-files-'));
  onTestFinished(() => rmSync(run, { recursive: true }));
  mkdirSync(join(run, 'data'));
  writeFileSync(join(run, 'data/rows'), 'abc');
  truncateSync(join(run, 'data/rows'), sizeBytes);
  keepServiceData(join(run, 'data'), join(run, 'services/db'), 'ls');
  return keptServices(run)[0];
}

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
