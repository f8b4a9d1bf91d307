/**
 * Flushes, once in a process, what the core takes for durable. A new directory may lie directly under the root. One with data may be
 * a copy that is still in the page cache.
 */
import { closeSync, fsyncSync, openSync, readdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { WITNESS_NAME } from '../../core/storage/witness-file.ts';

const above = (path: string): string[] =>
  dirname(path) === path ? [] : [dirname(path), ...above(dirname(path))];

/** An empty directory counts as new, because the process that made it may have been killed before this flush. */
export function flushFoundDirectory(directory: string): void {
  const parent = dirname(resolve(directory));
  const paths =
    readdirSync(directory).length === 0
      ? above(parent).slice(-1)
      : [join(directory, WITNESS_NAME), join(parent, 'myid'), ...above(parent)];
  for (const path of paths) {
    try {
      const file = openSync(path, 'r');
      try {
        fsyncSync(file);
      } finally {
        closeSync(file);
      }
    } catch {
      // A file may be missing and a directory read-only, and Windows cannot flush a directory.
    }
  }
}
