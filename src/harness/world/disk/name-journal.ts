/**
 * The creations, renames and removals of a file system that are not durable yet, and the flushes that make them so.
 *
 * `ordered` promises only what both ext4 and XFS do with their default options. Each writes its journal in order, up to the last change
 * of the flushed inode (`ext4_sync_file`, `xfs_file_fsync`). A rename or a link changes the inode of the file too, but the `fdatasync`
 * of ext4 does not wait for that (`i_datasync_tid`).
 */
import type { Crash, CrashRules } from './crash-model.ts';

/** What the journal knows of an inode. */
export interface Named {
  readonly id: number;
  readonly kind: string;
}

export interface Folder<T> extends Named {
  readonly durableEntries: Map<string, T>;
}

/** Sets a name, or removes it. */
export type NameEdit<T> = readonly [directory: Folder<T>, name: string, inode: T | undefined];

/** Atomic. A rename has two edits. */
export interface NameChange<T> {
  readonly edits: readonly NameEdit<T>[];
  /** The inode is new, and gets its first name. */
  readonly isCreation: boolean;
}

interface Pending<T> extends NameChange<T> {
  readonly number: number;
}

/** A journal is written out when it is full. Until then it keeps removed files in memory. */
const MAX_CHANGES = 4096;
const MAX_REMOVED_BYTES = 256 * 1024 * 1024;

export class NameJournal<T extends Named> {
  /** The number of all changes so far. */
  changeCount = 0;
  readonly #rules: CrashRules;
  #changes: Pending<T>[] = [];
  /** The size of the files that were removed since the journal was last empty. */
  #removedBytes = 0;

  constructor(rules: CrashRules) {
    this.#rules = rules;
  }

  /** `removedBytes`: the size of the file that loses its last name in this change. */
  add(change: NameChange<T>, removedBytes = 0): void {
    if (this.#changes.length >= MAX_CHANGES || this.#removedBytes > MAX_REMOVED_BYTES)
      this.flushAll();
    if (this.#changes.length === 0) this.#removedBytes = 0;
    this.#removedBytes += removedBytes;
    this.#changes.push({ ...change, number: this.changeCount++ });
  }

  /** `covered` is the `changeCount` at which the flush began. */
  flush(flushed: Named, isDataOnly: boolean, covered = this.changeCount): void {
    const concerns = ({ edits, isCreation, number }: Pending<T>): boolean => {
      const coversOwnName = this.#rules === 'ordered' && (isCreation || !isDataOnly);
      const isOfEdit = ([directory, , inode]: NameEdit<T>): boolean =>
        directory === flushed || (coversOwnName && inode === flushed);
      return number < covered && edits.some(isOfEdit);
    };
    this.#commit(this.#changes.filter(concerns));
  }

  flushAll(): void {
    this.#commit(this.#changes);
  }

  losePower(crash: Crash): void {
    this.#commit(crash.keptNames(this.#changes));
    this.#changes = [];
  }

  /** Makes changes durable together with the earlier ones that they build on, so that the directories stay a tree. */
  #commit(wanted: readonly Pending<T>[]): void {
    if (wanted.length === 0) return;
    const chosen = new Set(wanted);
    const names = new Set<string>();
    let takesAll = false;
    for (const change of this.#changes.toReversed()) {
      const own = change.edits.map(([directory, name]) => `${directory.id}/${name}`);
      if (!takesAll && !chosen.has(change) && !own.some((name) => names.has(name))) continue;
      chosen.add(change);
      for (const name of own) names.add(name);
      takesAll ||= this.#rules === 'ordered' || movesDirectory(change);
    }
    const committed = this.#changes.filter((change) => chosen.has(change));
    for (const [directory, name, inode] of committed.flatMap(({ edits }) => edits)) {
      if (inode === undefined) directory.durableEntries.delete(name);
      else directory.durableEntries.set(name, inode);
    }
    this.#changes = this.#changes.filter((change) => !chosen.has(change));
  }
}

function movesDirectory({ edits: [from, to] }: NameChange<Named>): boolean {
  return to?.[2]?.kind === 'directory' && from?.[0] !== to[0];
}
