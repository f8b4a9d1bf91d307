/** The program that a search has printed keeps its lines in each kind of report. */
import { expect, test } from 'vitest';
import { reasonsOf } from '../../../src/report/failure.ts';
import { renderMarkdown } from '../../../src/report/index.ts';
import { sampleRun } from './sample-run.ts';

const story = ['// A comment.', "await a.create('/a');"];
const sample = sampleRun({ operations: 4 });

test('Markdown has it as a block of code', () => {
  const reasons = [['the smallest program that fails:', ...story].join('\n')];
  expect(renderMarkdown({ ...sample.result, reasons }, 'server')).toContain(
    ['```', ...story, '```'].join('\n'),
  );
});

test('the headline of the page leaves it to its own section', () => {
  const value = { isCode: true, story, faults: [], failure: 'Wrong.' };
  const history = [{ index: 0, time: 0, process: 'nemesis', type: 'info', f: 'search', value }];
  expect(reasonsOf({ ...sample, history })).toEqual([expect.stringMatching(/^Found by/)]);
});

test('a case of another search that failed without a fault is told by its last steps', () => {
  const value = { story: ['One.', 'Two.', 'Three.', 'Four.'], faults: [], failure: 'Wrong.' };
  const history = [{ index: 0, time: 0, process: 'nemesis', type: 'info', f: 'search', value }];
  expect(reasonsOf({ ...sample, history })[0]).toBe(
    'It had no fault, and these last steps: Two. Three. Four.',
  );
});
