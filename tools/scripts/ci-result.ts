/**
 * The last lines of `.ci/run`: `ci-result.ts [--report STEP=FILE]… [--failed STEP]… [--skipped STEP]… [--times FOLDER]`, with vitest's JSON reports.
 * A skip counts as failed, unless `.ci/allowed-skips.json` gives a reason for its step, or for the file of its test.
 */
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { parseArgs } from 'node:util';
import type { JsonTestResults } from 'vitest/node';
import { messageOf } from '../../src/base/thrown.ts';
import { summarizeTimes } from './ci-times.ts';

const ALLOWED = '.ci/allowed-skips.json';
const reasons = JSON.parse(readFileSync(ALLOWED, 'utf8')) as Record<string, string>;
const list = { type: 'string', multiple: true } as const;
const { values } = parseArgs({
  options: { report: list, failed: list, skipped: list, times: { type: 'string' } },
});

let passed = 0;
const failures: string[] = [];
const skips: string[] = [];

/** The end of the log is often all that a reader gets, so it says why a test failed. */
function reasonOf(messages: readonly string[] | null): string {
  const [text] = messages?.[0]?.split(/\n\s+at /) ?? [];
  if (text === undefined) return '';
  // A long message often quotes the output of a command, which ends with the cause.
  return `: ${text.replace(/\s+/g, ' ').replace(/^(.{250}).+(.{450})$/, '$1 … $2')}`;
}

/** `name` is the file or the step, and `what` did not run. */
function countSkip(name: string, what: string): void {
  if (name in reasons) skips.push(`${name}: ${reasons[name]}`);
  else failures.push(`${what} did not run, and ${ALLOWED} gives no reason`);
}

function count({ testResults }: JsonTestResults): void {
  if (testResults.length === 0) throw new Error('it has no tests');
  for (const { name, assertionResults } of testResults) {
    const file = relative('.', name).replaceAll('\\', '/');
    for (const { status, fullName, failureMessages } of assertionResults) {
      if (status === 'passed') passed++;
      else if (status === 'failed')
        failures.push(`${file}: ${fullName}${reasonOf(failureMessages)}`);
      else countSkip(file, `${file}: ${fullName}`);
    }
  }
}

const failedSteps = new Set(values.failed);
for (const report of values.report ?? []) {
  const [step = '', file = ''] = report.split(/=(.*)/);
  const before = failures.length;
  try {
    count(JSON.parse(readFileSync(file, 'utf8')) as JsonTestResults);
  } catch (error) {
    failures.push(`the step "${step}" left no usable report: ${messageOf(error)}`);
  }
  // A step whose tests failed does not count once more.
  if (failures.length > before) failedSteps.delete(step);
}
for (const step of failedSteps) failures.push(`the step "${step}"`);
for (const step of values.skipped ?? []) countSkip(step, `the step "${step}"`);

if (values.times !== undefined) console.log(summarizeTimes(values.times).join('\n'));
for (const skip of new Set(skips)) console.log(`skipped: ${skip}`);
for (const failure of failures) console.log(`FAILED: ${failure}`);
console.log(`${passed} passed, ${failures.length} failed, ${skips.length} skipped`);
process.exitCode = failures.length > 0 ? 1 : 0;
