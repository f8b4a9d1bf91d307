import { expect, test } from 'vitest';
import { renderReport } from '../../../src/report/index.ts';
import { sampleRun } from './sample-run.ts';

const textOf = (input): string => renderReport(input).replace(/\s+/g, ' ');

test('the report names the excuses, and the checkers that lacked their evidence', () => {
  const run = sampleRun({ operations: 10 });
  const counts = { findings: { stale: 1, paused: 2 }, excused: { paused: 2 } };
  const checks = [{ ...run.result.checks[0], ...counts }];
  const notJudged = { purge: 'needs a simulation', 'idle-servers': 'needs a simulation' };
  const text = textOf({ ...run, result: { ...run.result, checks, notJudged } });
  expect(text).toContain('Allowed, counted: 1 stale<');
  expect(text).toContain('Excused: 2 paused<');
  expect(text).toContain('Not judged (needs a simulation): purge, idle-servers.');
});

test('a node that refuses connections for 4 s is an outage of 4 s', () => {
  const history = [0, 1, 2, 3, 4]
    .flatMap((second) => [
      { type: 'invoke', time: second * 1e9 },
      {
        time: second * 1e9,
        ...(second % 4 === 0 ? { type: 'ok' } : { type: 'fail', isAnswered: false }),
      },
    ])
    .map((entry, index) => Object.assign(entry, { index, process: 0, f: 'read' }));
  expect(textOf({ ...sampleRun({ operations: 10 }), history })).toMatch(
    /40(\.0)?\s%.*? were answered; the longest time without any answer was 4(\.0+)?\ss/,
  );
});
