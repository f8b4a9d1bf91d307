/** Splits the output of a process into lines, in bounded memory. */
import type { Readable } from 'node:stream';

export const LINE_MAX_BYTES = 32_000_000;

/** A longer line is passed on in pieces as soon as it exceeds the limit. */
export function onLines(stream: Readable, take: (line: Buffer) => void): void {
  // `split2` decodes leniently, but the caller needs the bytes to refuse a line that is not UTF-8.
  let pieces: Buffer[] = [];
  let size = 0;
  const flush = (): void => {
    const line = Buffer.concat(pieces);
    pieces = [];
    size = 0;
    take(line.at(-1) === 0x0d ? line.subarray(0, -1) : line);
  };
  stream.on('data', (chunk: Buffer) => {
    let from = 0;
    for (let end = chunk.indexOf('\n'); end !== -1; end = chunk.indexOf('\n', from)) {
      pieces.push(chunk.subarray(from, end));
      flush();
      from = end + 1;
    }
    pieces.push(chunk.subarray(from));
    size += chunk.length - from;
    if (size > LINE_MAX_BYTES) flush();
  });
  stream.on('end', () => {
    if (size > 0) flush();
  });
}
