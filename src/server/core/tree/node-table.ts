/**
 * The nodes of a tree, as rows of a table: their numbers lie in a few large arrays. As objects they would need three
 * times the memory, and the garbage collector would visit each of them again and again. A `Znode` is
 * made when a node is looked up, and reads and writes its row.
 *
 * Rows are found by a hash of the path. When a hash table of a million entries grows, the server stops for a tenth
 * of a second. So this one grows by one bucket with each row, and only the entries of one other bucket
 * move (linear hashing). The rows of removed nodes are used again. If a page has none but such rows, and others are left,
 * its memory is given back.
 * Upstream: NodeHashMapImpl, which is a concurrent map.
 */
import { assert } from '../../../base/assert.ts';
import type { JuteWriter } from '../../../wire/jute.ts';
import type { NodeSums } from '../../../wire/txn.ts';
import type { PersistedStat } from '../snapshot-port.ts';
import { LONG_LIST, LongList } from './long-list.ts';
import { contentDigest, pathSumOf } from './node-digest.ts';
import {
  CHILD_COUNT,
  CONTENT,
  DATA,
  DATA_LENGTH,
  DIGEST,
  doubled,
  FIRST_CHILD,
  HASH,
  INTEGERS,
  LAST_CHILD,
  NEXT_IN_BUCKET,
  OLDER_SIBLING,
  PAGE_BITS,
  PAGE_ROWS,
  PARENT,
  Page,
  YOUNGER_SIBLING,
  Znode,
} from './node-row.ts';
import { NO_PLACE, ValueStore } from './value-store.ts';

/** So many free rows stay when a page is given back. With fewer, a few nodes that come and go could need it again and again. */
const SPARE_ROWS = PAGE_ROWS / 2;
/** The first page begins with so many rows, and so many buckets. It doubles until it is as large as the others. */
const FIRST_ROWS = 128;
const BUCKET_PAGE_SIZE = 16_384;
const BUCKET_PAGE_BITS = 14;
const NO_ROW = -1;

/** What a new node has. */
export interface NewNode {
  readonly path: string;
  readonly data: Uint8Array | null;
  /** The server that decided the transaction has these sums. Others compute them. */
  readonly sums?: NodeSums | undefined;
  readonly aclKey: bigint;
  readonly stat: PersistedStat;
}

export class NodeTable {
  /** Undefined where a page was given back. */
  readonly #pages: Array<Page | undefined> = [];
  /** The first row of each bucket. They are apart from the rows, because a search reads them at random. */
  readonly #buckets: Int32Array[] = [];
  readonly #values = new ValueStore((row, place) => this.#setInteger(row, DATA, place));
  /** Rows that exist, free or not. There are as many buckets, or more after a load. */
  #rowCount = 0;
  #bucketCount = 0;
  /**
   * While a snapshot is loaded: the first row that is in no bucket yet. Rows are entered when a search needs them, or at the
   * end. Many at once take a fraction of the time, because a processor then fetches several buckets together.
   */
  #unentered: number | undefined;
  /** A path that was loaded twice. */
  #repeated: string | undefined;
  /** The lower bits of a hash that can name a bucket: 2^n - 1. */
  #mask = 0;
  #size = 0;
  /** The node that was asked for last: a request needs the same one several times. */
  #recent: Znode | undefined;
  /** The parent of the node that was added last. It often gets more children. */
  #recentParent: Znode | undefined;
  /** The last path that was asked for without its CRC-32 and has no node, and that CRC-32. A creation often follows. */
  #missing: string | undefined;
  #missingSum = 0;
  readonly #longList = new LongList();
  /** Numbers of the pages that have free rows, and of those that were given back. */
  readonly #roomy: number[] = [];
  readonly #absent: number[] = [];
  #freeCount = 0;
  /** While rows are kept: those of the nodes that were removed meanwhile. */
  #kept: number[] | undefined;

  get size(): number {
    return this.#size;
  }
  get rowCount(): number {
    return this.#rowCount;
  }

  /** The node in a row; undefined if the row is free. */
  at(row: number): Znode | undefined {
    const page = this.#pages[row >>> PAGE_BITS];
    return page?.paths[row & (PAGE_ROWS - 1)] === undefined ? undefined : new Znode(page, row);
  }

  /** `pathSum` is CRC-32 of the path, if it is known. */
  get(path: string, pathSum?: number): Znode | undefined {
    const recent = this.#recent;
    if (pathSum === undefined) {
      if (recent?.path === path) return recent;
      if (this.#missing === path) return undefined;
      if (this.#recentParent?.path === path) return this.#recentParent;
    } else if (recent?.pathSum === pathSum && recent.path === path) return recent;
    const hash = pathSum ?? pathSumOf(path);
    const node =
      this.#find(path, hash) ?? (this.#enterLoaded() ? this.#find(path, hash) : undefined);
    if (node !== undefined) this.#recent = node;
    else if (pathSum === undefined) {
      this.#missing = path;
      this.#missingSum = hash;
    }
    return node;
  }

  #find(path: string, hash: number): Znode | undefined {
    if (this.#bucketCount === 0) return undefined;
    let row = this.#firstIn(this.#bucketOf(hash));
    while (row !== NO_ROW) {
      const page = this.#pages[row >>> PAGE_BITS] as Page;
      const index = row & (PAGE_ROWS - 1);
      const at = index * INTEGERS;
      if (page.integers[at + HASH] === hash && page.paths[index] === path) {
        return new Znode(page, row);
      }
      row = page.integers[at + NEXT_IN_BUCKET] as number;
    }
    return undefined;
  }

  /** The nodes of a snapshot follow. The table must be empty. */
  beginLoad(): void {
    assert(this.#rowCount === 0, 'only an empty table is loaded');
    this.#unentered = 0;
  }

  /** Returns a path that was added twice, if there is one. */
  endLoad(): string | undefined {
    this.#enterLoaded();
    this.#unentered = undefined;
    return this.#repeated;
  }

  /** Enters the loaded rows that are in no bucket yet. Returns false if there are none. */
  #enterLoaded(): boolean {
    let row = this.#unentered;
    if (row === undefined || row === this.#rowCount) return false;
    if (this.#rowCount > this.#bucketCount) {
      for (let bucket = 0; bucket < this.#bucketCount; bucket++) this.#setFirst(bucket, NO_ROW);
      const count = Math.max(this.#rowCount, 2 * this.#bucketCount);
      while (this.#bucketCount < count) this.#addBucket();
      row = 0;
    }
    for (let next = row; next < this.#rowCount; next++) {
      this.#enterBucket(next, this.#integer(next, HASH));
    }
    for (let next = this.#unentered as number; next < this.#rowCount; next++) this.#findTwin(next);
    this.#unentered = this.#rowCount;
    return true;
  }

  /** Notes the path of a loaded row if an older row has it too. */
  #findTwin(row: number): void {
    const hash = this.#integer(row, HASH);
    let other = this.#integer(row, NEXT_IN_BUCKET);
    for (; other !== NO_ROW; other = this.#integer(other, NEXT_IN_BUCKET)) {
      if (this.#integer(other, HASH) !== hash) continue;
      const path = this.at(row)?.path;
      if (path === this.at(other)?.path) this.#repeated ??= path;
    }
  }

  /**
   * Adds a node as the youngest child of its parent. Its path must not have a node yet. While the table is loaded, only
   * `endLoad` checks that.
   */
  add({ path, data, sums, aclKey, stat }: NewNode, parent: Znode | undefined): Znode {
    const node = this.#addNode(path, data, parent, sums);
    node.setStat(stat);
    node.aclKey = aclKey;
    return node;
  }

  /** The same for a node of a snapshot. From `at` on, `view` has the key of its ACL and its stat. */
  addEncoded(
    path: string,
    data: Uint8Array | null,
    view: DataView,
    at: number,
    parent: Znode | undefined,
  ): Znode {
    const node = this.#addNode(path, data, parent);
    node.setEncoded(view, at);
    return node;
  }

  #addNode(
    path: string,
    data: Uint8Array | null,
    parent: Znode | undefined,
    sums?: NodeSums,
  ): Znode {
    const row = this.#takeRow();
    const page = this.#pages[row >>> PAGE_BITS] as Page;
    const index = row & (PAGE_ROWS - 1);
    page.paths[index] = path;
    const { integers } = page;
    const first = index * INTEGERS;
    const hash = sums?.pathSum ?? (this.#missing === path ? this.#missingSum : pathSumOf(path));
    integers[first + HASH] = hash;
    integers[first + DIGEST] = 0;
    integers[first + PARENT] = parent?.row ?? NO_ROW;
    integers[first + FIRST_CHILD] = NO_ROW;
    integers[first + LAST_CHILD] = NO_ROW;
    integers[first + OLDER_SIBLING] = NO_ROW;
    integers[first + YOUNGER_SIBLING] = NO_ROW;
    integers[first + CHILD_COUNT] = 0;
    integers[first + DATA] = data === null ? NO_PLACE : this.#values.add(row, data);
    integers[first + DATA_LENGTH] = data?.length ?? 0;
    integers[first + CONTENT] = sums?.content ?? contentDigest(hash, data);
    if (this.#unentered === undefined) this.#enterBucket(row, hash);
    if (parent !== undefined) this.#addChild(parent.row, row);
    this.#size++;
    this.#missing = undefined;
    this.#recentParent = parent;
    this.#recent = new Znode(page, row);
    return this.#recent;
  }

  #addChild(parent: number, row: number): void {
    this.#longList.changed(parent);
    const older = this.#integer(parent, LAST_CHILD);
    this.#setInteger(row, OLDER_SIBLING, older);
    if (older === NO_ROW) this.#setInteger(parent, FIRST_CHILD, row);
    else this.#setInteger(older, YOUNGER_SIBLING, row);
    this.#setInteger(parent, LAST_CHILD, row);
    this.#setInteger(parent, CHILD_COUNT, this.#integer(parent, CHILD_COUNT) + 1);
  }

  /** Removes a node without children. */
  remove({ row }: Znode): void {
    this.#recent = undefined;
    if (this.#recentParent?.row === row) this.#recentParent = undefined;
    this.#leaveBucket(row);
    const parent = this.#integer(row, PARENT);
    if (parent !== NO_ROW) this.#removeChild(parent, row);
    this.#size--;
    if (this.#kept === undefined) this.#release(row);
    else this.#kept.push(row);
  }

  #removeChild(parent: number, row: number): void {
    this.#longList.changed(parent);
    const older = this.#integer(row, OLDER_SIBLING);
    const younger = this.#integer(row, YOUNGER_SIBLING);
    if (older === NO_ROW) this.#setInteger(parent, FIRST_CHILD, younger);
    else this.#setInteger(older, YOUNGER_SIBLING, younger);
    if (younger === NO_ROW) this.#setInteger(parent, LAST_CHILD, older);
    else this.#setInteger(younger, OLDER_SIBLING, older);
    this.#setInteger(parent, CHILD_COUNT, this.#integer(parent, CHILD_COUNT) - 1);
  }

  #enterBucket(row: number, hash: number): void {
    const bucket = this.#bucketOf(hash);
    this.#setInteger(row, NEXT_IN_BUCKET, this.#firstIn(bucket));
    this.#setFirst(bucket, row);
  }

  #leaveBucket(row: number): void {
    const next = this.#integer(row, NEXT_IN_BUCKET);
    const bucket = this.#bucketOf(this.#integer(row, HASH));
    let before = this.#firstIn(bucket);
    if (before === row) {
      this.#setFirst(bucket, next);
      return;
    }
    while (this.#integer(before, NEXT_IN_BUCKET) !== row) {
      before = this.#integer(before, NEXT_IN_BUCKET);
    }
    this.#setInteger(before, NEXT_IN_BUCKET, next);
  }

  #release(row: number): void {
    const number = row >>> PAGE_BITS;
    const page = this.#pages[number] as Page;
    page.paths[row & (PAGE_ROWS - 1)] = undefined;
    const place = this.#integer(row, DATA) >>> 0;
    if (place !== NO_PLACE) this.#values.remove(place);
    if (page.free.length === 0) this.#roomy.push(number);
    page.free.push(row & (PAGE_ROWS - 1));
    this.#freeCount++;
    if (page.free.length === PAGE_ROWS && this.#freeCount >= PAGE_ROWS + SPARE_ROWS) {
      this.#pages[number] = undefined;
      this.#roomy.splice(this.#roomy.indexOf(number), 1);
      this.#absent.push(number);
      this.#freeCount -= PAGE_ROWS;
    }
  }

  /** From now on removed nodes stay readable in their rows, and new nodes get new rows. */
  keepRows(): void {
    this.#kept = [];
  }

  releaseRows(): void {
    const kept = this.#kept ?? [];
    this.#kept = undefined;
    for (const row of kept) this.#release(row);
  }

  parentOf({ row }: Znode): Znode | undefined {
    const parent = this.#integer(row, PARENT);
    return parent === NO_ROW ? undefined : this.at(parent);
  }

  /** The children in the order of their creation. */
  *children({ row }: Znode): Generator<Znode, void> {
    let child = this.#integer(row, FIRST_CHILD);
    while (child !== NO_ROW) {
      const younger = this.#integer(child, YOUNGER_SIBLING);
      yield this.at(child) as Znode;
      child = younger;
    }
  }

  /** The number of all nodes below this one. It makes no object for a node, because there may be a million. */
  countBelow({ row }: Znode): number {
    let count = 0;
    const parents = [row];
    for (let parent = parents.pop(); parent !== undefined; parent = parents.pop()) {
      let child = this.#integer(parent, FIRST_CHILD);
      while (child !== NO_ROW) {
        count++;
        if (this.#integer(child, FIRST_CHILD) !== NO_ROW) parents.push(child);
        child = this.#integer(child, YOUNGER_SIBLING);
      }
    }
    return count;
  }

  /** Writes the names of the children, a `vector<ustring>` in the order of their creation. */
  writeChildNames(node: Znode, writer: JuteWriter): void {
    if (node.childCount < LONG_LIST) this.#writeNames(node, writer);
    else writer.encoded(this.#longList.of(node.row, (names) => this.#writeNames(node, names)));
  }

  #writeNames({ row, childCount, path }: Znode, writer: JuteWriter): void {
    const start = path.length + 1;
    writer.int(childCount);
    let child = this.#integer(row, FIRST_CHILD);
    for (let count = 0; count < childCount; count++) {
      const page = this.#pages[child >>> PAGE_BITS] as Page;
      const index = child & (PAGE_ROWS - 1);
      writer.ustring((page.paths[index] as string).substring(start));
      child = page.integers[index * INTEGERS + YOUNGER_SIBLING] as number;
    }
  }

  #integer(row: number, place: number): number {
    const { integers } = this.#pages[row >>> PAGE_BITS] as Page;
    return integers[(row & (PAGE_ROWS - 1)) * INTEGERS + place] as number;
  }

  #setInteger(row: number, place: number, value: number): void {
    const { integers } = this.#pages[row >>> PAGE_BITS] as Page;
    integers[(row & (PAGE_ROWS - 1)) * INTEGERS + place] = value;
  }

  #firstIn(bucket: number): number {
    const page = this.#buckets[bucket >>> BUCKET_PAGE_BITS] as Int32Array;
    return page[bucket & (BUCKET_PAGE_SIZE - 1)] as number;
  }

  #setFirst(bucket: number, row: number): void {
    const page = this.#buckets[bucket >>> BUCKET_PAGE_BITS] as Int32Array;
    page[bucket & (BUCKET_PAGE_SIZE - 1)] = row;
  }

  #bucketOf(hash: number): number {
    // Sums of similar paths differ in similar bits, so mix them.
    const mixed = Math.imul(hash, 0x9e3779b1);
    const bucket = (mixed ^ (mixed >>> 15)) & this.#mask;
    return bucket < this.#bucketCount ? bucket : bucket & (this.#mask >>> 1);
  }

  #takeRow(): number {
    if (this.#kept !== undefined) return this.#addRow();
    if (this.#freeCount === 0) this.#restorePage();
    const number = this.#roomy.at(-1);
    if (number === undefined) return this.#addRow();
    const { free } = this.#pages[number] as Page;
    const index = free.pop() as number;
    if (free.length === 0) this.#roomy.pop();
    this.#freeCount--;
    return number * PAGE_ROWS + index;
  }

  /** Makes a page again that was given back, if there is one. */
  #restorePage(): void {
    const number = this.#absent.pop();
    if (number === undefined) return;
    const page = new Page(this.#values, PAGE_ROWS);
    for (let index = PAGE_ROWS - 1; index >= 0; index--) page.free.push(index);
    this.#pages[number] = page;
    this.#roomy.push(number);
    this.#freeCount += PAGE_ROWS;
  }

  #addRow(): number {
    const added = this.#rowCount++;
    if ((added & (PAGE_ROWS - 1)) === 0) {
      // The first page begins small, so that a small tree needs little memory.
      this.#pages.push(new Page(this.#values, added === 0 ? FIRST_ROWS : PAGE_ROWS));
    } else if (added < PAGE_ROWS) {
      const [first] = this.#pages as [Page];
      if (added === first.paths.length) first.grow();
    }
    if (added >= this.#bucketCount && this.#unentered === undefined) this.#splitBucket();
    return added;
  }

  /** Adds a bucket without entries, and returns its number. */
  #addBucket(): number {
    const added = this.#bucketCount++;
    const [first] = this.#buckets;
    if ((added & (BUCKET_PAGE_SIZE - 1)) === 0) {
      this.#buckets.push(new Int32Array(added === 0 ? FIRST_ROWS : BUCKET_PAGE_SIZE));
    } else if (added === first?.length) {
      this.#buckets[0] = doubled(first);
    }
    this.#setFirst(added, NO_ROW);
    if (added > this.#mask) this.#mask = 2 * this.#mask + 1;
    return added;
  }

  /** Adds a bucket, and moves the entries of another one to it that belong there now. */
  #splitBucket(): void {
    const added = this.#addBucket();
    if (added === 0) return;
    const split = added & (this.#mask >>> 1);
    let row = this.#firstIn(split);
    this.#setFirst(split, NO_ROW);
    while (row !== NO_ROW) {
      const next = this.#integer(row, NEXT_IN_BUCKET);
      this.#enterBucket(row, this.#integer(row, HASH));
      row = next;
    }
  }
}
