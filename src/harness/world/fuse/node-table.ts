/** The inodes that the kernel knows, by the ids under which it caches them. */
import { FileSystemError } from '../disk/file-system.ts';
import type { Inode } from '../disk/inode.ts';
import { ROOT_ID } from './protocol.ts';

export class NodeTable {
  readonly #known = new Map<number, { readonly inode: Inode; lookups: number }>();
  readonly #ids = new Map<Inode, number>();
  #lastId = ROOT_ID;

  /** Counts one lookup, and returns the id. */
  remember(inode: Inode): number {
    const id = this.#ids.get(inode) ?? ++this.#lastId;
    this.#ids.set(inode, id);
    this.#known.set(id, { inode, lookups: (this.#known.get(id)?.lookups ?? 0) + 1 });
    return id;
  }

  forget(id: number, lookups: number): void {
    const known = this.#known.get(id);
    if (known === undefined) return;
    known.lookups -= lookups;
    if (known.lookups > 0) return;
    this.#known.delete(id);
    this.#ids.delete(known.inode);
  }

  get(id: number): Inode {
    const known = this.#known.get(id);
    if (known === undefined) throw new FileSystemError('EIO');
    return known.inode;
  }

  /**
   * Every file gets a new id, so the kernel drops its cached names and pages, and cannot write old pages back. This works
   * because it asks for each name again.
   */
  clear(): void {
    this.#known.clear();
    this.#ids.clear();
  }
}
