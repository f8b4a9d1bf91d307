/**
 * Flushes, once in a process, what the core takes for durable. A new directory may lie directly under the root. One with data may be
 * a copy that is still in the page cache.
 */
import { closeSync, fsyncSync, openSync, readdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { WITNESS_NAME } from '../../core/storage/witness-file.ts';
import { ServerExitCode, StartupError } from '../startup-error.ts';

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
      flush(path);
    } catch {
      // A file may be missing and a directory read-only, and Windows cannot flush a directory.
    }
  }
}

/** Some file systems, such as CIFS, have no fsync for directories. */
export function lacksDirectoryFlush(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'EINVAL' || code === 'ENOTSUP';
}

/** Without this flush, a power loss can take a new log file with all its acknowledged writes. */
export function requireDirectoryFlush(directory: string): void {
  try {
    flush(directory);
  } catch (error) {
    // Windows needs no such flush, and the core reports a failing disk when it uses it.
    if (!lacksDirectoryFlush(error)) return;
    throw new StartupError('DATA_DIRECTORY', ServerExitCode.dataDirectory, {
      what: `a power loss could lose acknowledged writes in ${directory}`,
      why: 'its file system cannot fsync a directory',
      whatToDo: 'use a local disk, or accept the risk with datadir.allowNoFsync=true',
    });
  }
}

function flush(path: string): void {
  const file = openSync(path, 'r');
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}
