import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { summarizeTimes } from '../../../../tools/scripts/ci-times.ts';
import { startTimes } from '../../../support/setup/times.ts';
import { timesTable } from '../../../support/setup/times-reporter.ts';

test.skipIf(process.platform !== 'linux')('the processor time includes that of a child', () => {
  const times = startTimes();
  execFileSync(process.execPath, ['-e', 'while (process.cpuUsage().user < 300_000);']);
  expect(times().processorMs).toBeGreaterThan(250);
});

test('a project has the sum of its processor times, and the span of its wall times', () => {
  const table = timesTable([
    { project: 'one', path: 'a', startMs: 1000, endMs: 5000, processorMs: 2000 },
    { project: 'one', path: 'b', startMs: 2000, endMs: 9000, processorMs: 3000 },
    { project: 'two', path: 'c', startMs: 9000, endMs: 11_000, processorMs: 1000 },
  ]);
  expect(table.slice(1).map((line) => line.trim().replace(/ +/g, ' '))).toEqual([
    ...['8.0 s 5.0 s one', '2.0 s 1.0 s two', '10.0 s 6.0 s all projects'],
    ...['7.0 s 3.0 s b', '4.0 s 2.0 s a', '2.0 s 1.0 s c'],
  ]);
});

test('CI lists its steps and files by their processor time, and saves the long files', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'umpire-times-'));
  const write = (name, text) => writeFileSync(join(folder.path, name), text);
  write('verify.step', '9.000 1.500 0.500\n');
  write('test.step', '4.000 6.000 1.000\n');
  write('one.files', JSON.stringify({ a: { wall: 40.2, processor: 1 } }));
  write('two.files', JSON.stringify({ b: { wall: 3, processor: 2 } }));
  const lines = summarizeTimes(folder.path).map((line) => line.trim().replace(/ +/g, ' '));
  expect(lines.slice(1)).toEqual(['4 s 7 s test', '9 s 2 s verify', '', '3 s 2 s b', '40 s 1 s a']);
  const saved = JSON.parse(readFileSync(join(folder.path, 'file-times.json'), 'utf8'));
  expect(saved).toEqual({ a: { wall: 40, processor: 1 } });
});
