/**
 * Follows the files to which programs write their assertions. An SDK empties its file at each start, and several processes may
 * write to one file at their own offsets. So a changed file is read whole, and each line is passed on once.
 */

import { readFileSync, statSync } from 'node:fs';
import { ASSERTION_MARK } from '../../output/assertion-line.ts';
import { fieldsOfLine } from '../../output/json-line.ts';

/** In the directory of a node. */
export const ASSERTIONS = 'assertions.jsonl';

/** A large file is read less often, so that the harness spends at most one part in so many on it. */
const TIME_SHARE = 20;

interface Followed {
  readonly path: string;
  readonly take: (line: string) => void;
  readonly seen: Set<string>;
  stamp: string;
}

export class AssertionFiles {
  readonly #files = new Set<Followed>();
  #nextMs = 0;

  /** The returned function reads the file for the last time. */
  follow(path: string, take: (line: string) => void): () => void {
    const file = { path, take, seen: new Set<string>(), stamp: '' };
    this.#files.add(file);
    return () => void (this.#files.delete(file) && read(file));
  }

  poll(): void {
    const startMs = performance.now();
    if (startMs < this.#nextMs) return;
    const startUs = process.cpuUsage().user;
    this.readAll();
    this.#nextMs = startMs + (TIME_SHARE * (process.cpuUsage().user - startUs)) / 1000;
  }

  /** Call it before a program starts again, and at the end. */
  readAll(): void {
    for (const file of this.#files) read(file);
  }
}

function read(file: Followed): void {
  let text: string;
  try {
    const stats = statSync(file.path, { throwIfNoEntry: false });
    const stamp = `${stats?.size} ${stats?.mtimeMs}`;
    // Two writes within one tick of the kernel's clock have the same time.
    const isSettled = stamp === file.stamp && Date.now() - (stats?.mtimeMs ?? 0) > 100;
    if (stats?.isFile() !== true || isSettled) return;
    file.stamp = stamp;
    text = readFileSync(file.path, 'utf8');
  } catch (error) {
    // This line is reported as unreadable, so the run cannot pass.
    text = `${ASSERTION_MARK}: ${error}\n`;
  }
  const pieces = text.split(/[\r\n]/);
  // The last line may still grow. But a kill may also come just before its line break.
  if (fieldsOfLine(pieces.at(-1) ?? '') === undefined) pieces.pop();
  for (const piece of pieces) {
    // Another process may have written into the middle of an older line.
    const start = piece.lastIndexOf(ASSERTION_MARK);
    const line = piece.slice(start);
    if (start < 0 || file.seen.has(line)) continue;
    file.seen.add(line);
    file.take(line);
  }
}
