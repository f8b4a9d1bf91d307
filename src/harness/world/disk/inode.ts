/** The objects of a `FileSystem`. Only the file system changes their names and data. */
import type { FileData } from './file-data.ts';

/** Callers may change these on an inode. Such a change is durable at once. */
export interface Ownership {
  /** Permission bits, without the type. */
  mode: number;
  uid: number;
  gid: number;
}

export interface Attributes extends Ownership {
  /** Never used again in its file system. The root has 1. */
  readonly id: number;
  /** How many names it has. */
  links: number;
  modifiedMs: number;
  /** The last change of its contents, names or attributes. Undefined before the first. */
  changedMs?: number;
  readonly bornMs?: number;
  /** Only `utimes` sets it. */
  accessedMs?: number;
}

export interface RegularFile extends Attributes {
  readonly kind: 'file';
  readonly data: FileData;
}

export interface Directory extends Attributes {
  readonly kind: 'directory';
  entries: Map<string, Inode>;
  readonly durableEntries: Map<string, Inode>;
  /** Undefined for the root. */
  parent: Directory | undefined;
}

export interface SymbolicLink extends Attributes {
  readonly kind: 'symlink';
  readonly target: string;
}

/** Only a name: the kernel carries its data. */
export interface SpecialFile extends Attributes {
  readonly kind: 'socket' | 'fifo';
}

export type Inode = RegularFile | Directory | SymbolicLink | SpecialFile;

/** Everything below a directory with its relative path. A directory comes before its entries. */
export function* walk(directory: Directory, prefix = ''): Generator<readonly [string, Inode]> {
  for (const [name, inode] of directory.entries) {
    yield [prefix + name, inode];
    if (inode.kind === 'directory') yield* walk(inode, `${prefix}${name}/`);
  }
}
