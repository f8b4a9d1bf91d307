import { expect, test } from 'vitest';
import { Findings } from '../../../src/checker/report.ts';
import { renderReport } from '../../../src/report/index.ts';
import { sampleRun } from './sample-run.ts';

const textOf = (input): string => renderReport(input).replace(/\s+/g, ' ');

test('the report names the excuses, and the checkers that lacked their evidence', () => {
  const run = sampleRun({ operations: 10 });
  const counts = { findings: { stale: 1, paused: 2 }, excused: { paused: 2 } };
  const checks = [{ ...run.result.checks[0], ...counts }];
  const notJudged = { purge: 'needs a simulation', 'idle-servers': 'needs a simulation' };
  const text = textOf({ ...run, result: { ...run.result, checks, notJudged } });
  expect(text).toContain('Allowed: 1 stale<');
  expect(text).toContain('Not counted as violations: 2 paused<');
  expect(text).toContain('Not checked (needs a simulation): purge, idle-servers.');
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
    /40(\.0)?\s%.*? got a response\. The longest time without any response was 4(\.0+)?\ss/,
  );
});

test('the list of findings and the table of checkers count all findings, and the list says that it is cut', () => {
  const run = sampleRun({ operations: 10 });
  const findings = new Findings();
  for (let order = 0; order < 47; order++)
    findings.add({ kind: 'element-twice', message: `order ${order}`, entries: [] });
  const checks = [findings.result('charges', 'orders', '')];
  const text = textOf({ ...run, result: { ...run.result, checks } });
  expect(text).toContain('47 from 1 checker, of which 20 are listed');
  expect(text).toContain('46 more findings from the checker “charges”');
  expect(text).toContain("This list has 20 of the checker's 47 findings.");
  expect(text).toMatch(/Violation<\/span><\/td> <td class="number">47</);
  expect(text.match(/<article /g)).toHaveLength(20);
});
