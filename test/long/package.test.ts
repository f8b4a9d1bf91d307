/** The package, installed from a tarball and from git. */
import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { projectRoot } from '../../src/build/installation.ts';

test('the installed package runs its commands', () => {
  const { status, stdout, stderr } = spawnSync('npm', ['run', 'try-package', '--', '--quick'], {
    cwd: projectRoot,
    encoding: 'utf8',
  });
  expect(status, stdout + stderr).toBe(0);
});
