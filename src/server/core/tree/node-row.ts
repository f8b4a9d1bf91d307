/**
 * The layout of a row in the table of nodes (`node-table.ts`), the pages that hold the rows, and `Znode`, which reads and
 * writes one row.
 */
import { halvesOf, longOf } from '../../../base/long.ts';
import { StatInts } from '../../../wire/client.ts';
import type { JuteWriter } from '../../../wire/jute.ts';
import type { PersistedStat } from '../snapshot-port.ts';
import type { FutureStat } from './future-stat.ts';
import { contentDigest, nodeDigest } from './node-digest.ts';
import { Place, STAT_INTS, sumOfChange, sumOfInt, sumOfStat } from './stat-sum.ts';
import { NO_PLACE, type ValueStore } from './value-store.ts';
import { shownOwner } from './znode.ts';

/**
 * A page has memory for this many rows, so that the table grows without copying. An operating system gives the
 * memory only when it is used. With fewer and larger pages a processor keeps more of what leads to a row.
 */
export const PAGE_ROWS = 4096;
export const PAGE_BITS = 12;
export const NO_ROW = -1;

/**
 * Places of the integers of a row. A long takes two, the high half first. What a read or a write of the data needs comes first, so
 * that it takes few lines of the processor's cache. The hash is CRC-32 of the path.
 */
export const HASH = 0;
export const DIGEST = 1;
/** The part of the digest that only changes with the data. */
export const CONTENT = 2;
/** The part that only changes with the stat (`stat-sum.ts`). */
const STAT_SUM = 3;
/** Where the store has the data. */
export const DATA = 4;
/** The length of the data. The store has it too, but a read there often misses the cache of the processor. */
export const DATA_LENGTH = 5;
export const CHILD_COUNT = 6;
const ACL_KEY = 7;
/** The stat, in the order of the digest. */
const STAT = 9;
const CZXID = STAT + Place.czxid;
const MZXID = STAT + Place.mzxid;
const PZXID = STAT + Place.pzxid;
const CTIME = STAT + Place.ctime;
const MTIME = STAT + Place.mtime;
const VERSION = STAT + Place.version;
const CVERSION = STAT + Place.cversion;
const AVERSION = STAT + Place.aversion;
const OWNER = STAT + Place.owner;
/** Other nodes are named by their rows. */
export const PARENT = STAT + STAT_INTS;
export const FIRST_CHILD = PARENT + 1;
export const LAST_CHILD = PARENT + 2;
export const OLDER_SIBLING = PARENT + 3;
export const YOUNGER_SIBLING = PARENT + 4;
/** Only of an ephemeral node: the neighbours among those of its session (`ephemerals.ts`). */
export const OLDER_EPHEMERAL = PARENT + 5;
export const YOUNGER_EPHEMERAL = PARENT + 6;
export const INTEGERS = PARENT + 7;

/** The places of the ints that follow the data of a node in a snapshot. */
const SNAPSHOT_PLACES = Int32Array.from([
  ...[ACL_KEY, CZXID, MZXID, CTIME, MTIME].flatMap((place) => [place, place + 1]),
  ...[VERSION, CVERSION, AVERSION],
  ...[OWNER, PZXID].flatMap((place) => [place, place + 1]),
]);

/** The usual keys of ACLs. A request needs the key several times, and a bigint is slow to make. */
const smallKeys = Array.from({ length: 64 }, (_, key) => BigInt(key));

export class Page {
  integers: Int32Array;
  /** Undefined where the row is free. */
  readonly paths: Array<string | undefined>;
  /** Its rows that can be used again, counted from its first one. */
  readonly free: number[] = [];
  readonly values: ValueStore;

  constructor(values: ValueStore, rows: number) {
    this.integers = new Int32Array(rows * INTEGERS);
    this.paths = new Array<string | undefined>(rows).fill(undefined);
    this.values = values;
  }

  /** Doubles the rows. */
  grow(): void {
    const { integers, paths } = this;
    this.integers = new Int32Array(2 * integers.length);
    this.integers.set(integers);
    for (let rows = paths.length; rows > 0; rows--) paths.push(undefined);
  }
}

/** One node. It shows the present state until the node is removed. */
export class Znode {
  readonly row: number;
  readonly #page: Page;
  /** Where its integers begin. */
  readonly #at: number;

  constructor(page: Page, row: number) {
    this.row = row;
    this.#page = page;
    this.#at = (row & (PAGE_ROWS - 1)) * INTEGERS;
  }

  /** "" for the root. */
  get path(): string {
    return this.#page.paths[this.row & (PAGE_ROWS - 1)] as string;
  }
  /** Copy what is needed after the next change of the tree. */
  get data(): Uint8Array | null {
    const { integers, values } = this.#page;
    const place = (integers[this.#at + DATA] as number) >>> 0;
    return place === NO_PLACE ? null : values.get(place);
  }
  /** The node keeps a copy, or the array itself if it is large. `content` is CRC-32 of path and data. */
  setData(data: Uint8Array | null, content = contentDigest(this.pathSum, data)): void {
    const { integers, values } = this.#page;
    const at = this.#at;
    const before = (integers[at + DATA] as number) >>> 0;
    const lengthBefore = integers[at + DATA_LENGTH] as number;
    integers[at + CONTENT] = content;
    integers[at + DATA_LENGTH] = data?.length ?? 0;
    if (before !== NO_PLACE) {
      if (data !== null && values.overwrite(before, lengthBefore, data)) return;
      values.remove(before);
    }
    integers[at + DATA] = data === null ? NO_PLACE : values.add(this.row, data);
  }
  get dataLength(): number {
    return this.#page.integers[this.#at + DATA_LENGTH] as number;
  }
  get childCount(): number {
    return this.#page.integers[this.#at + CHILD_COUNT] as number;
  }
  /** What this node adds to the digest of the tree; see `nodeDigest`. */
  get digest(): number {
    return this.#page.integers[this.#at + DIGEST] as number;
  }
  /** CRC-32 of the path. */
  get pathSum(): number {
    return this.#page.integers[this.#at + HASH] as number;
  }
  /** CRC-32 of path and data. */
  get content(): number {
    return this.#page.integers[this.#at + CONTENT] as number;
  }
  /** Computes the digest again after a change, and returns it. */
  renewDigest(): number {
    const { integers } = this.#page;
    const at = this.#at;
    const digest = nodeDigest(this.path, this.content, integers[at + STAT_SUM] as number);
    integers[at + DIGEST] = digest;
    return digest;
  }

  get aclKey(): bigint {
    const { integers } = this.#page;
    const high = integers[this.#at + ACL_KEY] as number;
    const low = integers[this.#at + ACL_KEY + 1] as number;
    return (high === 0 && low >= 0 ? smallKeys[low] : undefined) ?? longOf(high, low);
  }
  set aclKey(key: bigint) {
    setLong(this.#page.integers, this.#at + ACL_KEY, key);
  }
  get mzxid(): bigint {
    return longAt(this.#page.integers, this.#at + MZXID);
  }
  get ephemeralOwner(): bigint {
    return this.hasOwner ? longAt(this.#page.integers, this.#at + OWNER) : 0n;
  }
  /** Also true for containers and nodes with a TTL. */
  get hasOwner(): boolean {
    const { integers } = this.#page;
    return integers[this.#at + OWNER] !== 0 || integers[this.#at + OWNER + 1] !== 0;
  }
  get pzxid(): bigint {
    return longAt(this.#page.integers, this.#at + PZXID);
  }
  set pzxid(zxid: bigint) {
    changeLong(this.#page.integers, this.#at, Place.pzxid, zxid);
  }
  get cversion(): number {
    return this.#page.integers[this.#at + CVERSION] as number;
  }
  set cversion(cversion: number) {
    changeInt(this.#page.integers, this.#at, Place.cversion, cversion);
  }
  set aversion(aversion: number) {
    changeInt(this.#page.integers, this.#at, Place.aversion, aversion);
  }

  /** What a write of the data changes. `sum` is that of the new stat, if it is known. */
  setModified(zxid: bigint, timeMs: bigint, version: number, sum?: number): void {
    const { integers } = this.#page;
    const at = this.#at;
    if (sum === undefined) {
      changeLong(integers, at, Place.mzxid, zxid);
      changeLong(integers, at, Place.mtime, timeMs);
      changeInt(integers, at, Place.version, version);
      return;
    }
    setLong(integers, at + MZXID, zxid);
    setLong(integers, at + MTIME, timeMs);
    integers[at + VERSION] = version;
    integers[at + STAT_SUM] = sum;
  }

  setStat(stat: PersistedStat): void {
    const { integers } = this.#page;
    const at = this.#at;
    setLong(integers, at + CZXID, stat.czxid);
    setLong(integers, at + MZXID, stat.mzxid);
    setLong(integers, at + PZXID, stat.pzxid);
    setLong(integers, at + CTIME, stat.ctime);
    setLong(integers, at + MTIME, stat.mtime);
    integers[at + VERSION] = stat.version;
    integers[at + CVERSION] = stat.cversion;
    integers[at + AVERSION] = stat.aversion;
    setLong(integers, at + OWNER, stat.ephemeralOwner);
    integers[at + STAT_SUM] = sumOfStat(integers, at + STAT);
  }

  /** Copies the key of the ACL and the stat from a snapshot, where they begin at byte `start`. */
  setEncoded(view: DataView, start: number): void {
    const { integers } = this.#page;
    const at = this.#at;
    for (let index = 0; index < SNAPSHOT_PLACES.length; index++) {
      integers[at + (SNAPSHOT_PLACES[index] as number)] = view.getInt32(start + 4 * index);
    }
    integers[at + STAT_SUM] = sumOfStat(integers, at + STAT);
  }

  /** Writes the node as `NodeEntry` does: path, data, key of the ACL and stat. */
  writeEntry(writer: JuteWriter): void {
    writer.ustring(this.path);
    writer.buffer(this.data);
    writer.pickInts(this.#page.integers, this.#at, SNAPSHOT_PLACES);
  }

  /** Writes what `wireStat` returns. This is several times as fast as making that object and writing its fields. */
  writeStat(writer: JuteWriter): void {
    writer.ints(this.statInts.ints);
  }

  /** What `wireStat` returns, several times as fast. Later changes do not reach it. */
  get statInts(): StatInts {
    const { integers } = this.#page;
    const at = this.#at;
    const childCount = integers[at + CHILD_COUNT] as number;
    const isShown = this.hasOwner && shownOwner(this.ephemeralOwner) !== 0n;
    return new StatInts([
      integers[at + CZXID],
      integers[at + CZXID + 1],
      integers[at + MZXID],
      integers[at + MZXID + 1],
      integers[at + CTIME],
      integers[at + CTIME + 1],
      integers[at + MTIME],
      integers[at + MTIME + 1],
      integers[at + VERSION],
      (2 * (integers[at + CVERSION] as number) - childCount) | 0,
      integers[at + AVERSION],
      isShown ? integers[at + OWNER] : 0,
      isShown ? integers[at + OWNER + 1] : 0,
      integers[at + DATA_LENGTH],
      childCount,
      integers[at + PZXID],
      integers[at + PZXID + 1],
    ] as number[]);
  }

  /** Later changes do not reach it. */
  get futureStat(): FutureStat {
    const { integers } = this.#page;
    const at = this.#at;
    return {
      sum: integers[at + STAT_SUM] as number,
      mzxidHigh: integers[at + MZXID] as number,
      mzxidLow: integers[at + MZXID + 1] as number,
      mtimeHigh: integers[at + MTIME] as number,
      mtimeLow: integers[at + MTIME + 1] as number,
      pzxidHigh: integers[at + PZXID] as number,
      pzxidLow: integers[at + PZXID + 1] as number,
      version: integers[at + VERSION] as number,
      cversion: integers[at + CVERSION] as number,
      aversion: integers[at + AVERSION] as number,
      ephemeralOwner: this.ephemeralOwner,
    };
  }

  /** A copy, which later changes do not reach. */
  get stat(): PersistedStat {
    const { integers } = this.#page;
    const at = this.#at;
    return {
      czxid: longAt(integers, at + CZXID),
      mzxid: longAt(integers, at + MZXID),
      ctime: longAt(integers, at + CTIME),
      mtime: longAt(integers, at + MTIME),
      version: integers[at + VERSION] as number,
      cversion: integers[at + CVERSION] as number,
      aversion: integers[at + AVERSION] as number,
      ephemeralOwner: longAt(integers, at + OWNER),
      pzxid: longAt(integers, at + PZXID),
    };
  }
}

function longAt(integers: Int32Array, at: number): bigint {
  return longOf(integers[at] as number, integers[at + 1] as number);
}

function setLong(integers: Int32Array, at: number, long: bigint): void {
  const { high, low } = halvesOf(long);
  integers[at] = high;
  integers[at + 1] = low;
}

/** Changes the field with this place in the stat of the row that begins at `start`, and the sum of that stat. */
function changeInt(integers: Int32Array, start: number, place: number, int: number): void {
  const at = start + STAT + place;
  (integers[start + STAT_SUM] as number) ^= sumOfInt(place, (integers[at] as number) ^ int);
  integers[at] = int;
}

function changeLong(integers: Int32Array, start: number, place: number, long: bigint): void {
  const at = start + STAT + place;
  const { high, low } = halvesOf(long);
  (integers[start + STAT_SUM] as number) ^= sumOfChange(integers, start + STAT, place, high, low);
  integers[at] = high;
  integers[at + 1] = low;
}
