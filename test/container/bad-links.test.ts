/** Whole runs with the faults that come on request: bad links in each real world, and a change of etcd's members. */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { RunResult } from '../../src/api/harness.ts';
import { commandLineArguments } from '../support/cli/programs.ts';
import { scratchFolder } from '../support/cli/releases.ts';
import { decidedResult } from '../support/harness/decided.ts';
import { sized } from '../support/setup/size.ts';

test.each([
  ['run --world process --workload register', 'cut-clients,slow-links'],
  ['run --world namespace --workload register', 'cut-clients,lossy-links,slow-links'],
  ['run --world container --workload register', 'cut-clients,lossy-links'],
  ['test examples/systems/etcd-members.ts', 'cut-clients,lossy-links,replace-member,slow-links'],
])('%s passes under %s', async (command, nemesis) => {
  const result = await decidedResult(async () => {
    const store = scratchFolder();
    const argv = [
      ...command.split(' '),
      '--nemesis',
      nemesis,
      ...sized(['--time-limit', '6s'], []),
      '--seed',
      '5eed',
      '--out',
      store,
      '--quiet',
    ];
    spawnSync(process.execPath, [...commandLineArguments, ...argv], {
      stdio: 'inherit',
      timeout: 300_000,
    });
    return JSON.parse(readFileSync(join(store, 'latest/result.json'), 'utf8')) as RunResult;
  });
  expect(result.verdict, result.sentence).toBe('pass');
  expect(result.nemesis.join()).toBe(nemesis);
});
