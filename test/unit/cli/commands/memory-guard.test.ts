import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { needsGuard } from '../../../../src/cli/commands/check/memory-guard.ts';

test('only the check of a small file runs without a second process', () => {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-guard-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'history.ndjson');
  writeFileSync(file, '{}');
  expect(needsGuard(['check', file, '--model', 'queue'])).toBe(false);
  // The size of a stored run, of an index's histories and of a pipe is not known.
  expect(needsGuard(['check', folder])).toBe(true);
  expect(needsGuard(['check', '--index', file])).toBe(true);
  expect(needsGuard(['check', '-', '--model', 'queue', '--html', file])).toBe(true);
  truncateSync(file, 10_000_000);
  expect(needsGuard(['check', file, '--model', 'queue'])).toBe(true);
});
