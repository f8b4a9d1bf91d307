/** What the harness keeps of the output of a node. */
import { devNull } from 'node:os';
import { expect, test } from 'vitest';
import { TimedOutput } from '../../../../src/harness/output/timed-output.ts';
import { ServerLog } from '../../../../src/harness/world/real/server-log.ts';

test('a flood is thinned and counted, and displaces no line of a calm second', () => {
  const output = new TimedOutput();
  output.add(1, 0, 'calm');
  for (let line = 0; line < 20_000; line++) output.add(1, 2e9 + line, `flood ${line}`);
  output.add(2, 1e9, 'x'.repeat(9000));
  const lines = output.lines();
  expect(lines.length).toBeLessThanOrEqual(4001);
  expect([0, 2, -1].map((at) => lines.at(at)?.text)).toEqual(['calm', 'flood 0', 'flood 19999']);
  expect(lines[1]?.text.length).toBeLessThanOrEqual(500);
  expect(lines.reduce((sum, { omitted = 0 }) => sum + 1 + omitted, 0)).toBe(20_002);
});

test('the notes of a shutdown do not hide the error before them', () => {
  const log = new ServerLog(devNull);
  log.add('[ERROR] no state transfer');
  for (let line = 0; line < 30; line++) log.add('[Note] shutting down');
  expect(log.describeExit(1, 1, undefined).output?.[0]).toBe('[ERROR] no state transfer');
});

test('a long JSON line stays JSON, and only its long fields are cut', () => {
  const output = new TimedOutput();
  output.add(1, 0, JSON.stringify({ level: 50, stack: 'x'.repeat(9000), msg: 'failed' }));
  const { level, stack, msg } = JSON.parse(output.lines()[0]?.text ?? '');
  expect([level, msg]).toEqual([50, 'failed']);
  expect(stack).toContain('(9000 characters)');
});
