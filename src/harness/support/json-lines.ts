/** Reads lines of JSON from a stream. `node:readline` would also end a line at U+2028, which JSON allows in a text. */
import type { Readable } from 'node:stream';
import { LineSplitter } from './line-splitter.ts';

/** Returns a function that gives the last line if it has no line break. */
export function readJsonLines(input: Readable, take: (line: string) => void): () => string[] {
  const splitter = new LineSplitter();
  input.setEncoding('utf8').on('data', (text: string) => {
    for (const line of splitter.push(text)) take(line);
  });
  return () => splitter.end();
}
