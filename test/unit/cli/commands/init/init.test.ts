/** `umpire init` writes only files that can be loaded. */
import { spawnSync } from 'node:child_process';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { initCommand } from '../../../../../src/cli/commands/init/init-command.ts';
import type { Shell } from '../../../../../src/cli/shared/shell.ts';
import { scratchFolder } from '../../../../support/cli/releases.ts';

const shell = { print() {}, printJson() {} } as unknown as Shell;

function project(type: string): string {
  const folder = scratchFolder();
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ type }));
  return folder;
}

test.each([
  ['t/umpire.mjs', 'commonjs'],
  ['t/umpire.js', 'module'],
])('%s is JavaScript in a package of the type %s', async (name, type) => {
  const path = join(project(type), name);
  await initCommand(path, shell);
  const checked = spawnSync(process.execPath, ['--check', path], { encoding: 'utf8' });
  expect(checked.status, checked.stderr).toBe(0);
});

test.each(['t/umpire.js', 'umpire.cjs', 'umpire.cts', 'tests', 'ids.ts'])(
  '%s is refused in a CommonJS package, and nothing is written',
  async (name) => {
    const folder = project('commonjs');
    await expect(initCommand(join(folder, name), shell)).rejects.toThrow('cannot be a test file');
    expect(readdirSync(folder)).toEqual(['package.json']);
  },
);
