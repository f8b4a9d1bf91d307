/** Reads the lines of a log. `node:readline` alone throws at a line that is too long for a string. */
import { createInterface, type Interface } from 'node:readline';
import { type Readable, Transform } from 'node:stream';

/** The rest of a longer line is left out. */
export const LOG_LINE_MAX = 32_000_000;
const LEFT_OUT = ' … (the rest of this line is left out)';
const LINE_ENDS = [0x0a, 0x0d];

export function readLogLines(input: Readable, take: (line: string) => void): Interface {
  // `split2` can only drop a long line or fail, but the beginning of that line must be kept.
  let openBytes = 0;
  const bounded = new Transform({
    transform(chunk: Buffer, _, done): void {
      const ends = LINE_ENDS.map((byte) => chunk.indexOf(byte)).filter((at) => at >= 0);
      const firstEnd = Math.min(chunk.length, ...ends);
      const room = LOG_LINE_MAX - openBytes;
      if (room >= 0) this.push(chunk.subarray(0, Math.min(firstEnd, room)));
      if (room >= 0 && firstEnd > room) this.push(LEFT_OUT);
      const lastEnd = Math.max(...LINE_ENDS.map((byte) => chunk.lastIndexOf(byte)));
      openBytes = lastEnd < 0 ? openBytes + chunk.length : chunk.length - lastEnd - 1;
      done(null, chunk.subarray(firstEnd));
    },
  });
  return createInterface({ input: input.pipe(bounded), crlfDelay: Infinity }).on('line', take);
}
