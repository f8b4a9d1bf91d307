import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runCommand } from '../../../../../src/server/runtime/admin/admin-commands.ts';

test('last_snapshot names the newest snapshot, also a compressed one', () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'umpire-snapshots-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  mkdirSync(join(dataDir, 'version-2'));
  for (const name of ['snapshot.f', 'snapshot.1a.gz', 'snapshot.2b.tmp']) {
    writeFileSync(join(dataDir, 'version-2', name), '');
  }
  const target = { status: () => ({ config: { dataDir }, isServing: true, mode: 'standalone' }) };
  expect(runCommand('last_snapshot', target)).toMatchObject({ zxid: '1a', error: null });
});
