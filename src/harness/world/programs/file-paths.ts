/**
 * The paths of a guest. The simulated disk holds its first working directory. Other paths are real files, such as the assets of a
 * package, and can only be read.
 */

import { constants } from 'node:fs';
import { posix, win32 } from 'node:path';
import process from 'node:process';
import { type FileSystem, FileSystemError, type Place } from '../disk/file-system.ts';
import { type Inode, walk } from '../disk/inode.ts';
import { ENDED, guest, perGuest, refuse } from './guest.ts';
import { isError, isOddCall, type OddResult } from './odd-results.ts';
import { errnoOf, fileError } from './system-error.ts';

const { W_OK, X_OK } = constants;

export const HOME = '/simulated';

export type Path = string | Uint8Array;

export const settings = perGuest(({ options }) => ({ cwd: options.cwd ?? HOME, umask: 0o22 }));
export const ownUid = (): number => guest().options.uid ?? 0;
export const disk = (): FileSystem => guest().options.files;
const isWindows = (): boolean => process.platform === 'win32';

/** A name is a string of bytes, as on Linux. On Windows, a program's `node:path` writes `\`. */
export function nameOf(path: Path): string {
  const name = Buffer.from(path).toString('latin1');
  return isWindows() ? name.replaceAll('\\', '/').replace('//?/', '') : name;
}

export function decoded(
  name: string,
  encoding?: BufferEncoding | 'buffer' | null,
): string | Buffer {
  const bytes = Buffer.from(name, 'latin1');
  return encoding === 'buffer' ? bytes : bytes.toString(encoding ?? 'utf8');
}

function absolute(path: Path): string {
  const name = nameOf(path);
  // The simulated disk has no drive letter and is not a network share.
  const hasRoot = isWindows() ? win32.isAbsolute(name) : name.startsWith('/');
  return hasRoot ? name : `${nameOf(settings().cwd)}/${name}`;
}

const isOutside = (name: string): boolean => !`${posix.normalize(name)}/`.startsWith(`${HOME}/`);

/** The disks that have had a symbolic link that may lead to a real file. */
const linkedOut = new WeakSet<FileSystem>();
const LINKS_MAX = 40;

export function noteLink(target: string): void {
  if (target.includes('..') || (target.startsWith('/') && isOutside(target))) linkedOut.add(disk());
}

/** Returns undefined for a path on the simulated disk. */
export function hostPath(path: Path, follows = true, depth = 0): string | undefined {
  const name = absolute(path);
  const parts = linkedOut.has(disk()) && depth < LINKS_MAX ? name.split('/') : [];
  for (let count = 2; count < parts.length + Number(follows); count++) {
    const inode = find(parts.slice(0, count).join('/'));
    if (inode?.kind !== 'symlink') continue;
    const base = inode.target.startsWith('/') ? [] : parts.slice(0, count - 1);
    const next = [...base, inode.target, ...parts.slice(count)].join('/');
    return hostPath(decoded(next, 'buffer'), follows, depth + 1);
  }
  return isOutside(name) ? `${decoded(posix.normalize(name))}` : undefined;
}

function find(name: string): Inode | undefined {
  try {
    return disk().find(disk().locate(name));
  } catch {
    return undefined;
  }
}

/** `bits` are those of `access`. The program owns all files of its disk, so the bits of the owner decide. */
export function permit<Found extends Inode>(inode: Found, bits: number): Found {
  const { uid } = guest().options;
  if (uid === 0 || ((inode.mode >> 6) & bits) === bits) return inode;
  if (uid === undefined)
    refuse(`a file against its mode ${inode.mode.toString(8)}, as only root may`);
  throw new FileSystemError('EACCES');
}

/** For a call that adds or removes the name. */
export function changeable(place: Place): Place {
  permit(place.directory, W_OK);
  return place;
}

export function placeOf(path: Path, follows = false): Place {
  const real = hostPath(path, follows);
  if (real !== undefined)
    refuse(`a write to ${real}, a real file outside of ${HOME} and os.tmpdir()`);
  if (path.length === 0) throw new FileSystemError('ENOENT');
  const name = absolute(path);
  // A path may begin among the real directories.
  const place = disk().locate(name.startsWith(HOME) ? name : posix.normalize(name), follows);
  permit(place.directory, X_OK);
  if (name.endsWith('/') && disk().find(place)?.kind === 'file')
    throw new FileSystemError('ENOTDIR');
  return place;
}

export const hasEndSlash = (path: Path): boolean => nameOf(path).endsWith('/');

export function pathOf({ directory, name }: Place): string {
  const [parent = ''] = [...walk(disk().root)].find(([, inode]) => inode === directory) ?? [];
  return posix.join('/', parent, name);
}

/** One system call. A kill may come before it. `work` gets the odd result that a search has chosen, unless that is an error. */
export function syscall<T>(
  name: string,
  detail: unknown,
  work: (odd?: OddResult) => T,
  ...paths: readonly Path[]
): T {
  if (!guest().effect(name, detail)) throw ENDED;
  const failed = (code: string): Error =>
    fileError(name, code, ...paths.map((path) => Buffer.from(path).toString()));
  const odd = isOddCall(name) ? guest().site.odd?.(name) : undefined;
  if (isError(odd)) throw failed(odd);
  try {
    return work(odd);
  } catch (error) {
    throw error instanceof FileSystemError ? failed(error.code) : error;
  }
}

export const atPlace = <T>(
  name: string,
  path: Path,
  work: (place: Place) => T,
  follows = false,
): T => syscall(name, path, () => work(placeOf(path, follows)), path);

export const inodeAt = (name: string, path: Path, follows = true): Inode =>
  atPlace(name, path, (place) => disk().get(place), follows);

/** Returns the number of the file of a Unix socket, or the negative one of an error. */
export function socketFileAt(path: string, call: 'bind' | 'connect' | 'unlink'): number {
  if (path.startsWith('\0') || hostPath(path) !== undefined)
    refuse(`the Unix socket ${JSON.stringify(path)}, outside of its working directory`);
  try {
    const place = placeOf(path, call === 'connect');
    const { id } =
      call === 'bind' ? disk().createSpecial(place, 'socket', { mode: 0o755 }) : disk().get(place);
    if (call === 'unlink') disk().unlink(place);
    return id;
  } catch (error) {
    if (!(error instanceof FileSystemError)) throw error;
    if (call !== 'bind') return errnoOf(error.code);
    return errnoOf(error.code === 'EEXIST' ? 'EADDRINUSE' : 'EACCES');
  }
}
