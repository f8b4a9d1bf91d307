import { expect, test } from 'vitest';
import { report, type Sample } from '../../../tools/bench/load/report.ts';

const costs = { p99Ms: 1, processorUs: 2, memoryMb: 4 };
const rounds = (row: string, pairs: ReadonlyArray<readonly [number, number]>): Sample[] =>
  pairs.flatMap(([apache, umpire], round) => [
    { row, round, subject: 'Apache', value: apache, p99Ms: 10, processorUs: 10, memoryMb: 10 },
    { row, round, subject: 'Umpire', value: umpire, ...costs },
  ]);

test('ratios are paired by round, and only loads count for the geometric mean', () => {
  const text = report([
    ...rounds('reads', [
      [10, 90],
      [20, 10],
      [30, 60],
    ]),
    ...rounds('writes', [[1, 8]]),
    { row: 'start', round: 1, subject: 'Apache', value: 100 },
    { row: 'start', round: 1, subject: 'Apache', value: 300 },
    { row: 'start', round: 1, subject: 'Umpire', value: 50 },
  ]).replaceAll(/ +/g, ' ');
  expect(text).toContain('| reads | 20 | 60 | 2.00 | 0.50 to 9.00 | 0.10 | 0.20 | 0.40 |');
  expect(text).toContain('| geometric mean | | | 4.00 | | 0.10 | 0.20 | 0.40 |');
  expect(text).toContain('| start | 200 | 50 | 0.25 |');
});
