/** No stored file has a secret, and the stored run still gives its verdict. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';
import { runStack } from '../support/stacks/run.ts';

const FILE = join(import.meta.dirname, '../support/programs/secrets/umpire.mjs');
const PAYMENT_KEY = 'pay-4f9Xk27QzLm0';
const SECRET = /4f9Xk27QzLm0|open-sesame|issued-token|x7Qm2Lp9/;
const OPTIONS = '--nodes 1 --concurrency 2 --nemesis none';

function leaksBelow(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((path) => SECRET.test(readFileSync(path, 'latin1')));
}

test('a check that compares with the secret passes again', async () => {
  const variables = { PAYMENT_KEY, FIXED: '1' };
  const { exitCode, output, folder, run } = await runStack(
    FILE,
    `${OPTIONS} --world simulation`,
    variables,
  );
  expect(exitCode, output).toBe(0);
  expect(readFileSync(run.file('recording.json'), 'utf8')).toContain(
    '[secret:PAYMENT_KEY] FIXED=1',
  );
  const checked = await runUmpire(folder, ['check', 'store/latest'], variables);
  expect(checked.exitCode, checked.output).toBe(0);
  expect(leaksBelow(folder)).toEqual([]);
});

test('a shrunk plan whose operations need the secret fails again', async () => {
  const variables = { PAYMENT_KEY, FIXED: '0' };
  const { output, folder, run } = await runStack(FILE, `${OPTIONS} --world simulation`, variables);
  expect(output).not.toMatch(SECRET);
  expect(readFileSync(run.file('shrunk/plan.json'), 'utf8')).toContain('[secret:PAYMENT_KEY]');
  const replayed = await runUmpire(folder, ['replay', run.file('shrunk')], variables);
  expect(replayed.output).toContain('REPLAYED bit by bit');
  expect(replayed.exitCode).toBe(1);
  expect(leaksBelow(folder)).toEqual([]);
});

test('the logs and files of a real node are masked', async () => {
  const variables = { PAYMENT_KEY, FIXED: '0' };
  const { exitCode, folder, run } = await runStack(FILE, `${OPTIONS} --world process`, variables);
  expect(exitCode).toBe(1);
  expect(readFileSync(run.file('nodes/1/settings.bin'), 'utf8')).toBe(`\0${'*'.repeat(16)}\0`);
  expect(leaksBelow(folder)).toEqual([]);
});
