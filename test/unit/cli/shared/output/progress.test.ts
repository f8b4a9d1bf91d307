import { stripVTControlCharacters } from 'node:util';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ProgressDisplay } from '../../../../../src/cli/shared/output/progress.ts';
import { loadTerminalLibraries } from '../../../../../src/cli/shared/output/terminal-libraries.ts';
import { recordingStream } from '../../../../support/cli/terminal.ts';

await loadTerminalLibraries();

const opened = [];
beforeEach(() => vi.useFakeTimers({ toFake: ['performance', 'setInterval', 'clearInterval'] }));
afterEach(() => {
  for (const progress of opened.splice(0)) progress.done();
  vi.useRealTimers();
});

function open(columns, options = {}, environment = {}) {
  const stream = recordingStream(columns);
  const progress = new ProgressDisplay({ quiet: false, ...options }, stream, environment);
  opened.push(progress);
  /** The rows that an update draws. */
  const draw = (text, status) => {
    stream.written = '';
    progress.update(text, status);
    return stripVTControlCharacters(stream.written).trimEnd().split('\n');
  };
  return { stream, progress, draw };
}

test('the bar has the share, the failures and the time left', () => {
  const { draw } = open(80);
  draw('starting', { share: 0 });
  vi.advanceTimersByTime(30_000);
  expect(draw('simulation: a\nreal servers: b', { share: 0.25, failures: 2 })).toEqual([
    `${'█'.repeat(7)}${'░'.repeat(23)} 25 % · 2 failures · 1 min 30 s left`,
    'simulation: a',
    'real servers: b',
  ]);
});

test('work that was done before the start does not count for the speed', () => {
  const { draw } = open(80);
  expect(draw('continued', { share: 0.5 })[0]).toMatch(/ 50 %$/);
  vi.advanceTimersByTime(20_000);
  expect(draw('going on', { share: 0.75 })[0]).toMatch(/ 75 % · 20 s left$/);
});

test.each([30, 60, 80])('no row is wider than a terminal of %i columns', (columns) => {
  const { draw } = open(columns);
  draw('starting', { share: 0 });
  vi.advanceTimersByTime(100_000);
  const rows = draw('many words '.repeat(20), { share: 0.25, failures: 1_234 });
  expect(rows).toHaveLength(2);
  expect(rows[0]).toContain('1,234 failures');
  for (const row of rows) expect(row.length).toBeLessThan(columns);
});

test.each([
  ['a pipe', undefined, {}],
  ['CI', 80, { CI: 'true', NO_COLOR: '1' }],
  ['a dumb terminal', 80, { TERM: 'dumb' }],
])('%s gets one plain line in a minute', (_, columns, environment) => {
  const { stream, progress } = open(columns, {}, environment);
  for (let second = 0; second < 130; second++) {
    progress.update(`run ${second}`, { share: second / 240, failures: 0 });
    vi.advanceTimersByTime(1_000);
  }
  progress.done();
  vi.advanceTimersByTime(600_000);
  expect(stream.written.split('\n')).toEqual([
    '0 s · 0 % · 0 failures · run 0',
    '60 s · 24 % · 0 failures · 3 min 5 s left · run 59',
    '120 s · 49 % · 0 failures · 2 min 5 s left · run 119',
    '',
  ]);
});

test.each([
  [{}, 'line\n'],
  [{ verbose: true }, 'line\ndetail\n'],
  [{ verbose: true, quiet: true }, ''],
])('lines and details with %j', (options, written) => {
  const { stream, progress } = open(undefined, options);
  progress.line('line');
  progress.detail('detail');
  expect(stream.written).toBe(written);
});
