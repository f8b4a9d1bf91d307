/** The functions of Node's native layer of `fs`, on the simulated disk. Node has checked most of their arguments. */

import { constants } from 'node:fs';
import { posix } from 'node:path';
import {
  type FileSystem,
  FileSystemError,
  type FlushMark,
  type Place,
} from '../disk/file-system.ts';
import type { Inode } from '../disk/inode.ts';
import { binding } from './bindings.ts';
import {
  close,
  descriptorOf,
  failOddly,
  flush,
  ftruncate,
  onHost,
  open,
  type Position,
  readBytes,
  writeBytes,
} from './descriptors.ts';
import {
  atPlace,
  changeable,
  decoded,
  disk,
  hasEndSlash,
  hostPath,
  inodeAt,
  nameOf,
  noteLink,
  ownUid,
  type Path,
  pathOf,
  permit,
  placeOf,
  settings,
  syscall,
} from './file-paths.ts';
import { guest } from './guest.ts';
import type { OddResult } from './odd-results.ts';
import type { AnyFunction } from './patches.ts';
import { errnoOf, fileError } from './system-error.ts';

/** A function that makes several system calls yields between them. In its asynchronous form, anything can happen there. */
export type Steps<T = unknown> = Generator<undefined, T, undefined>;

type Encoding = Parameters<typeof decoded>[1];
type Figures = Float64Array | BigInt64Array;

const { O_RDONLY, O_WRONLY, O_CREAT, O_EXCL, COPYFILE_EXCL, COPYFILE_FICLONE_FORCE, R_OK, X_OK } =
  constants;
const TYPE_BITS = {
  file: 0o100000,
  directory: 0o40000,
  symlink: 0o120000,
  socket: 0o140000,
  fifo: 0o10000,
};
/** The values of libuv's `uv_dirent_type_t`. */
const ENTRY_TYPES = { file: 1, directory: 2, symlink: 3, fifo: 4, socket: 5 };
const BLOCK_BYTES = 4096;

export const bytesOf = (view: ArrayBufferView): Buffer =>
  Buffer.from(view.buffer, view.byteOffset, view.byteLength);
const codeOf = (error: unknown): string | undefined => (error as NodeJS.ErrnoException).code;

function figures(values: readonly number[], isBig: boolean): Figures {
  return isBig ? BigInt64Array.from(values, BigInt) : Float64Array.from(values);
}

function statsOf(inode: Inode, isBig: boolean): Figures {
  const {
    id,
    links,
    uid,
    gid,
    modifiedMs,
    changedMs = modifiedMs,
    bornMs = 0,
    accessedMs = bornMs,
  } = inode;
  const size =
    inode.kind === 'file'
      ? inode.data.sizeBytes
      : inode.kind === 'symlink'
        ? inode.target.length
        : BLOCK_BYTES;
  const times = [accessedMs, modifiedMs, changedMs, bornMs].flatMap((ms) => {
    const seconds = Math.floor(ms / 1000);
    return [seconds, 1000 * Math.round((ms - 1000 * seconds) * 1000)];
  });
  const blocks = 8 * Math.ceil(size / BLOCK_BYTES);
  const values = [
    1,
    TYPE_BITS[inode.kind] | inode.mode,
    links,
    uid || ownUid(),
    gid || ownUid(),
    0,
    BLOCK_BYTES,
    id,
    size,
    blocks,
    ...times,
  ];
  // `realpath` reads the last result from here.
  if (!isBig) binding('fs').statValues.set(values);
  return figures(values, isBig);
}

/** For calls that change nothing. */
const orHost =
  (name: string, follows: boolean, simulated: AnyFunction): AnyFunction =>
  (path: Path, ...args) => {
    const host = hostPath(path, follows);
    if (host === undefined) return simulated(path, ...args);
    const result = onHost(name, host, () => Reflect.get(binding('fs'), name)(host, ...args));
    // The native layer uses one array for all results.
    return name.endsWith('stat') ? result.slice() : result;
  };

function statter(name: string, follows: boolean): AnyFunction {
  const call = orHost(name, follows, (path: Path, isBig: boolean) =>
    statsOf(inodeAt(name, path, follows), isBig),
  );
  return (path: Path, isBig: boolean, _, mustExist = true) => {
    try {
      return call(path, isBig, undefined, true);
    } catch (error) {
      if (mustExist || codeOf(error) !== 'ENOENT') throw error;
      return undefined;
    }
  };
}

const stat = statter('stat', true);

/** Returns 1 for a directory, 0 for any other file, or a negative error. */
function kindAt(path: Path): number {
  try {
    const [, mode = 0] = stat(path, false) as Float64Array;
    return Number((mode & constants.S_IFMT) === TYPE_BITS.directory);
  } catch (error) {
    if (codeOf(error) === undefined) throw error;
    return errnoOf(codeOf(error) as string);
  }
}

export const readdir = orHost(
  'readdir',
  true,
  (path: Path, encoding: Encoding, hasTypes: boolean) => {
    const find = (odd?: OddResult) => [permit(disk().get(placeOf(path, true)), R_OK), odd] as const;
    const [inode, odd] = syscall('scandir', path, find, path);
    if (inode.kind !== 'directory') throw fileError('scandir', 'ENOTDIR', `${path}`);
    const entries = [...inode.entries].sort(([one], [other]) => (one < other ? -1 : 1));
    if (odd !== undefined) entries.reverse();
    const names = entries.map(([name]) => decoded(name, encoding));
    return hasTypes ? [names, entries.map(([, { kind }]) => ENTRY_TYPES[kind])] : names;
  },
);

/** Lists the directories level by level, also those behind symbolic links. With types, the entries are grouped by their directories. */
function readdirRecursive(path: Path, encoding: Encoding, hasTypes: boolean): unknown[] {
  const below = (name: string): Path => decoded(`${nameOf(path)}/${name}`, 'buffer');
  const [folders, listed, kinds, counts] = [[''], [] as string[], [] as number[], [] as number[]];
  for (const folder of folders) {
    const entries = readdir(folder === '' ? path : below(folder), 'latin1', true);
    const [names, types] = entries as [string[], number[]];
    counts.push(names.length);
    for (const [at, name] of names.entries()) {
      const relative = posix.join(folder, name);
      listed.push(hasTypes ? name : relative);
      kinds.push(types[at] as number);
      if (types[at] !== ENTRY_TYPES.file && kindAt(below(relative)) === 1) folders.push(relative);
    }
  }
  const encoded = (names: string[]): unknown[] => names.map((name) => decoded(name, encoding));
  return hasTypes ? [encoded(listed), kinds, counts, encoded(folders)] : encoded(listed);
}

function mkdir(path: Path, mode: number, name = 'mkdir'): void {
  atPlace(name, path, (place) =>
    disk().createDirectory(changeable(place), { mode: mode & 0o1777 & ~settings().umask }),
  );
}

/** Returns the first directory that it made. */
function* mkdirs(path: string, mode: number): Steps<string | undefined> {
  const [kind, parent] = [kindAt(path), posix.dirname(`${decoded(nameOf(path))}`)];
  if (kind === 1) return undefined;
  const first =
    kindAt(parent) === errnoOf('ENOENT') && parent !== path
      ? yield* mkdirs(parent, mode)
      : undefined;
  yield;
  try {
    mkdir(path, mode);
    return first ?? path;
  } catch (error) {
    if (codeOf(error) !== 'EEXIST' || kindAt(path) === 0) throw error;
    // The name may be a link that leads nowhere.
    inodeAt('mkdir', path);
    return first;
  }
}

function withFile<T>(
  target: Path | number,
  flags: number,
  mode: number,
  use: (fd: number) => T,
): T {
  const fd = typeof target === 'number' ? target : open(target, flags, mode);
  try {
    return use(fd);
  } finally {
    if (fd !== target) close(fd);
  }
}

function* copyFile(from: Path, to: Path, how: number): Steps<void> {
  const fds: number[] = [];
  try {
    if (how & COPYFILE_FICLONE_FORCE) throw fileError('ioctl', 'ENOTSUP');
    fds.push(open(from, O_RDONLY));
    yield;
    fds.push(open(to, O_WRONLY | O_CREAT | (how & COPYFILE_EXCL ? O_EXCL : 0)));
    const [source, target] = fds as [number, number];
    const [original, copy] = fds.map((fd) => descriptorOf('fstat', fd).inode) as [Inode, Inode];
    if (original === copy) return;
    ftruncate(target, 0);
    disk().setAttributes(copy, { mode: original.mode });
    yield;
    // libuv removes a copy that has failed.
    if (original.kind === 'directory') unlink(to);
    writeBytes(target, readBytes(source, Infinity));
  } catch (error) {
    const code = codeOf(error);
    throw code === undefined ? error : fileError('copyfile', code, `${from}`, `${to}`);
  } finally {
    for (const fd of fds) close(fd);
  }
}

const unlink = (path: Path): void =>
  atPlace('unlink', path, (place) => disk().unlink(changeable(place)));
const rmdir = (path: Path): void =>
  atPlace('rmdir', path, (place) => disk().removeDirectory(changeable(place)));

function remove(path: Path): void {
  try {
    const inode = inodeAt('rm', path, false);
    for (const name of inode.kind === 'directory' ? [...inode.entries.keys()] : [])
      remove(decoded(`${nameOf(path)}/${name}`, 'buffer'));
    (inode.kind === 'directory' ? rmdir : unlink)(path);
  } catch (error) {
    if (codeOf(error) !== 'ENOENT') throw error;
  }
}

type Change = (first: number, second: number) => Parameters<FileSystem['setAttributes']>[1];

/** The calls for a path, for a symbolic link itself, and for a descriptor. */
function changers(name: string, change: Change, call = name): Record<string, AnyFunction> {
  const of =
    (find: AnyFunction): AnyFunction =>
    (target, first: number, second: number) =>
      disk().setAttributes(find(target) as Inode, change(first, second));
  return {
    [name]: of((path: Path) => inodeAt(call, path)),
    [`l${name}`]: of((path: Path) => inodeAt(`l${call}`, path, false)),
    [`f${name}`]: of((fd: number) =>
      syscall(`f${call}`, fd, () => descriptorOf(`f${call}`, fd).inode),
    ),
  };
}

function readBuffers(fd: number, views: readonly ArrayBufferView[], position: Position): number {
  const bytes = bytesOf(
    readBytes(
      fd,
      views.reduce((sum, view) => sum + view.byteLength, 0),
      position,
    ),
  );
  return views.reduce((offset, view) => offset + bytes.copy(bytesOf(view), 0, offset), 0);
}

const partOf = (view: ArrayBufferView, offset: number | null, length: number | null): Buffer =>
  bytesOf(view)
    .subarray(offset ?? 0)
    .subarray(0, length ?? undefined);

/** By their names in the native layer, in any supported version. */
export const fileCalls: Readonly<Record<string, AnyFunction>> = {
  ...{
    open,
    close,
    ftruncate,
    unlink,
    rmdir,
    readdir,
    readdirRecursive,
    readBuffers,
    copyFile,
    stat,
  },
  fsync: (fd: number, covered?: FlushMark) => flush('fsync', fd, covered),
  fdatasync: (fd: number, covered?: FlushMark) => flush('fdatasync', fd, covered),
  read: (fd: number, view: ArrayBufferView, offset: number, length: number, position: Position) =>
    readBuffers(fd, [partOf(view, offset, length)], position),
  writeBuffer: (
    fd: number,
    view: ArrayBufferView,
    offset: number,
    length: number,
    position: Position,
  ) => writeBytes(fd, partOf(view, offset, length), position),
  writeBuffers: (fd: number, views: ArrayBufferView[], position: Position) =>
    writeBytes(fd, Buffer.concat(views.map(bytesOf)), position),
  writeString: (fd: number, text: string, position: Position, encoding: string) =>
    writeBytes(fd, Buffer.from(text, Buffer.isEncoding(encoding) ? encoding : 'utf8'), position),
  readFileUtf8: (target: Path | number, flags: number) =>
    withFile(target, flags, 0o666, (fd) => bytesOf(readBytes(fd, Infinity)).toString()),
  writeFileUtf8: (target: Path | number, text: string, flags: number, mode: number) =>
    withFile(target, flags, mode, (fd) => void writeBytes(fd, Buffer.from(text))),
  rename(from: Path, to: Path): void {
    const rename = (): void => {
      const [source, target] = [placeOf(from), placeOf(to)];
      if (hasEndSlash(to) && disk().get(source).kind !== 'directory')
        throw new FileSystemError('ENOTDIR');
      disk().rename(changeable(source), changeable(target));
    };
    syscall('rename', [from, to], rename, from, to);
  },
  link(from: Path, to: Path): void {
    const link = (): void => {
      const [inode, place] = [disk().get(placeOf(from)), placeOf(to)];
      if (disk().find(place) !== undefined) throw new FileSystemError('EEXIST');
      disk().link(changeable(place), inode);
    };
    syscall('link', [from, to], link, from, to);
  },
  symlink(target: Path, path: Path): void {
    noteLink(nameOf(target));
    syscall(
      'symlink',
      path,
      () => disk().createSymlink(changeable(placeOf(path)), nameOf(target)),
      target,
      path,
    );
  },
  mkdir: (path: Path, mode: number, isRecursive: boolean) =>
    isRecursive ? mkdirs(Buffer.from(path).toString(), mode) : mkdir(path, mode),
  mkdtemp(prefix: Path, encoding: Encoding): string | Buffer {
    const name = nameOf(prefix) + bytesOf(guest().random.bytes(3)).toString('hex');
    mkdir(decoded(name, 'buffer'), 0o700, 'mkdtemp');
    return decoded(name, encoding);
  },
  rmSync: remove,
  lstat: statter('lstat', false),
  fstat(fd: number, isBig: boolean): Figures {
    failOddly('fstat');
    return statsOf(descriptorOf('fstat', fd).inode, isBig);
  },
  statfs(path: Path, isBig: boolean): Figures {
    stat(path, false);
    const counts = Array.from({ length: 6 }, () => 2 ** 24);
    return figures([0xef53, BLOCK_BYTES, ...counts], isBig);
  },
  existsSync: (path: Path) => kindAt(path) >= 0,
  // Some versions pass the native layer itself first.
  internalModuleStat: (...args) => kindAt(args.at(-1) as Path),
  access: orHost('access', true, (path: Path, wanted: number) => {
    const check = (place: Place): void => {
      const inode = disk().get(place);
      if (wanted & X_OK && inode.kind === 'file' && (inode.mode & 0o111) === 0)
        throw new FileSystemError('EACCES');
      permit(inode, wanted);
    };
    atPlace('access', path, check, true);
  }),
  realpath: orHost('realpath', true, (path: Path, encoding: Encoding) => {
    inodeAt('realpath', path);
    return decoded(pathOf(placeOf(path, true)), encoding);
  }),
  readlink: orHost('readlink', false, (path: Path, encoding: Encoding) => {
    const inode = inodeAt('readlink', path, false);
    if (inode.kind !== 'symlink') throw fileError('readlink', 'EINVAL', `${path}`);
    return decoded(inode.target, encoding);
  }),
  ...changers('chmod', (mode) => ({ mode: mode & 0o7777 })),
  ...changers('chown', (uid, gid) => ({ ...(uid >= 0 && { uid }), ...(gid >= 0 && { gid }) })),
  ...changers(
    'utimes',
    (read, written) => ({ accessedMs: 1000 * read, modifiedMs: 1000 * written }),
    'utime',
  ),
};
