/** The three classic mistakes with kazoo on real processes: the default faults find each, and each mended program passes. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'vitest';
import { runDecided } from '../support/cli/command-line.ts';
import { applications, fileOf } from '../support/harness/zookeeper-applications.ts';
import { sized } from '../support/setup/size.ts';

const hasKazoo = spawnSync('/usr/bin/python3', ['-c', 'import kazoo']).status === 0;
if (!hasKazoo) console.log('skipped: kazoo: apt-get install python3-kazoo');

describe.skipIf(!hasKazoo).each(applications)('$name', ({ name, says }) => {
  test.concurrent.for([
    ['naive-kazoo', 1, says],
    ['mended-kazoo', 0, /0 violations/],
  ] as const)('%s', async ([workload, code, sentence], { expect }) => {
    const folder = mkdtempSync(join(tmpdir(), 'umpire-application-'));
    const argv = ['test', fileOf(name), '--workload', workload, '--seed', '5eed'];
    argv.push('--shrink-budget', '0', ...sized(['--time-limit', code === 0 ? '4s' : '10s'], []));
    const { exitCode, output } = await runDecided(folder, argv);
    expect(output, `the run stays in ${folder}`).toMatch(sentence);
    expect(exitCode).toBe(code);
    rmSync(folder, { recursive: true });
  });
});
