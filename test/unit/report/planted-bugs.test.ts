/** A run with a planted bug says so wherever its verdict is shown. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { namingPlantedBugs } from '../../../src/harness/judge/planted-bugs.ts';
import { RunDirectory } from '../../../src/harness/store/store.ts';
import { renderReport } from '../../../src/report/index.ts';
import { renderMarkdown } from '../../../src/report/markdown.ts';
import { filterStore } from '../../../src/report/store-page/filter.ts';
import { filterOf, listPage, Store } from '../../../src/report/store-page/index.ts';
import { sampleRun } from './sample-run.ts';

const input = sampleRun({ operations: 40 });
const sentence = namingPlantedBugs(input.result, ['half-is-enough']);
const planted = { ...input.result, sentence, plantedBugs: ['half-is-enough'] };
const root = mkdtempSync(join(tmpdir(), 'umpire-planted-'));

afterAll(() => rmSync(root, { recursive: true, force: true }));

test('the sentence names the bugs first, and only where there are some', () => {
  expect(sentence).toBe(`${input.result.sentence} (with the planted bug half-is-enough)`);
  const passed = { verdict: 'pass', sentence: 'Good.' } as const;
  expect(namingPlantedBugs(passed, ['a', 'b'])).toBe('The planted bugs a, b were not found: Good.');
  expect(namingPlantedBugs(passed)).toBe('Good.');
});

test('the headline of the report and of the summary', () => {
  const page = renderReport({ ...input, result: planted });
  expect(page).toContain('<b>Violation, with a planted bug</b>');
  expect(page).toContain('say nothing about the real servers');
  expect(renderReport(input)).toContain('<b>Violation</b>');
  expect(renderMarkdown(planted, 'server')).toContain('Violation, with a planted bug');
});

test('the list of the store, where only real violations are found as such', () => {
  new RunDirectory(join(root, 'real')).writeResult(input.result);
  new RunDirectory(join(root, 'canary')).writeResult(planted);
  const entries = new Store(root).read();
  const pathsWith = (verdict: string): readonly string[] =>
    filterStore(entries, filterOf(new URLSearchParams({ verdict }))).map(({ path }) => path);
  expect(pathsWith('violation')).toEqual(['real']);
  expect(pathsWith('planted-bug')).toEqual(['canary']);
  const page = listPage(root, entries, filterOf(new URLSearchParams()));
  expect(page.match(/Planted bug found/g)).toHaveLength(1);
  expect(page.match(/class="badge violation"/g)).toHaveLength(1);
});
