import { expect, test } from 'vitest';
import { BoundedLog } from '../../../../src/harness/output/bounded-log.ts';

function logOf(count: number): readonly string[] {
  const log = new BoundedLog(6400);
  for (let line = 1; line <= count; line++) log.add(`line ${line}`);
  return log.lines();
}

test('a log within its limit has every line', () => {
  expect(logOf(500)).toEqual(Array.from({ length: 500 }, (_, at) => `line ${at + 1}`));
});

test('a longer log keeps both ends, and counts the lines between them', () => {
  const lines = logOf(5000);
  const gap = lines.findIndex((line) => line.includes('left out'));
  const omitted = Number(lines[gap]?.replace(/\D/g, ''));
  expect([lines[0], lines.at(-1)]).toEqual(['line 1', 'line 5000']);
  expect(lines[gap + 1]).toBe(`line ${gap + omitted + 1}`);
  expect(lines.join('\n').length).toBeLessThan(6500);
});
