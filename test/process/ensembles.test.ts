import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { typeScriptArguments } from '../support/cli/programs.ts';
import { scratchFolder } from '../support/cli/releases.ts';
import { sized } from '../support/setup/size.ts';

test('ensembles that were closed leave no file, no socket and no timer', async () => {
  const temporary = scratchFolder();
  const program = join(import.meta.dirname, '../support/process/ensembles.ts');
  const child = spawn(process.execPath, [...typeScriptArguments, program, `${sized(3, 100)}`], {
    env: { ...process.env, TMPDIR: temporary },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [output, [code]] = await Promise.all([text(child.stdout), once(child, 'exit')]);
  expect(code).toBe(0);
  const { first, last } = JSON.parse(output);
  expect(last).toBe(first);
  expect(readdirSync(temporary).filter((name) => name.startsWith('umpire'))).toEqual([]);
});
