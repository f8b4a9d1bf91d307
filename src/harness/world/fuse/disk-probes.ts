/** Examines a mounted disk from the node's side: by system calls on its data directory. */
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import type { DiskFailure } from '../../interfaces/world.ts';
import type { Difference } from '../disk/copies.ts';
import { PROBE_NAME } from './commands.ts';
import { hostPath } from './host-files.ts';

export interface Trial {
  readonly state: DiskFailure | 'none' | 'unknown';
  /** Of the flush, also of one that failed. Infinite if there was none. */
  readonly delayMs: number;
}

/** Appends a byte and flushes it. */
export async function tryAppend(directory: string): Promise<Trial> {
  const file = await open(join(directory, PROBE_NAME), 'a').catch(() => undefined);
  if (file === undefined) return { state: 'unknown', delayMs: Infinity };
  const outcome = (call: Promise<unknown>, failure: DiskFailure): Promise<Trial['state']> =>
    call.then(
      () => 'none',
      ({ code }: NodeJS.ErrnoException) =>
        code === 'ENOSPC' ? 'full' : code === 'EIO' ? failure : 'unknown',
    );
  const written = await outcome(file.write('.'), 'write');
  const startMs = performance.now();
  const flushed = await outcome(file.datasync(), 'flush');
  const delayMs = Math.ceil(performance.now() - startMs);
  // The trial is over, also if the disk has lost its power since.
  await file.close().catch(() => {});
  return { state: written === 'none' ? flushed : written, delayMs };
}

/** False if a reader still gets the old byte, as it would from a cache. */
export async function isVisible(
  directory: string,
  { path, offset, oldByte }: Difference,
): Promise<boolean> {
  try {
    const file = await open(hostPath(directory, path));
    try {
      const { bytesRead, buffer } = await file.read(Buffer.alloc(1), 0, 1, offset);
      return (bytesRead === 0 ? -1 : buffer[0]) !== oldByte;
    } finally {
      await file.close();
    }
  } catch (error) {
    return ['ENOENT', 'ENOTDIR', 'EISDIR'].includes((error as NodeJS.ErrnoException).code ?? '');
  }
}
