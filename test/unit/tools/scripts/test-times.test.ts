import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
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
    ...['8 s 5 s one', '2 s 1 s two', '10 s 6 s all projects'],
    ...['7 s 3 s b', '4 s 2 s a', '2 s 1 s c'],
  ]);
});
