import { once } from 'node:events';
import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { LOG_LINE_MAX, readLogLines } from '../../../../src/harness/support/log-lines.ts';

async function linesOf(chunks) {
  const lines = [];
  await once(
    readLogLines(Readable.from(chunks), (line) => lines.push(line)),
    'close',
  );
  return lines;
}

test('lines stay whole wherever the chunks end', async () => {
  const bytes = Buffer.from('größer\r\n\n10 %\r20 %\nlast');
  for (let at = 1; at < bytes.length; at++)
    expect(await linesOf([bytes.subarray(0, at), bytes.subarray(at)])).toEqual([
      'größer',
      '',
      '10 %',
      '20 %',
      'last',
    ]);
});

test('a line that no string can hold is cut, and the next one is read', async () => {
  const huge = Array(600).fill(Buffer.alloc(1_000_000, 'x'));
  const [first, long, last] = await linesOf([Buffer.from('a\nb'), ...huge, Buffer.from('y\nc\n')]);
  expect([first, long.slice(LOG_LINE_MAX - 1), last]).toEqual([
    'a',
    'x … (the rest of this line is left out)',
    'c',
  ]);
});
