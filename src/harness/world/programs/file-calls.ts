/**
 * The single system calls of `node:fs` on the simulated disk, which holds the working directory. Other paths are real files,
 * such as the assets of a package. They can only be read.
 */
import real from 'node:fs';
import { posix, win32 } from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { FileSystem, FileSystemError, type Place } from '../disk/file-system.ts';
import { type Inode, type RegularFile, walk } from '../disk/inode.ts';
import { ENDED, guest, outside, perGuest, refuse } from './guest.ts';
import type { AnyFunction } from './patches.ts';
import { fileError } from './system-error.ts';

/** The working directory of every simulated program. */
export const HOME = '/simulated';

export type Path = string | Buffer | URL;
type Position = number | bigint | null | undefined;

export interface Options {
  readonly encoding?: BufferEncoding | null;
  readonly flag?: string | number;
  readonly mode?: number;
  readonly flush?: boolean;
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly withFileTypes?: boolean;
  readonly throwIfNoEntry?: boolean;
  readonly bigint?: boolean;
  readonly signal?: AbortSignal | undefined;
}

interface Descriptor {
  readonly inode: Inode;
  readonly flags: number;
  position: number;
}

const { O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND } = real.constants;
/** Windows lacks these two, but a program can ask for them there with the flag `as`. */
const { O_SYNC, O_DSYNC } = { O_SYNC: 1 << 20, O_DSYNC: 1 << 20, ...(real.constants as object) };
const WRITES = O_WRONLY | O_RDWR;
const TYPE_BITS = {
  file: 0o100000,
  directory: 0o40000,
  symlink: 0o120000,
  socket: 0o140000,
  fifo: 0o10000,
};
/** The values of libuv's `uv_dirent_type_t`. */
const ENTRY_TYPES = { file: 1, directory: 2, symlink: 3, fifo: 4, socket: 5 };
const FIRST_DESCRIPTOR = 20;

const descriptors = perGuest(() => new Map<number, Descriptor>());
const disk = (): FileSystem => guest().options.files;
const isWindows = (): boolean => process.platform === 'win32';

/** The path with `/` between its names. On Windows, a program's `node:path` writes `\`. */
export function textOf(path: Path): string {
  const windows = isWindows() && !(path instanceof URL && path.pathname.startsWith(HOME));
  const text = path instanceof URL ? fileURLToPath(path, { windows }) : `${path}`;
  return windows ? text.replaceAll('\\', '/') : text;
}

function absolute(path: Path): string {
  const text = textOf(path);
  // The simulated disk has no drive letter and is not a network share.
  const hasDrive = isWindows() && win32.parse(text).root.length > 1;
  return hasDrive ? textOf(win32.normalize(text)) : posix.resolve(HOME, text);
}

export const isSimulated = (path: Path): boolean => `${absolute(path)}/`.startsWith(`${HOME}/`);
export const bytesOf = (
  data: string | ArrayBufferView,
  encoding?: BufferEncoding | null,
): Buffer =>
  typeof data === 'string'
    ? Buffer.from(data, encoding ?? 'utf8')
    : Buffer.from(data.buffer, data.byteOffset, data.byteLength);

/** One system call. A kill may come before it. */
function syscall<T>(name: string, detail: unknown, work: () => T, path?: string): T {
  if (!guest().effect(name, detail)) throw ENDED;
  try {
    return work();
  } catch (error) {
    throw error instanceof FileSystemError ? fileError(name, error.code, path) : error;
  }
}

function placeOf(path: Path, follows = false): Place {
  if (!isSimulated(path)) refuse(`a write to ${absolute(path)}, outside of its working directory`);
  return disk().locate(absolute(path), follows);
}

const atPlace = <T>(name: string, path: Path, work: (place: Place) => T, follows = false): T =>
  syscall(name, absolute(path), () => work(placeOf(path, follows)), `${path}`);

export const inodeAt = (name: string, path: Path, follows = true): Inode =>
  atPlace(name, path, (place) => disk().get(place), follows);

export function descriptorOf(name: string, fd: number): Descriptor {
  const found = descriptors().get(fd);
  if (found === undefined) throw fileError(name, 'EBADF');
  return found;
}

function regular(inode: Inode): RegularFile {
  if (inode.kind !== 'file') throw new FileSystemError('EISDIR');
  return inode;
}

function flagsOf(text: string): number {
  const bits: Readonly<Record<string, number>> = {
    w: O_CREAT | O_TRUNC,
    a: O_CREAT | O_APPEND,
    x: O_EXCL,
    s: O_SYNC,
  };
  const access = text.includes('+') ? O_RDWR : text.includes('r') ? 0 : O_WRONLY;
  return text.split('').reduce((flags, letter) => flags | (bits[letter] ?? 0), access);
}

function copyOfReal(path: string): Inode {
  if (/^\/(proc|sys)\//.test(path)) throw fileError('open', 'ENOENT', path);
  if (!real.statSync(path).isFile()) refuse(`the real directory or device ${path}`);
  const scratch = new FileSystem('ordered', () => 0);
  const file = scratch.createFile(scratch.locate('copy'));
  scratch.write(file, 0, real.readFileSync(path));
  return file;
}

export function open(path: Path, given?: string | number | null, mode?: number): number {
  const flags = typeof given === 'number' ? given : flagsOf(given ?? 'r');
  const findOrCreate = (place: Place): Inode => {
    if (flags & O_CREAT && (flags & O_EXCL || disk().find(place) === undefined)) {
      return disk().createFile(place, { mode: (mode ?? 0o666) & ~0o22 });
    }
    const found = disk().get(place);
    if (flags & O_TRUNC) disk().truncate(regular(found), 0);
    return flags & WRITES ? regular(found) : found;
  };
  const isReal = !isSimulated(path) && (flags & (WRITES | O_CREAT | O_TRUNC)) === 0;
  const inode = isReal ? copyOfReal(absolute(path)) : atPlace('open', path, findOrCreate, true);
  let fd = FIRST_DESCRIPTOR;
  while (descriptors().has(fd)) fd++;
  descriptors().set(fd, { inode, flags, position: 0 });
  return fd;
}

export function close(fd: number): void {
  if (!descriptors().delete(fd)) throw fileError('close', 'EBADF');
}

const isGiven = (position: Position): boolean => (position ?? -1) >= 0;

export function readBytes(fd: number, sizeBytes: number, position?: Position): Buffer {
  const opened = descriptorOf('read', fd);
  if (opened.flags & O_WRONLY) throw fileError('read', 'EBADF');
  const offset = isGiven(position) ? Number(position) : opened.position;
  const bytes = syscall('read', offset, () => regular(opened.inode).data.read(offset, sizeBytes));
  if (!isGiven(position)) opened.position += bytes.length;
  return bytesOf(bytes);
}

export function writeBytes(fd: number, bytes: Buffer, position?: Position): number {
  if (fd === 1 || fd === 2) {
    guest().write(bytes.toString());
    return bytes.length;
  }
  const opened = descriptorOf('write', fd);
  if ((opened.flags & WRITES) === 0) throw fileError('write', 'EBADF');
  if (bytes.length === 0) return 0;
  const file = regular(opened.inode);
  const asked = isGiven(position) ? Number(position) : opened.position;
  const offset = opened.flags & O_APPEND ? file.data.sizeBytes : asked;
  syscall('write', bytes, () => disk().write(file, offset, bytes));
  if (!isGiven(position)) opened.position = offset + bytes.length;
  if (opened.flags & (O_SYNC | O_DSYNC)) fsync(fd);
  return bytes.length;
}

/** Offset, length and position come one by one or as an object. */
function rangeOf(
  view: ArrayBufferView,
  [first, ...others]: readonly unknown[],
): [Buffer, Position] {
  const range =
    typeof first === 'object' && first !== null
      ? first
      : { offset: first, length: others[0], position: others[1] };
  const { offset, length, position } = range as Readonly<Record<string, number | null>>;
  return [
    bytesOf(view)
      .subarray(offset ?? 0)
      .subarray(0, length ?? undefined),
    position,
  ];
}

export function fsync(fd: number): void {
  syscall('fsync', fd, () => disk().flush(descriptorOf('fsync', fd).inode));
}

export function ftruncate(fd: number, sizeBytes = 0): void {
  const { inode, flags } = descriptorOf('ftruncate', fd);
  if ((flags & WRITES) === 0) throw fileError('ftruncate', 'EINVAL');
  syscall('ftruncate', sizeBytes, () => disk().truncate(regular(inode), sizeBytes));
}

function statsOf(inode: Inode, options?: Options): real.Stats {
  if (options?.bigint === true) refuse('fs.stat with `bigint`');
  const { id: ino, links: nlink, uid, gid, modifiedMs, changedMs = modifiedMs } = inode;
  const size = inode.kind === 'file' ? inode.data.sizeBytes : 4096;
  const mode = TYPE_BITS[inode.kind] | inode.mode;
  const stats = {
    dev: 1,
    rdev: 0,
    ino,
    nlink,
    uid,
    gid,
    mode,
    size,
    blksize: 4096,
    blocks: Math.ceil(size / 512),
  };
  for (const name of ['atime', 'mtime', 'ctime', 'birthtime']) {
    const ms = name === 'ctime' ? changedMs : modifiedMs;
    Object.assign(stats, { [name]: new Date(ms), [`${name}Ms`]: ms });
  }
  return Object.setPrototypeOf(stats, real.Stats.prototype);
}

export function exists(path: Path, follows = true): boolean {
  try {
    return disk().find(placeOf(path, follows)) !== undefined;
  } catch {
    return false;
  }
}

const statter =
  (name: string, follows: boolean) =>
  (path: Path, options?: Options): real.Stats | undefined =>
    options?.throwIfNoEntry === false && !exists(path, follows)
      ? undefined
      : statsOf(inodeAt(name, path, follows), options);

export function readdir(path: Path, options?: Options): unknown[] {
  const inode = inodeAt('scandir', path);
  if (inode.kind !== 'directory') throw fileError('scandir', 'ENOTDIR', `${path}`);
  const entries = [...(options?.recursive === true ? walk(inode) : inode.entries)];
  return entries
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, entry]) => {
      if (options?.withFileTypes !== true) return name;
      const { dir, base } = posix.parse(posix.join(textOf(path), name));
      return Reflect.construct(real.Dirent, [base, ENTRY_TYPES[entry.kind], dir]);
    });
}

export const mkdir = (path: Path): void =>
  void atPlace('mkdir', path, (place) => disk().createDirectory(place));

export const unlink = (path: Path): void =>
  atPlace('unlink', path, (place) => disk().unlink(place));

export const rmdir = (path: Path): void =>
  atPlace('rmdir', path, (place) => disk().removeDirectory(place));

function realpath(path: Path): string {
  inodeAt('realpath', path);
  const { directory, name } = placeOf(path, true);
  const [parent = ''] = [...walk(disk().root)].find(([, inode]) => inode === directory) ?? [];
  return posix.join('/', parent, name);
}

function readlink(path: Path): string {
  const inode = inodeAt('readlink', path, false);
  if (inode.kind !== 'symlink') throw fileError('readlink', 'EINVAL', `${path}`);
  return inode.target;
}

/** For calls that change nothing. */
const orReal =
  (simulated: AnyFunction, ofHost: AnyFunction): AnyFunction =>
  (path: Path, options?: unknown) =>
    isSimulated(path) ? simulated(path, options) : outside(() => ofHost(absolute(path), options));

const changer = (name: string, change: AnyFunction): Record<string, AnyFunction> => ({
  [name]: (path: Path, ...args) =>
    disk().setAttributes(inodeAt(name, path), change(...args) as object),
  [`f${name}`]: (fd: number, ...args) =>
    syscall(name, fd, () =>
      disk().setAttributes(descriptorOf(name, fd).inode, change(...args) as object),
    ),
});

export const existsSync = orReal((path: Path) => exists(path), real.existsSync);

/** By their names without `Sync`. */
export const fileCalls: Readonly<Record<string, AnyFunction>> = {
  open,
  close,
  fsync,
  fdatasync: fsync,
  ftruncate,
  unlink,
  read(fd: number, view: ArrayBufferView, ...range: unknown[]): number {
    const [target, position] = rangeOf(view, range);
    return readBytes(fd, target.length, position).copy(target);
  },
  write: (fd: number, data: string | ArrayBufferView, ...rest) =>
    typeof data === 'string'
      ? writeBytes(fd, bytesOf(data, rest[1] as BufferEncoding), rest[0] as Position)
      : writeBytes(fd, ...rangeOf(data, rest)),
  writev: (fd: number, views: Uint8Array[], position: Position) =>
    writeBytes(fd, Buffer.concat(views), position),
  rename: (from: Path, to: Path) =>
    atPlace('rename', from, (place) => disk().rename(place, placeOf(to))),
  link: (from: Path, to: Path) =>
    atPlace('link', from, (place) => disk().link(placeOf(to), disk().get(place))),
  symlink: (target: Path, path: Path) =>
    void atPlace('symlink', path, (place) => disk().createSymlink(place, textOf(target))),
  mkdtemp(prefix: string): string {
    const path = prefix + bytesOf(guest().random.bytes(3)).toString('hex');
    mkdir(path);
    return path;
  },
  fstat: (fd: number, options?: Options) => statsOf(descriptorOf('fstat', fd).inode, options),
  stat: orReal(statter('stat', true), real.statSync),
  lstat: orReal(statter('lstat', false), real.lstatSync),
  access: orReal((path: Path) => void inodeAt('access', path), real.accessSync),
  readdir: orReal(readdir, real.readdirSync),
  realpath: orReal(realpath, real.realpathSync),
  readlink: orReal(readlink, real.readlinkSync),
  ...changer('chmod', (mode: number | string) => ({
    mode: (typeof mode === 'string' ? Number.parseInt(mode, 8) : mode) & 0o7777,
  })),
  ...changer('chown', (uid: number, gid: number) => ({ uid, gid })),
  ...changer('utimes', (_, time: Date | number) => ({
    modifiedMs: time instanceof Date ? time.getTime() : time * 1000,
  })),
};
