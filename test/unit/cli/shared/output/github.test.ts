import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { annotationsOf, reportToGitHub } from '../../../../../src/cli/shared/output/github.ts';
import type { Summary } from '../../../../../src/jobs/summary/summary.ts';

const summary: Summary = {
  verdict: 'violation',
  sentence: '100% lost',
  reasons: [],
  seed: '5eed',
  planHash: null,
  traceHash: null,
  counts: {},
  exitCode: 1,
  paths: {},
  next: ['npm run replay -- 5eed@abcdef', 'npm run check -- store/x'],
};

test('a failure is one line that says how to run it again', () => {
  expect(annotationsOf(summary)).toEqual([
    '::error title=umpire violation::npm run replay -- 5eed@abcdef%0A100%25 lost',
  ]);
  expect(annotationsOf({ ...summary, verdict: 'pass' })).toEqual([]);
});

test('each group of failures has an annotation, and so has a verdict that no group explains', () => {
  const group = { count: 2, sentence: 'two\nleaders', seed: '1', command: 'replay 1' };
  const split = { ...group, verdict: 'violation', property: 'Split: a, b' } as const;
  const undecided = { ...group, verdict: 'unknown', property: 'Undecided', count: 1 } as const;
  expect(annotationsOf({ ...summary, failures: [split, undecided] })).toEqual([
    '::error title=Split%3A a%2C b (2 runs)::replay 1%0Atwo%0Aleaders',
    '::error title=Undecided (1 run)::replay 1%0Atwo%0Aleaders',
  ]);
  const [whole] = annotationsOf({ ...summary, failures: [undecided], next: ['replay 1', 'job'] });
  expect(whole).toBe('::error title=umpire violation::job%0A100%25 lost');
});

test('tests do not inherit the variables of GitHub', () => {
  expect(process.env.GITHUB_ACTIONS ?? process.env.GITHUB_STEP_SUMMARY).toBeUndefined();
});

test('the summary of the run goes to the page of the job, on GitHub only', () => {
  const directory = mkdtempSync(join(tmpdir(), 'umpire-github-'));
  const page = join(directory, 'page.md');
  writeFileSync(page, 'before\n');
  writeFileSync(join(directory, 'summary.md'), 'what happened\n');
  const pass: Summary = { ...summary, verdict: 'pass', paths: { directory } };
  reportToGitHub(pass, { GITHUB_STEP_SUMMARY: page });
  expect(readFileSync(page, 'utf8')).toBe('before\n');
  reportToGitHub(pass, { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: page });
  expect(readFileSync(page, 'utf8')).toBe('before\nwhat happened\n');
  rmSync(directory, { recursive: true });
});

test.each(['violation', 'unknown'])(
  'ten annotations have the commands of 12 groups of %s',
  (verdict) => {
    const commands = Array.from({ length: 12 }, (_, at) => `replay ${at}!`);
    const failures = commands.map((command) => ({
      verdict,
      command,
      property: 'p',
      count: 1,
      sentence: '',
    }));
    const annotations = annotationsOf({ ...summary, failures });
    expect(annotations).toHaveLength(10);
    for (const command of commands) expect(annotations.join()).toContain(command);
  },
);
