/** The inputs of a migration, as strace shows them. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readsIn, stateOf, traced } from '../../src/systems/services/observed-reads.ts';
import { scratchFolder } from '../support/cli/releases.ts';

test('files, missing files and listings are inputs, in any folder, but a written file is not', () => {
  const [folder, logs] = [scratchFolder(), scratchFolder()];
  const write = (name) => writeFileSync(join(folder, name), `${Math.random()}`);
  for (const name of ['tests', 'steps']) mkdirSync(join(folder, name));
  write('a "é".sql');
  const cwd = join(folder, 'tests');
  const script = `cd .. && cat 'a "é".sql' && (cd steps && ls) && echo >out && cat out && ! test -e extra`;
  const [program, ...args] = traced(join(logs, 'log'), ['sh', '-c', script]);
  execFileSync(program, args, { cwd });
  const reads = readsIn(logs, cwd);
  const states = () => reads.map((read) => stateOf(read).text).join();
  const changesAfter = (name) => {
    const before = states();
    write(name);
    return states() !== before;
  };
  const names = ['a "é".sql', 'steps/2.sql', 'extra', 'out', 'tests/umpire.mjs', 'steps/2.sql'];
  expect(names.map(changesAfter)).toEqual([true, true, true, false, false, false]);
});
