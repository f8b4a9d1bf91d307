/** A seed decides a run of the store or of an application on ZooKeeper, whatever ran before it in the process. */

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { typeScriptArguments } from '../support/cli/programs.ts';
import { sized } from '../support/setup/size.ts';

const count = sized(6, 100);
const program = join(import.meta.dirname, '../support/programs/traces.ts');

async function traces(seeds: readonly string[]): Promise<string[]> {
  const { stdout } = await promisify(execFile)(process.execPath, [
    ...typeScriptArguments,
    program,
    ...seeds,
  ]);
  return stdout.trim().split('\n');
}

test(`${count} seeds give equal traces in two processes`, async () => {
  const seeds = Array.from({ length: count }, (_, index) => `${index + 1}`);
  const forward = await traces(seeds);
  const backward = await traces(seeds.toReversed());
  expect(backward.toReversed()).toEqual(forward);
  expect(new Set(forward).size).toBe(count);
  for (const line of forward) expect(line).toMatch(/^(pass|not-exercised) [0-9a-f]+$/);
});
