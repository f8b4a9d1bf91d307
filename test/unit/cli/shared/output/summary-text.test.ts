/** The last screen of a command, as a terminal of 80 columns shows it. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { Screen } from '../../../../../src/cli/shared/output/screen.ts';
import { summaryText } from '../../../../../src/cli/shared/output/summary-text.ts';
import { loadTerminalLibraries } from '../../../../../src/cli/shared/output/terminal-libraries.ts';
import { withPlantedBugs } from '../../../../../src/harness/judge/planted-bugs.ts';
import { recordingStream } from '../../../../support/cli/terminal.ts';

await loadTerminalLibraries();

const rowsOf = (text) =>
  new Screen(recordingStream(80), { NO_COLOR: '1' }).format(text).split('\n');

const group = (count, sentence, seed) => ({
  ...{ verdict: 'violation', count, sentence, command: `npm run replay -- ${seed}` },
  shrunk: { needs: [`a kill is needed for ${seed}`] },
});

const red = {
  verdict: 'violation',
  sentence: 'Split brain: two led. (lock, simulation, seed 1-01)',
  reasons: ['Split brain: two others led. (lock, simulation, seed 1-03)'],
  remarks: ['A remark.'],
  failures: [group(1_200, 'Split brain: two led.', '1-01'), group(1, 'Write lost: x.', '1-02')],
  claims: [
    { title: 'CP', verdict: 'not-exercised', sentence: 'No write was sent.' },
    { title: 'No split brain', verdict: 'violation', sentence: 'Two led.' },
  ],
  counts: { runs: 2_000 },
  paths: { report: 'store/report.html' },
  next: ['npm run replay -- 1-01', 'npm run shrink -- 1-01', 'npm run jepsen -- --seed 1'],
};

const single = (verdict, sentence, plantedBugs) => ({
  ...{ verdict, plantedBugs, counts: { runs: 1 }, paths: {}, next: [] },
  ...withPlantedBugs({ verdict, sentence, reasons: [] }, plantedBugs),
});

test('a green main job leaves at most 24 rows, also on a host without Docker and FUSE', () => {
  // This is the summary of `npm run jepsen -- --seed 5eed`, with real servers as processes.
  const summary = JSON.parse(readFileSync(new URL('green-job.json', import.meta.url), 'utf8'));
  const before = [
    "Testing Umpire's ZooKeeper server 0.2.0; seed ee4b60c0891a5323",
    'Real servers run as processes instead of containers: no socket of Docker or Podman was found, and DOCKER_HOST is not set',
    `Real servers lost no power, and their disks did not fail: ${'some reason '.repeat(8)}`,
  ];
  const rows = rowsOf([...before, summaryText(summary, { hidesNotes: true })].join('\n'));
  expect(rows.length).toBeLessThanOrEqual(24);
  expect(rows.filter((row) => row.length > 80)).toEqual([]);
  expect(rows.flatMap((row) => /^✓ PASS {2}([^:]+):/.exec(row)?.[1] ?? [])).toEqual([
    'CP',
    'No split brain',
    '2n−1 ≡ 2n',
  ]);
  expect(rows).toContain(`report  ${summary.paths.report}`);
  expect(summaryText(summary, { hidesNotes: true, isVerbose: true })).toContain(summary.reasons[0]);
});

test('a red job names each sentence and each command once', () => {
  expect(rowsOf(summaryText(red))).toEqual([
    '',
    '✕ VIOLATION  1,201 of 2,000 runs did not pass.',
    '  · A remark.',
    '',
    '✕ 1,200 runs  Split brain: two led.',
    '  npm run replay -- 1-01',
    '  · a kill is needed for 1-01',
    '✕ 1 run  Write lost: x.',
    '  npm run replay -- 1-02',
    '',
    'claims  CP: not exercised · No split brain: violation',
    'report  store/report.html',
    'next    npm run shrink -- 1-01',
  ]);
});

test('a failure that was not shrunk names the faults of its time', () => {
  const circumstance = 'at 3.000 s one fault was open: power-loss of server 1';
  const failures = [{ ...red.failures[0], shrunk: undefined, circumstance }];
  expect(rowsOf(summaryText({ ...red, failures }))).toContain(`  · ${circumstance}`);
});

test('--verbose adds the sentences of the claims, all needs and all commands', () => {
  const text = summaryText(red, { isVerbose: true });
  for (const part of ['CP: No write was sent.', 'needed for 1-02', 'jepsen -- --seed 1'])
    expect(text).toContain(part);
});

test('after --fail-fast only refuted claims are shown', () => {
  expect(rowsOf(summaryText(red, { failsFast: true }))).toContain(
    'claims  No split brain: violation',
  );
});

test('a violation that is in no group has its own sentence', () => {
  const failures = [{ ...red.failures[0], verdict: 'unknown' }];
  const text = summaryText({ ...red, sentence: 'Four servers served.', failures });
  expect(text).toContain('✕ VIOLATION  Four servers served.');
  expect(text).toContain('? 1,200 runs');
});

test('one failed run shows four reasons, and its complete command first', () => {
  const reasons = ['Lost.', ...Array.from({ length: 200 }, (_, index) => `reason ${index}`)];
  const run = { ...single('violation', 'Lost.'), reasons, next: red.next };
  expect(rowsOf(summaryText(run)).slice(1, 9)).toEqual([
    '✕ VIOLATION  Lost.',
    '  · reason 0',
    '  · reason 1',
    '  · reason 2',
    '  · reason 3',
    '  · … and 196 more, in the report',
    '',
    'next    npm run replay -- 1-01',
  ]);
});

test('every violated checker is printed, however many reasons are left to the report', () => {
  const violated = Array.from({ length: 9 }, (_, index) => `checker-${index}: Lost`);
  const failures = [{ ...red.failures[0], violated }];
  const texts = [
    summaryText({ ...single('violation', 'Lost.'), violated }),
    summaryText({ ...red, failures }),
  ];
  for (const text of texts) for (const line of violated.slice(1)) expect(text).toContain(line);
});

test('a planted bug is found or missed, and never passes', () => {
  const textOf = (verdict) => summaryText(single(verdict, 'Seen.', ['bug'])).trim();
  expect(textOf('violation')).toBe('✓ FOUND  The planted bug bug\n✕ VIOLATION  Seen.');
  expect(textOf('pass')).toMatch(/^✕ MISSED {2}The planted bug bug was not found: Seen\.$/);
  expect(textOf('unknown')).toMatch(/^\? UNKNOWN .*planted bug bug/);
  const claims = [{ title: 'CP', verdict: 'pass', sentence: 'Good.' }];
  expect(summaryText({ ...single('pass', 'Good.', ['bug']), claims })).not.toContain('PASS');
});

test('a group does not repeat the planted bugs of the heading', () => {
  const named = group(1, 'Split brain: two led (with the planted bug bug)', '1-01');
  const failures = [{ ...named, property: 'Split brain', statement: 'two led' }];
  expect(rowsOf(summaryText({ ...red, failures, plantedBugs: ['bug'] }))).toContain(
    '✕ 1 run  Split brain: two led',
  );
});

test('only a pass says what the full job adds', () => {
  const style = { fullAdds: '--full adds the rest.' };
  expect(summaryText({ ...red, verdict: 'pass', failures: [] }, style)).toContain(style.fullAdds);
  expect(summaryText(red, style)).not.toContain(style.fullAdds);
});
