/** The package, installed from a tarball and from git. tools/scripts/try-package.ts has the checks. */
import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { projectRoot } from '../../src/build/installation.ts';
import { sized } from '../support/setup/size.ts';

test('the installed package keeps its size limit, has complete types and licenses, and runs its commands', () => {
  const args = ['run', 'try-package', '--', ...sized(['--quick'], [])];
  const { status, stdout, stderr } = spawnSync('npm', args, { cwd: projectRoot, encoding: 'utf8' });
  expect(status, stdout + stderr).toBe(0);
});
