/** Undoes the creations, renames and removals that a power loss has lost. native/library/name-journal.c logs them by inode. */
import {
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  linkSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  unlinkSync,
} from 'node:fs';
import type { Crash, CrashRules } from '../disk/crash-model.ts';
import { type Folder, type NameEdit, NameJournal } from '../disk/name-journal.ts';
import { OWN_FOLDER } from './launch.ts';
import { bytesOf, filesBelow } from './real-files.ts';

const JOURNAL = `${OWN_FOLDER}/names`;
/** Has the files without a name, each under the number of its inode. */
const KEPT = `${OWN_FOLDER}/kept`;

/** The two maps have only the names that the journal has changed. */
interface LoggedInode extends Folder<LoggedInode> {
  kind: 'directory' | 'file';
  mode: number;
  readonly entries: Map<string, LoggedInode | undefined>;
}

/** Starts an empty journal, so all names so far are durable. */
export function flushNames(root: string): void {
  for (const name of readdirSync(`${root}/${KEPT}`))
    rmSync(`${root}/${KEPT}/${name}`, { recursive: true });
  truncateSync(`${root}/${JOURNAL}`);
}

/** The entries of the journal on the disk, as changes of the model. */
class Replay {
  readonly journal: NameJournal<LoggedInode>;
  readonly inodes = new Map<number, LoggedInode>();
  /** The ticket of each change. */
  readonly #tickets: number[] = [];
  #lastEdits: NameEdit<LoggedInode>[] = [];

  constructor(text: string, rules: CrashRules) {
    this.journal = new NameJournal(rules);
    for (const [, head = '', name = ''] of text.matchAll(/([^\0]+)\0([^\0]*)\0/g)) {
      const [letter, ...words] = head.split(' ');
      const [ticket = 0, id = 0, ...rest] = words.map(Number);
      const inode = this.#inode(id);
      if (letter === 'f' || letter === 'd') {
        const covered = this.#tickets.findLastIndex((one) => one <= ticket) + 1;
        this.journal.flush(inode, letter === 'd', covered);
      } else {
        this.#add(ticket, this.#edit(inode, name, rest), letter === 'c');
      }
    }
  }

  #inode(id: number, mode?: number): LoggedInode {
    const inode = this.inodes.getOrInsertComputed(id, () => ({
      id,
      kind: 'file',
      mode: 0,
      entries: new Map(),
      durableEntries: new Map(),
    }));
    inode.mode = mode ?? inode.mode;
    if ((inode.mode & constants.S_IFMT) === constants.S_IFDIR) inode.kind = 'directory';
    return inode;
  }

  #edit(folder: LoggedInode, name: string, numbers: readonly number[]): NameEdit<LoggedInode> {
    const [idBefore = 0, modeBefore, idAfter = 0, modeAfter] = numbers;
    const after = idAfter === 0 ? undefined : this.#inode(idAfter, modeAfter);
    if (!folder.entries.has(name) && idBefore !== 0)
      folder.durableEntries.set(name, this.#inode(idBefore, modeBefore));
    folder.entries.set(name, after);
    return [folder, name, after];
  }

  /** The two edits of a rename have the same ticket. */
  #add(ticket: number, edit: NameEdit<LoggedInode>, isCreation: boolean): void {
    if (ticket === this.#tickets.at(-1)) {
      this.#lastEdits.push(edit);
      return;
    }
    this.#tickets.push(ticket);
    this.#lastEdits = [edit];
    this.journal.add({ edits: this.#lastEdits, isCreation });
  }
}

/** The real files of a disk. Directories move during a repair, so they are reached through descriptors. */
class RealNames implements Disposable {
  readonly #root: string;
  /** A path of each inode, before the repair. */
  readonly #paths: Map<number, string>;
  readonly #descriptors = new Map<number, number>();
  /** By descriptor. A directory is writable during the repair, and gets this mode back. */
  readonly #modes = new Map<number, number>();

  constructor(root: string) {
    this.#root = root;
    const files = filesBelow(root, '.').map(([path, { ino }]) => [ino, `${root}/${path}`] as const);
    this.#paths = new Map([[lstatSync(`${root}/.`).ino, `${root}/.`], ...files]);
  }

  keptPathOf({ id }: LoggedInode): string {
    return `${this.#root}/${KEPT}/${id}`;
  }

  /** Gives a file one more name, and opens a directory. A directory that was removed is made again. Returns false if a file is gone. */
  hold(inode: LoggedInode): boolean {
    const kept = this.keptPathOf(inode);
    const path = this.#paths.get(inode.id);
    if (this.#descriptors.has(inode.id) || lstatSync(kept, { throwIfNoEntry: false })) return true;
    if (inode.kind === 'directory' || inode.entries.size > 0) {
      if (path === undefined) mkdirSync(kept, inode.mode & 0o7777 || 0o700);
      const fd = openSync(bytesOf(path ?? kept), 'r');
      this.#descriptors.set(inode.id, fd);
      this.#modes.set(fd, fstatSync(fd).mode);
      fchmodSync(fd, 0o700);
    } else if (path !== undefined) {
      linkSync(bytesOf(path), kept);
    }
    return path !== undefined || this.#descriptors.has(inode.id);
  }

  /** The folder must be held. */
  pathOf(folder: LoggedInode, name: string): Buffer {
    return bytesOf(`/proc/self/fd/${this.#descriptors.get(folder.id)}/${name}`);
  }

  [Symbol.dispose](): void {
    for (const [fd, mode] of this.#modes) {
      fchmodSync(fd, mode);
      closeSync(fd);
    }
  }
}

interface Repair {
  readonly folder: LoggedInode;
  readonly name: string;
  readonly present: LoggedInode | undefined;
  readonly durable: LoggedInode | undefined;
}

function* repairsOf(inodes: Iterable<LoggedInode>): Generator<Repair> {
  for (const folder of inodes) {
    for (const [name, present] of folder.entries) {
      const durable = folder.durableEntries.get(name);
      if (durable !== present) yield { folder, name, present, durable };
    }
  }
}

export function loseNames(root: string, rules: CrashRules, crash: Crash): void {
  const { journal, inodes } = new Replay(readFileSync(`${root}/${JOURNAL}`, 'latin1'), rules);
  journal.losePower(crash);
  const candidates = [...repairsOf(inodes.values())];
  if (candidates.length === 0) return;
  using real = new RealNames(root);
  // A start script changes names without the library. Those changes are durable, and the journal is outdated for them.
  const repairs = candidates.filter(({ folder, name, present }) => {
    real.hold(folder);
    return lstatSync(real.pathOf(folder, name), { throwIfNoEntry: false })?.ino === present?.id;
  });
  const restored = repairs.filter(({ durable }) => durable !== undefined && real.hold(durable));
  for (const { folder, name, present } of repairs) {
    const path = real.pathOf(folder, name);
    if (present?.kind === 'directory') renameSync(path, real.keptPathOf(present));
    else if (present !== undefined) unlinkSync(path);
  }
  for (const { folder, name, durable } of restored) {
    const kept = real.keptPathOf(durable as LoggedInode);
    const restore = durable?.kind === 'directory' ? renameSync : linkSync;
    if (lstatSync(kept, { throwIfNoEntry: false })) restore(kept, real.pathOf(folder, name));
  }
}
