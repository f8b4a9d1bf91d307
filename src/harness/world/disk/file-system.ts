/**
 * A POSIX-like file system in memory that can lose its power. It is pure and synchronous. Callers keep open files as
 * inodes, which stay usable without a name, and check permissions themselves. The end of a process changes nothing here.
 */
import type { Prng } from '../../../base/prng.ts';
import type { DiskFailure } from '../../interfaces/world.ts';
import { Crash, type CrashRules, drawFates, type LossChances } from './crash-model.ts';
import { FileData } from './file-data.ts';
import {
  type Attributes,
  type Directory,
  type Inode,
  type Ownership,
  type RegularFile,
  type SpecialFile,
  type SymbolicLink,
  walk,
} from './inode.ts';
import { NameJournal } from './name-journal.ts';

type ErrorCode =
  | 'EACCES'
  | 'EEXIST'
  | 'EINVAL'
  | 'EIO'
  | 'EISDIR'
  | 'ELOOP'
  | 'ENAMETOOLONG'
  | 'ENOENT'
  | 'ENOSPC'
  | 'ENOTDIR'
  | 'ENOTEMPTY'
  | 'EPERM';

/** The refusal of an operation, which has then changed nothing. */
export class FileSystemError extends Error {
  readonly code: ErrorCode;

  constructor(code: ErrorCode) {
    super(code);
    this.code = code;
  }
}

/** A name in a directory. It need not exist. */
export interface Place {
  readonly directory: Directory;
  readonly name: string;
}

type NameEdit = readonly [directory: Directory, name: string, inode: Inode | undefined];

/** The changes that had been made when a flush began. The flush does not cover later ones. */
export interface FlushMark {
  readonly data: number;
  readonly names: number;
}

const MAX_NAME_LENGTH = 255;
const MAX_SYMLINK_DEPTH = 40;

export class FileSystem {
  readonly root: Directory;
  /** While it is set, the operations that it concerns throw. As Linux may, a flush that fails discards its data. */
  failure: DiskFailure | undefined;
  /** Counts the operations that `failure` has refused. */
  refusals = 0;
  /** Called after each write, truncation, and change of names. */
  onChange: (() => void) | undefined;
  readonly #rules: CrashRules;
  readonly #nowMs: () => number;
  readonly #journal: NameJournal<Inode>;
  #lastId = 0;

  /** `nowMs`: the wall clock, for the times of files. */
  constructor(rules: CrashRules, nowMs: () => number) {
    this.#rules = rules;
    this.#nowMs = nowMs;
    this.#journal = new NameJournal(rules);
    this.root = this.#newDirectory({});
    this.root.links = 1;
  }

  /** Resolves a path from the root, up to its last name. `follows`: also if that name is a symbolic link. */
  locate(path: string, follows = false): Place {
    const namesOf = (text: string): string[] => text.split('/').filter((name) => name !== '');
    const names = namesOf(path);
    let directory = this.root;
    for (let depth = 0; depth <= MAX_SYMLINK_DEPTH;) {
      const place = { directory, name: names.shift() ?? '.' };
      const inode = this.find(place);
      if (inode?.kind === 'symlink' && (follows || names.length > 0)) {
        depth++;
        names.unshift(...namesOf(inode.target));
        if (inode.target.startsWith('/')) directory = this.root;
      } else if (names.length === 0) return place;
      else if (inode?.kind === 'directory') directory = inode;
      else throw new FileSystemError(inode === undefined ? 'ENOENT' : 'ENOTDIR');
    }
    throw new FileSystemError('ELOOP');
  }

  find({ directory, name }: Place): Inode | undefined {
    if (name === '.') return directory;
    return name === '..' ? (directory.parent ?? directory) : directory.entries.get(name);
  }

  /** As `find`, but the name must exist. */
  get(place: Place): Inode {
    const inode = this.find(place);
    if (inode === undefined) throw new FileSystemError('ENOENT');
    return inode;
  }

  createFile(place: Place, owner: Partial<Ownership> = {}, data = new FileData()): RegularFile {
    return this.#add(place, { kind: 'file', data, ...this.#attributes(0o644, owner) });
  }

  createDirectory(place: Place, owner: Partial<Ownership> = {}): Directory {
    return this.#add(place, this.#newDirectory(owner));
  }

  createSymlink(place: Place, target: string, owner: Partial<Ownership> = {}): SymbolicLink {
    return this.#add(place, { kind: 'symlink', target, ...this.#attributes(0o777, owner) });
  }

  createSpecial(place: Place, kind: SpecialFile['kind'], owner: Partial<Ownership>): SpecialFile {
    return this.#add(place, { kind, ...this.#attributes(0o644, owner) });
  }

  /** Adds a hard link. */
  link(place: Place, inode: Inode): void {
    if (inode.kind === 'directory') throw new FileSystemError('EPERM');
    this.#add(place, inode);
  }

  unlink(place: Place): void {
    checkRemoval(this.get(place), false);
    this.#change([place.directory, place.name, undefined]);
  }

  removeDirectory(place: Place): void {
    checkName(place);
    checkRemoval(this.get(place), true);
    this.#change([place.directory, place.name, undefined]);
  }

  rename(from: Place, to: Place): void {
    checkName(from);
    checkName(to);
    const inode = this.get(from);
    const replaced = this.find(to);
    if (replaced === inode) return;
    for (let at: Directory | undefined = to.directory; at !== undefined; at = at.parent) {
      if (at === inode) throw new FileSystemError('EINVAL');
    }
    for (let at: Directory | undefined = from.directory; at !== undefined; at = at.parent) {
      if (at === replaced) throw new FileSystemError('ENOTEMPTY');
    }
    if (replaced !== undefined) checkRemoval(replaced, inode.kind === 'directory');
    this.#change([from.directory, from.name, undefined], [to.directory, to.name, inode]);
  }

  /** A full disk still takes writes within the size of the file. Read with `file.data.read`. */
  write(file: RegularFile, offset: number, bytes: Uint8Array): void {
    this.#refuseIf('write');
    if (offset + bytes.length > file.data.sizeBytes) this.#refuseIf('full');
    file.data.write(offset, bytes);
    this.#modified(file);
    this.onChange?.();
  }

  truncate(file: RegularFile, sizeBytes: number): void {
    if (sizeBytes > file.data.sizeBytes) this.#refuseIf('full');
    file.data.truncate(sizeBytes);
    this.#modified(file);
    this.onChange?.();
  }

  setAttributes(
    inode: Inode,
    changes: Partial<Ownership & { modifiedMs: number; accessedMs: number }>,
  ): void {
    Object.assign(inode, changes, { changedMs: this.#nowMs() });
  }

  markFlush(inode: Inode): FlushMark {
    const data = inode.kind === 'file' ? inode.data.changeCount : 0;
    return { data, names: this.#journal.changeCount };
  }

  /** `fsync` of a file or a directory, or `fdatasync` with `isDataOnly`. */
  flush(inode: Inode, isDataOnly = false, covered = this.markFlush(inode)): void {
    if (this.failure === 'flush' && inode.kind === 'file') inode.data.discardUnflushed();
    this.#refuseIf('flush');
    if (inode.kind === 'file') inode.data.flush(covered.data);
    this.#journal.flush(inode, isDataOnly, covered.names);
  }

  /** `sync`, which reports no errors. */
  flushAll(): void {
    this.#journal.flushAll();
    for (const [, inode] of walk(this.root)) if (inode.kind === 'file') inode.data.flush();
  }

  /** Afterwards everything is durable. Files that were open must not be used any more. */
  losePower(prng: Prng, chances: LossChances): void {
    const crash = new Crash(drawFates(prng, chances), this.#rules);
    this.#journal.losePower(crash);
    const seen = new Set<Inode>();
    const recover = (directory: Directory): void => {
      directory.entries = new Map(directory.durableEntries);
      for (const inode of directory.entries.values()) {
        inode.links = seen.has(inode) ? inode.links + 1 : 1;
        seen.add(inode);
        if (inode.kind === 'file') inode.data.losePower(crash);
        if (inode.kind !== 'directory') continue;
        inode.parent = directory;
        recover(inode);
      }
    };
    recover(this.root);
  }

  #modified(inode: Inode): void {
    inode.modifiedMs = this.#nowMs();
    inode.changedMs = inode.modifiedMs;
  }

  #refuseIf(failure: DiskFailure): void {
    if (this.failure !== failure) return;
    this.refusals++;
    throw new FileSystemError(failure === 'full' ? 'ENOSPC' : 'EIO');
  }

  #attributes(usualMode: number, owner: Partial<Ownership>): Attributes {
    const { mode = usualMode, uid = 0, gid = 0 } = owner;
    const bornMs = this.#nowMs();
    return { id: ++this.#lastId, links: 0, bornMs, modifiedMs: bornMs, mode, uid, gid };
  }

  #newDirectory(owner: Partial<Ownership>): Directory {
    return {
      kind: 'directory',
      entries: new Map(),
      durableEntries: new Map(),
      parent: undefined,
      ...this.#attributes(0o755, owner),
    };
  }

  #add<T extends Inode>(place: Place, inode: T): T {
    if (this.find(place) !== undefined) throw new FileSystemError('EEXIST');
    checkName(place);
    this.#refuseIf('full');
    this.#change([place.directory, place.name, inode]);
    return inode;
  }

  #change(...edits: NameEdit[]): void {
    const isCreation = edits[0]?.[2]?.links === 0;
    const replaced = edits.map(([directory, name]) => directory.entries.get(name));
    for (const [directory, name, inode] of edits) {
      const old = directory.entries.get(name);
      if (old !== undefined) old.links--;
      for (const one of [old, inode]) if (one !== undefined) one.changedMs = this.#nowMs();
      this.#modified(directory);
      directory.entries.delete(name);
      if (inode === undefined) continue;
      directory.entries.set(name, inode);
      inode.links++;
      if (inode.kind === 'directory') inode.parent = directory;
    }
    const removed = replaced.find((inode) => inode?.links === 0);
    this.#journal.add({ edits, isCreation }, removed?.kind === 'file' ? removed.data.usedBytes : 0);
    this.onChange?.();
  }
}

function checkName({ directory, name }: Place): void {
  if (directory.links === 0) throw new FileSystemError('ENOENT');
  if (name === '.' || name === '..') throw new FileSystemError('EINVAL');
  if (name.length > MAX_NAME_LENGTH) throw new FileSystemError('ENAMETOOLONG');
}

function checkRemoval(inode: Inode, wantsDirectory: boolean): void {
  if (inode.kind !== 'directory') {
    if (wantsDirectory) throw new FileSystemError('ENOTDIR');
  } else if (!wantsDirectory) throw new FileSystemError('EISDIR');
  else if (inode.entries.size > 0) throw new FileSystemError('ENOTEMPTY');
}
