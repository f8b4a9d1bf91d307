/** Bare `umpire` at a terminal. The program of `script` stands for it, and prints what it would decide. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { projectRoot } from '../../../src/build/installation.ts';
import { newFolder } from '../../support/stacks/run.ts';

const hasScript = process.platform === 'linux' && !spawnSync('script', ['--version']).error;
if (!hasScript) console.warn('bare `umpire` is not tested: util-linux has no `script` here');

const CODE =
  "import('./src/cli/bare-call.ts').then((one) => console.log('is ' + one.isTypedAtTerminal()))";
const CALL = `'${process.execPath}' --import tsx -e "$CODE"`;

test.skipIf(!hasScript).each([
  ['typed', CALL, {}, true],
  ['typed behind npx', CALL, { npm_lifecycle_event: 'npx' }, true],
  ['piped', `${CALL} | cat`, {}, false],
  ['in a script of npm', CALL, { npm_lifecycle_event: 'jepsen' }, false],
  ['in a script of the shell', 'sh "$SCRIPT"', {}, false],
])('%s', (_, line, more, isTyped) => {
  const SCRIPT = join(newFolder(), 'job.sh');
  writeFileSync(SCRIPT, `${CALL}\ntrue\n`);
  const env = { PATH: process.env.PATH, SHELL: '/bin/bash', CODE, SCRIPT, ...more };
  const options = { cwd: projectRoot, env, encoding: 'utf8' };
  expect(spawnSync('script', ['-qec', line, '/dev/null'], options).stdout).toContain(
    `is ${isTyped}`,
  );
});
