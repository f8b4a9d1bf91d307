/** Reads lines of JSON from a stream. `node:readline` would also end a line at U+2028, which JSON allows in a text. */
import type { Readable } from 'node:stream';

/** Returns a function that gives the text after the last line break. */
export function readJsonLines(input: Readable, take: (line: string) => void): () => string {
  // `split2` scans an unfinished line again for each chunk, which takes seconds for a line of 16 MB.
  let open = '';
  input.setEncoding('utf8').on('data', (text: string) => {
    const lines = text.split('\n');
    lines[0] = open + lines[0];
    open = lines.pop() as string;
    for (const line of lines) take(line);
  });
  return () => open;
}
