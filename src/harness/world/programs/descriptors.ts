/** The open files of a guest. */

import real from 'node:fs';
import { FileSystem, FileSystemError, type FlushMark, type Place } from '../disk/file-system.ts';
import type { Inode, RegularFile } from '../disk/inode.ts';
import { reserveSpace } from './disk-limit.ts';
import {
  atPlace,
  changeable,
  disk,
  hasEndSlash,
  hostPath,
  type Path,
  permit,
  settings,
  syscall,
} from './file-paths.ts';
import { guest, outside, perGuest, refuse } from './guest.ts';
import { movedBytes, type OddResult } from './odd-results.ts';
import { fileError } from './system-error.ts';

export type Position = number | bigint | null | undefined;

interface Descriptor {
  readonly inode: Inode;
  readonly flags: number;
  position: number;
  /** Absent on the simulated disk. Only calls of that disk are effects, because Node also reads real files for itself. */
  readonly source?: 'host' | 'output' | 'null';
}

const { O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND, R_OK, W_OK } = real.constants;
/** Windows lacks the first four, so a program gets the values of Linux there. */
export const constants = Object.assign(
  {
    __proto__: null,
    O_SYNC: 0x10_1000,
    O_DSYNC: 0x1000,
    O_DIRECTORY: 0x1_0000,
    O_NOFOLLOW: 0x2_0000,
  },
  real.constants,
);
const { O_SYNC, O_DSYNC, O_DIRECTORY, O_NOFOLLOW } = constants;
const WRITES = O_WRONLY | O_RDWR;
/** No real file has such a descriptor. */
const FIRST_DESCRIPTOR = 1_000_000;
const DEVICES: Readonly<Record<string, number>> = {
  '/dev/null': 0,
  '/dev/stdin': 0,
  '/dev/stdout': 1,
  '/dev/stderr': 2,
};

const scratchDisk = (): FileSystem => new FileSystem('ordered', () => 0);

function device(fd: number): Descriptor {
  const scratch = scratchDisk();
  const inode = scratch.createSpecial(scratch.locate('device'), 'fifo', {});
  return { inode, flags: O_RDWR, position: 0, source: fd === 0 ? 'null' : 'output' };
}

const descriptors = perGuest(() => new Map([0, 1, 2].map((fd) => [fd, device(fd)])));

export function descriptorOf(name: string, fd: number): Descriptor {
  const found = descriptors().get(fd);
  if (found === undefined) throw fileError(name, 'EBADF');
  return found;
}

function regular(inode: Inode): RegularFile {
  if (inode.kind === 'file') return inode;
  throw new FileSystemError(inode.kind === 'directory' ? 'EISDIR' : 'EINVAL');
}

/** Reads from the host. The files that describe the host itself do not exist. */
export function onHost<T>(name: string, path: string, read: () => T): T {
  if (/^\/(proc|sys)\//.test(path)) throw fileError(name, 'ENOENT', path);
  return outside(read);
}

function copyOfReal(path: string): Inode {
  const stats = onHost('open', path, () => real.statSync(path, { throwIfNoEntry: false }));
  if (stats === undefined) throw fileError('open', 'ENOENT', path);
  const scratch = scratchDisk();
  if (stats.isDirectory()) return scratch.root;
  if (!stats.isFile()) refuse(`the real device ${path}`);
  const file = scratch.createFile(scratch.locate('copy'), { mode: stats.mode & 0o7777 });
  scratch.write(
    file,
    0,
    outside(() => real.readFileSync(path)),
  );
  return file;
}

function opened(path: Path, flags: number, mode: number): Descriptor {
  const isNew = (flags & O_CREAT) !== 0 && (flags & O_EXCL) !== 0;
  const follows = !isNew && (flags & O_NOFOLLOW) === 0;
  const onDisk = (place: Place): Inode => {
    if (flags & O_CREAT && hasEndSlash(path)) throw new FileSystemError('EISDIR');
    if (isNew || (flags & O_CREAT && disk().find(place) === undefined))
      return disk().createFile(changeable(place), { mode: mode & 0o7777 & ~settings().umask });
    const found = disk().get(place);
    if (flags & O_DIRECTORY && found.kind !== 'directory') throw new FileSystemError('ENOTDIR');
    if (found.kind === 'symlink') throw new FileSystemError('ELOOP');
    permit(found, (flags & O_WRONLY ? 0 : R_OK) | (flags & (WRITES | O_TRUNC) ? W_OK : 0));
    if (flags & O_TRUNC) disk().truncate(regular(found), 0);
    return flags & (WRITES | O_CREAT) ? regular(found) : found;
  };
  const host = hostPath(path, follows);
  if (host !== undefined && host in DEVICES) return device(DEVICES[host] as number);
  if (host !== undefined && (flags & (WRITES | O_CREAT | O_TRUNC)) === 0)
    return { inode: copyOfReal(host), flags, position: 0, source: 'host' };
  return { inode: atPlace('open', path, onDisk, follows), flags, position: 0 };
}

/** Turns a flag with `s` into its number, because Node drops that letter on Windows. */
export function keepingSync(flag: unknown): unknown {
  if (typeof flag !== 'string' || !/^(s[ar]|[ar]s)\+?$/.test(flag)) return flag;
  const [mode, access] = flag.includes('a') ? [O_APPEND | O_CREAT, O_WRONLY] : [0, 0];
  return O_SYNC | mode | (flag.endsWith('+') ? O_RDWR : access);
}

export function open(path: Path, flags: number, mode = 0o666): number {
  let fd = FIRST_DESCRIPTOR;
  while (descriptors().has(fd)) fd++;
  descriptors().set(fd, opened(path, flags, mode));
  return fd;
}

export function close(fd: number): void {
  if (!descriptors().delete(fd)) throw fileError('close', 'EBADF');
  // The descriptor is gone also if the call fails.
  failOddly('close');
}

/** For a call that is no effect of its guest. */
export function failOddly(name: 'close' | 'fstat'): void {
  const odd = guest().site.odd?.(name);
  if (odd !== undefined) throw fileError(name, odd);
}

/** The number of files that the running guest has opened and not closed. */
export const countOpenFiles = (): number =>
  [...descriptors().keys()].filter((fd) => fd >= FIRST_DESCRIPTOR).length;

const openOnDisk = (): Inode[] =>
  [...descriptors().values()]
    .filter(({ source }) => source === undefined)
    .map(({ inode }) => inode);

const isGiven = (position: Position): boolean =>
  (typeof position === 'bigint' || Number.isSafeInteger(position)) && Number(position) >= 0;

export function readBytes(fd: number, sizeBytes: number, position?: Position): Uint8Array {
  const own = descriptorOf('read', fd);
  const { inode, flags, source } = own;
  if (flags & O_WRONLY) throw fileError('read', 'EBADF');
  if (inode.kind === 'directory') throw fileError('read', 'EISDIR');
  if (inode.kind !== 'file') return new Uint8Array(0);
  const offset = isGiven(position) ? Number(position) : own.position;
  const read = (odd?: OddResult): Uint8Array => inode.data.read(offset, movedBytes(odd, sizeBytes));
  const bytes = source === 'host' ? read() : syscall('read', offset, read);
  if (!isGiven(position)) own.position += bytes.length;
  return bytes;
}

export function writeBytes(fd: number, bytes: Uint8Array, position?: Position): number {
  const own = descriptorOf('write', fd);
  const { inode, flags, source } = own;
  if ((flags & WRITES) === 0) throw fileError('write', 'EBADF');
  if (source === 'output') guest().write(Buffer.from(bytes).toString());
  if (inode.kind !== 'file' || bytes.length === 0) return bytes.length;
  const asked = isGiven(position) ? Number(position) : own.position;
  const offset = flags & O_APPEND ? inode.data.sizeBytes : asked;
  const sizeBytes = syscall('write', bytes, (odd) => {
    const taken = bytes.subarray(0, movedBytes(odd, bytes.length));
    reserveSpace(inode, inode.data.growthBytes(offset, taken.length), openOnDisk);
    disk().write(inode, offset, taken);
    return taken.length;
  });
  if (!isGiven(position)) own.position = offset + sizeBytes;
  if (flags & (O_SYNC | O_DSYNC)) flush((flags & O_SYNC) === O_SYNC ? 'fsync' : 'fdatasync', fd);
  return sizeBytes;
}

/** The changes that a flush covers if it begins now. */
export function flushMarkOf(fd: number): FlushMark | undefined {
  const inode = descriptors().get(fd)?.inode;
  return inode && disk().markFlush(inode);
}

export function flush(name: string, fd: number, covered?: FlushMark): void {
  const { inode, source } = descriptorOf(name, fd);
  if (source === undefined)
    syscall(name, fd, () => disk().flush(inode, name === 'fdatasync', covered));
}

export function ftruncate(fd: number, sizeBytes: number): void {
  const { inode, flags } = descriptorOf('ftruncate', fd);
  if ((flags & WRITES) === 0) throw fileError('ftruncate', 'EINVAL');
  syscall('ftruncate', sizeBytes, () => disk().truncate(regular(inode), sizeBytes));
}
