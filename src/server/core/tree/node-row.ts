/**
 * The layout of a row in the table of nodes (`node-table.ts`), the pages that hold the rows, and `Znode`, which reads and
 * writes one row.
 */
import { halvesOf, longOf, setLong } from '../../../base/long.ts';
import { StatInts } from '../../../wire/client.ts';
import type { JuteWriter } from '../../../wire/jute.ts';
import type { PersistedStat } from '../snapshot-port.ts';
import { FutureStat } from './future-stat.ts';
import { contentDigest, nodeDigest } from './node-digest.ts';
import { Place, sumOfInt, sumOfStored } from './stat-sum.ts';
import { NO_PLACE, type ValueStore } from './value-store.ts';
import { shownOwner } from './znode.ts';

/**
 * A page has memory for this many rows, so that the table grows without copying. An operating system gives the
 * memory only when it is used. With fewer and larger pages a processor keeps more of what leads to a row.
 */
export const PAGE_ROWS = 4096;
export const PAGE_BITS = 12;

/** Places of the integers of a row. Nodes are named by their rows. The hash is CRC-32 of the path. */
export const HASH = 0;
/** The next row with a hash of the same bucket. It lies beside the hash, as a search reads both. */
export const NEXT_IN_BUCKET = 1;
export const DIGEST = 2;
export const PARENT = 3;
export const FIRST_CHILD = 4;
export const LAST_CHILD = 5;
export const OLDER_SIBLING = 6;
export const YOUNGER_SIBLING = 7;
export const CHILD_COUNT = 8;
/** Where the store has the data. */
export const DATA = 9;
/** The part of the digest that only changes with the data. */
export const CONTENT = 10;
/** The part that only changes with the stat (`stat-sum.ts`). */
const STAT_SUM = 11;
/** The length of the data. The store has it too, but a read there often misses the cache of the processor. */
export const DATA_LENGTH = 12;
export const INTEGERS = 13;

/** Places of the other numbers of a row, in bytes: the key of its ACL, and its stat in the order of a snapshot. */
const ACL_KEY = 0;
const CZXID = 8;
const MZXID = 16;
const CTIME = 24;
const MTIME = 32;
const VERSION = 40;
const CVERSION = 44;
const AVERSION = 48;
const OWNER = 52;
const PZXID = 60;
const STAT_BYTES = 68;

/** The usual keys of ACLs. A request needs the key several times, and a bigint is slow to make. */
const smallKeys = Array.from({ length: 64 }, (_, key) => BigInt(key));

export class Page {
  integers: Int32Array;
  bytes: Uint8Array;
  /** Views of the same memory. */
  stats: DataView;
  words: Int32Array;
  /** Undefined where the row is free. */
  readonly paths: Array<string | undefined>;
  /** Its rows that can be used again, counted from its first one. */
  readonly free: number[] = [];
  readonly values: ValueStore;

  constructor(values: ValueStore, rows: number) {
    this.integers = new Int32Array(rows * INTEGERS);
    this.bytes = new Uint8Array(rows * STAT_BYTES);
    this.stats = new DataView(this.bytes.buffer);
    this.words = new Int32Array(this.bytes.buffer);
    this.paths = new Array<string | undefined>(rows).fill(undefined);
    this.values = values;
  }

  /** Doubles the rows. */
  grow(): void {
    const { integers, bytes, paths } = this;
    this.integers = doubled(integers);
    this.bytes = new Uint8Array(2 * bytes.length);
    this.bytes.set(bytes);
    this.stats = new DataView(this.bytes.buffer);
    this.words = new Int32Array(this.bytes.buffer);
    for (let rows = paths.length; rows > 0; rows--) paths.push(undefined);
  }
}

export function doubled(integers: Int32Array): Int32Array {
  const larger = new Int32Array(2 * integers.length);
  larger.set(integers);
  return larger;
}

/** One node. It shows the present state until the node is removed. */
export class Znode {
  readonly row: number;
  readonly #page: Page;
  /** Where its integers begin, and where its stat begins. */
  readonly #integers: number;
  readonly #stat: number;

  constructor(page: Page, row: number) {
    const index = row & (PAGE_ROWS - 1);
    this.row = row;
    this.#page = page;
    this.#integers = index * INTEGERS;
    this.#stat = index * STAT_BYTES;
  }

  /** "" for the root. */
  get path(): string {
    return this.#page.paths[this.row & (PAGE_ROWS - 1)] as string;
  }
  /** Copy what is needed after the next change of the tree. */
  get data(): Uint8Array | null {
    const { integers, values } = this.#page;
    const place = (integers[this.#integers + DATA] as number) >>> 0;
    return place === NO_PLACE ? null : values.get(place);
  }
  /** The node keeps a copy, or the array itself if it is large. `content` is CRC-32 of path and data. */
  setData(data: Uint8Array | null, content = contentDigest(this.pathSum, data)): void {
    const { integers, values } = this.#page;
    const at = this.#integers + DATA;
    const before = (integers[at] as number) >>> 0;
    const lengthBefore = this.dataLength;
    integers[this.#integers + CONTENT] = content;
    integers[this.#integers + DATA_LENGTH] = data?.length ?? 0;
    if (before !== NO_PLACE) {
      if (data !== null && values.overwrite(before, lengthBefore, data)) return;
      values.remove(before);
    }
    integers[at] = data === null ? NO_PLACE : values.add(this.row, data);
  }
  get dataLength(): number {
    return this.#page.integers[this.#integers + DATA_LENGTH] as number;
  }
  get childCount(): number {
    return this.#page.integers[this.#integers + CHILD_COUNT] as number;
  }
  /** What this node adds to the digest of the tree; see `nodeDigest`. */
  get digest(): number {
    return this.#page.integers[this.#integers + DIGEST] as number;
  }
  /** CRC-32 of the path. */
  get pathSum(): number {
    return this.#page.integers[this.#integers + HASH] as number;
  }
  /** CRC-32 of path and data. */
  get content(): number {
    return this.#page.integers[this.#integers + CONTENT] as number;
  }
  #statSum(): number {
    return this.#page.integers[this.#integers + STAT_SUM] as number;
  }
  /** Computes the digest again after a change, and returns it. */
  renewDigest(): number {
    const digest = nodeDigest(this.path, this.content, this.#statSum());
    this.#page.integers[this.#integers + DIGEST] = digest;
    return digest;
  }

  get aclKey(): bigint {
    const { stats } = this.#page;
    const high = stats.getInt32(this.#stat + ACL_KEY);
    const low = stats.getInt32(this.#stat + ACL_KEY + 4);
    return (high === 0 && low >= 0 ? smallKeys[low] : undefined) ?? longOf(high, low);
  }
  set aclKey(key: bigint) {
    setLong(this.#page.stats, this.#stat + ACL_KEY, key);
  }
  get mzxid(): bigint {
    return this.#page.stats.getBigInt64(this.#stat + MZXID);
  }
  get ephemeralOwner(): bigint {
    const { stats } = this.#page;
    const at = this.#stat + OWNER;
    return longOf(stats.getInt32(at), stats.getInt32(at + 4));
  }
  /** Also true for containers and nodes with a TTL. Faster than `ephemeralOwner`. */
  get hasOwner(): boolean {
    const { words } = this.#page;
    const at = (this.#stat + OWNER) >>> 2;
    return words[at] !== 0 || words[at + 1] !== 0;
  }
  #shownOwner(): bigint {
    return this.hasOwner ? shownOwner(this.ephemeralOwner) : 0n;
  }
  get pzxid(): bigint {
    return this.#page.stats.getBigInt64(this.#stat + PZXID);
  }
  set pzxid(zxid: bigint) {
    this.#addToSum(putLong(this.#page.stats, this.#stat + PZXID, Place.pzxid, zxid));
  }
  get cversion(): number {
    return this.#page.stats.getInt32(this.#stat + CVERSION);
  }
  set cversion(cversion: number) {
    this.#addToSum(putInt(this.#page.stats, this.#stat + CVERSION, Place.cversion, cversion));
  }
  set aversion(aversion: number) {
    this.#addToSum(putInt(this.#page.stats, this.#stat + AVERSION, Place.aversion, aversion));
  }

  setStat(stat: PersistedStat): void {
    const { stats } = this.#page;
    const at = this.#stat;
    setLong(stats, at + CZXID, stat.czxid);
    setLong(stats, at + MZXID, stat.mzxid);
    setLong(stats, at + CTIME, stat.ctime);
    setLong(stats, at + MTIME, stat.mtime);
    stats.setInt32(at + VERSION, stat.version);
    stats.setInt32(at + CVERSION, stat.cversion);
    stats.setInt32(at + AVERSION, stat.aversion);
    setLong(stats, at + OWNER, stat.ephemeralOwner);
    setLong(stats, at + PZXID, stat.pzxid);
    this.#sumStat();
  }

  /** Copies the key of the ACL and the stat from a snapshot, where they begin at `at`. */
  setEncoded(view: DataView, at: number): void {
    const { stats } = this.#page;
    const start = this.#stat;
    // For so few bytes a loop is faster than a part of an array.
    for (let index = 0; index < STAT_BYTES; index += 4) {
      stats.setInt32(start + index, view.getInt32(at + index, true), true);
    }
    this.#sumStat();
  }

  #sumStat(): void {
    const { integers, words } = this.#page;
    integers[this.#integers + STAT_SUM] = sumOfStored(words, (this.#stat + CZXID) >>> 2);
  }

  /** What a write of the data changes. */
  setModified(zxid: bigint, timeMs: bigint, version: number): void {
    const { stats } = this.#page;
    const at = this.#stat;
    this.#addToSum(
      putLong(stats, at + MZXID, Place.mzxid, zxid) ^
        putLong(stats, at + MTIME, Place.mtime, timeMs) ^
        putInt(stats, at + VERSION, Place.version, version),
    );
  }

  #addToSum(change: number): void {
    this.#page.integers[this.#integers + STAT_SUM] = this.#statSum() ^ change;
  }

  /** Writes what `wireStat` returns. This is several times as fast as making that object and writing its fields. */
  writeStat(writer: JuteWriter): void {
    const { stats } = this.#page;
    const at = this.#stat;
    const { childCount } = this;
    writer.copyInts(stats, at + CZXID, at + CVERSION);
    writer.int((2 * stats.getInt32(at + CVERSION) - childCount) | 0);
    writer.int(stats.getInt32(at + AVERSION));
    writer.long(this.#shownOwner());
    writer.int(this.dataLength);
    writer.int(childCount);
    writer.copyInts(stats, at + PZXID, at + STAT_BYTES);
  }

  /** What `wireStat` returns, several times as fast. Later changes do not reach it. */
  get statInts(): StatInts {
    const { stats } = this.#page;
    const at = this.#stat;
    const { childCount } = this;
    const hasOwner = this.hasOwner && this.#shownOwner() !== 0n;
    return new StatInts([
      stats.getInt32(at + CZXID),
      stats.getInt32(at + CZXID + 4),
      stats.getInt32(at + MZXID),
      stats.getInt32(at + MZXID + 4),
      stats.getInt32(at + CTIME),
      stats.getInt32(at + CTIME + 4),
      stats.getInt32(at + MTIME),
      stats.getInt32(at + MTIME + 4),
      stats.getInt32(at + VERSION),
      (2 * stats.getInt32(at + CVERSION) - childCount) | 0,
      stats.getInt32(at + AVERSION),
      hasOwner ? stats.getInt32(at + OWNER) : 0,
      hasOwner ? stats.getInt32(at + OWNER + 4) : 0,
      this.dataLength,
      childCount,
      stats.getInt32(at + PZXID),
      stats.getInt32(at + PZXID + 4),
    ]);
  }

  /** The same fields as `stat`. Later changes do not reach it. */
  get futureStat(): FutureStat {
    const { stats } = this.#page;
    const at = this.#stat;
    const ints = [
      stats.getInt32(at + CZXID),
      stats.getInt32(at + CZXID + 4),
      stats.getInt32(at + MZXID),
      stats.getInt32(at + MZXID + 4),
      stats.getInt32(at + PZXID),
      stats.getInt32(at + PZXID + 4),
      stats.getInt32(at + CTIME),
      stats.getInt32(at + CTIME + 4),
      stats.getInt32(at + MTIME),
      stats.getInt32(at + MTIME + 4),
      stats.getInt32(at + VERSION),
      stats.getInt32(at + CVERSION),
      stats.getInt32(at + AVERSION),
      stats.getInt32(at + OWNER),
      stats.getInt32(at + OWNER + 4),
    ];
    return new FutureStat(ints, this.#statSum());
  }

  /** Writes the node as `NodeEntry` does: path, data, key of the ACL and stat. */
  writeEntry(writer: JuteWriter): void {
    writer.ustring(this.path);
    writer.buffer(this.data);
    writer.copyInts(this.#page.stats, this.#stat, this.#stat + STAT_BYTES);
  }

  /** A copy, which later changes do not reach. */
  get stat(): PersistedStat {
    const { stats } = this.#page;
    const at = this.#stat;
    return {
      czxid: stats.getBigInt64(at + CZXID),
      mzxid: stats.getBigInt64(at + MZXID),
      ctime: stats.getBigInt64(at + CTIME),
      mtime: stats.getBigInt64(at + MTIME),
      version: stats.getInt32(at + VERSION),
      cversion: stats.getInt32(at + CVERSION),
      aversion: stats.getInt32(at + AVERSION),
      ephemeralOwner: stats.getBigInt64(at + OWNER),
      pzxid: stats.getBigInt64(at + PZXID),
    };
  }
}

/** Writes the field of a stat that begins at byte `at`, and has this place in the digest. Returns what that changes in the sum. */
function putInt(stats: DataView, at: number, place: number, int: number): number {
  const change = stats.getInt32(at) ^ int;
  stats.setInt32(at, int);
  return sumOfInt(place, change);
}

function putLong(stats: DataView, at: number, place: number, long: bigint): number {
  const { high, low } = halvesOf(long);
  const change = stats.getInt32(at) === high ? 0 : putInt(stats, at, place, high);
  return change ^ putInt(stats, at + 4, place + 1, low);
}
