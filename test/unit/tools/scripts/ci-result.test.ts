import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { typeScriptArguments } from '../../../support/cli/programs.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-ci-result-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** A report of one file, with one test that passed and one of this status. */
function report(status: string, file = 'test/other.test.ts'): string {
  const assertionResults = [{ status: 'passed' }, { status }];
  return JSON.stringify({ testResults: [{ name: resolve(file), assertionResults }] });
}

const listed = 'test/conformance/known-histories.test.ts';
const failed = ['--failed', 'test'];
const listedStep = ['--skipped', 'instructions of a request'];
const otherStep = ['--skipped', 'verify'];

test.each([
  ['a listed skip', report('skipped', listed), [], '1 passed, 0 failed, 1 skipped', 0],
  ['any other skip', report('skipped'), [], '1 passed, 1 failed, 0 skipped', 1],
  ['a listed skip of a step', report('passed'), listedStep, '2 passed, 0 failed, 1 skipped', 0],
  ['any other skip of a step', report('passed'), otherStep, '2 passed, 1 failed, 0 skipped', 1],
  ['a failed test', report('failed', listed), failed, '1 passed, 1 failed, 0 skipped', 1],
  ['a failure outside of tests', report('passed'), failed, '2 passed, 1 failed, 0 skipped', 1],
  ['an empty report', '', [], '0 passed, 1 failed, 0 skipped', 1],
])('the result of CI with %s', (_, text, more, lastLine, exitCode) => {
  const file = join(folder, 'report.json');
  writeFileSync(file, text);
  const argv = [
    ...typeScriptArguments,
    'tools/scripts/ci-result.ts',
    `--report=test=${file}`,
    ...more,
  ];
  const { status, stdout } = spawnSync(process.execPath, argv, { encoding: 'utf8' });
  expect([stdout.trim().split('\n').at(-1), status]).toEqual([lastLine, exitCode]);
});
