/** No stored file has a secret, and the stored run still gives its verdict. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';
import { secretRows } from '../support/controls/secret-rows.ts';
import { runStack } from '../support/stacks/run.ts';

const FILE = join(import.meta.dirname, '../support/programs/secrets/umpire.mjs');
const PAYMENT_KEY = 'pay-4f9Xk27QzLm0';
const SECRET = /4f9Xk27QzLm0|open-sesame|issued-token|x7Qm2Lp9|from-a-file/;
const OPTIONS = '--nodes 1 --concurrency 2 --nemesis none';

function leaksBelow(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((path) => SECRET.test(readFileSync(path, 'latin1')));
}

test.for(secretRows.map((row) => [row.title, row]))('%s', async ([, row]) => {
  const { world, isFixed, masked, again } = row;
  const variables = { PAYMENT_KEY, FIXED: isFixed ? '1' : '0' };
  const options = `${OPTIONS} --world ${world}`;
  const { exitCode, output, folder, run } = await runStack(FILE, options, variables);
  expect(exitCode, output).toBe(isFixed ? 0 : 1);
  expect(output).not.toMatch(SECRET);
  expect(readFileSync(run.file(masked.file), 'utf8')).toContain(masked.text);
  if (again !== undefined) {
    const repeated = await runUmpire(folder, again.argv, variables);
    expect(repeated).toEqual({ exitCode, output: expect.stringMatching(again.expected) });
  }
  expect(leaksBelow(folder)).toEqual([]);
});
