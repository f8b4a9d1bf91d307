/** Limits the size of a simulated disk, because its files are in the memory of the harness. */
import { posix } from 'node:path';
import type { FileSystem } from '../disk/file-system.ts';
import { type Inode, type RegularFile, walk } from '../disk/inode.ts';
import { decoded, disk } from './file-paths.ts';
import { ENDED, guest } from './guest.ts';

const LIMIT_MIB = 256;
const LIMIT_BYTES = LIMIT_MIB * 1024 * 1024;

/** How much each disk can grow before its files have to be counted again. */
const rooms = new WeakMap<FileSystem, number>();

/**
 * Call this before a write that needs `bytes` of new space. If the disk has no room, the run ends without a verdict. The program
 * gets no ENOSPC, because a real disk would have taken the write. `openFiles` lists those that take space even without a name.
 */
export function reserveSpace(file: RegularFile, bytes: number, openFiles: () => Inode[]): void {
  let room = rooms.get(disk()) ?? 0;
  if (bytes > room) room = LIMIT_BYTES - usedBytes(openFiles());
  if (bytes > room) failRun(file);
  rooms.set(disk(), room - bytes);
}

function usedBytes(openFiles: readonly Inode[]): number {
  const inodes = new Set(openFiles);
  for (const [, inode] of walk(disk().root)) inodes.add(inode);
  let sum = 0;
  for (const inode of inodes) if (inode.kind === 'file') sum += inode.data.usedBytes;
  return sum;
}

function failRun(file: RegularFile): never {
  const writer = guest();
  const [path] = [...walk(disk().root)].find(([, inode]) => inode === file) ?? [];
  const target = path === undefined ? 'a deleted file' : decoded(posix.join('/', path));
  writer.site.fail(
    `the disk of ${writer.options.name} has reached the simulator's limit of ${LIMIT_MIB} MiB, in a write to ${target}`,
    'A simulated disk is kept in memory. Shorten the run, or use --world process.',
  );
  writer.end();
  throw ENDED;
}
