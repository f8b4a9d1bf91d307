/** A history that does not fit into memory has the verdict `unknown`. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { commandLineArguments } from '../support/cli/programs.ts';

test('a full heap is reported with advice, and a short history passes in the same heap', () => {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-memory-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const check = (count: number) => {
    const lines = Array.from({ length: count }, (_, id) => [
      '{"process":0,"type":"invoke","f":"generate"}',
      `{"process":0,"type":"ok","f":"generate","value":{"id":"${id}${'x'.repeat(10_000)}"}}`,
    ]);
    writeFileSync(join(folder, 'ids'), lines.flat().join('\n'));
    const command = [...commandLineArguments, 'check', 'ids', '--model', 'unique-ids', '--json'];
    return spawnSync(process.execPath, ['--max-old-space-size=64', ...command], {
      cwd: folder,
      encoding: 'utf8',
    });
  };
  expect(check(2).status).toBe(0);
  const { status, stdout, stderr } = check(6000);
  expect(stderr).toMatch(/^unknown: the check ran out of memory.*--max-old-space-size=\d+.*\n$/);
  expect(JSON.parse(stdout)).toMatchObject({ verdict: 'unknown' });
  expect(status).toBe(2);
});
