/** The creations, renames and removals of a file system that are not durable yet, and the flushes that make them so. */
import type { Crash, CrashRules } from './crash-model.ts';
import type { Directory, Inode } from './inode.ts';

/** Sets a name, or removes it. */
export type NameEdit = readonly [directory: Directory, name: string, inode: Inode | undefined];
/** Atomic. A rename has two edits. */
type NameChange = readonly NameEdit[];

/** A journal is written out when it is full. Until then it keeps removed files in memory. */
const MAX_CHANGES = 4096;
const MAX_REMOVED_BYTES = 256 * 1024 * 1024;

export class NameJournal {
  readonly #rules: CrashRules;
  #changes: NameChange[] = [];
  /** The size of the files that were removed since the journal was last empty. */
  #removedBytes = 0;

  constructor(rules: CrashRules) {
    this.#rules = rules;
  }

  /** `removedBytes`: the size of the file that loses its last name in this change. */
  add(change: NameChange, removedBytes: number): void {
    if (this.#changes.length >= MAX_CHANGES || this.#removedBytes > MAX_REMOVED_BYTES)
      this.flushAll();
    if (this.#changes.length === 0) this.#removedBytes = 0;
    this.#removedBytes += removedBytes;
    this.#changes.push(change);
  }

  flush(flushed: Inode): void {
    const isOrdered = this.#rules === 'ordered';
    const concerns = ([directory, , inode]: NameEdit): boolean =>
      directory === flushed || (isOrdered && inode === flushed);
    this.#commit(this.#changes.filter((change) => change.some(concerns)));
  }

  flushAll(): void {
    this.#commit(this.#changes);
  }

  losePower(crash: Crash): void {
    this.#commit(crash.keptNames(this.#changes));
    this.#changes = [];
  }

  /** Makes changes durable together with the earlier ones that they build on, so that the directories stay a tree. */
  #commit(wanted: readonly NameChange[]): void {
    if (wanted.length === 0) return;
    const chosen = new Set(wanted);
    const names = new Set<string>();
    let takesAll = false;
    for (const change of this.#changes.toReversed()) {
      const own = change.map(([directory, name]) => `${directory.id}/${name}`);
      if (!takesAll && !chosen.has(change) && !own.some((name) => names.has(name))) continue;
      chosen.add(change);
      for (const name of own) names.add(name);
      takesAll ||= this.#rules === 'ordered' || movesDirectory(change);
    }
    for (const [directory, name, inode] of this.#changes.filter((c) => chosen.has(c)).flat()) {
      if (inode === undefined) directory.durableEntries.delete(name);
      else directory.durableEntries.set(name, inode);
    }
    this.#changes = this.#changes.filter((change) => !chosen.has(change));
  }
}

function movesDirectory([from, to]: NameChange): boolean {
  return to?.[2]?.kind === 'directory' && from?.[0] !== to[0];
}
