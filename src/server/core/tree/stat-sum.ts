/**
 * The part that the stat of a node has in its digest, which is CRC-32(path ‖ data ‖ stat).
 *
 * CRC-32 is linear: each byte adds, by exclusive or, a number that depends only on that byte and on how many follow it. So a
 * write need not sum up the 60 bytes of a stat again. It changes the *sum of the stat* by what its three fields add. A stat
 * of zeros has the sum 0.
 */
import { crc32, crc32Tables } from '../../../wire/checksum.ts';

/** Places of the fields among the 15 ints of a stat, in the order of the digest. The high half of a long comes first. */
export const Place = {
  czxid: 0,
  mzxid: 2,
  pzxid: 4,
  ctime: 6,
  mtime: 8,
  version: 10,
  cversion: 11,
  aversion: 12,
  owner: 13,
} as const;

export const STAT_INTS = 15;
const STAT_BYTES = 4 * STAT_INTS;
const tables = crc32Tables(STAT_BYTES);
const CRC_OF_ZEROS = crc32(new Uint8Array(STAT_BYTES)) | 0;

/** Where the table for the lowest byte of the int at this place begins. Those for its higher bytes follow. */
const tablesOf = (place: number): number => (STAT_BYTES - 4 - (place << 2)) << 8;

/** Tables for the longs that a new node has several times, so that each is looked up once. The low half comes first. */
const zxidTables = combined([Place.czxid, Place.mzxid, Place.pzxid]);
const timeTables = combined([Place.ctime, Place.mtime]);
const HIGH_TABLES = 0x400;

function combined(places: readonly number[]): Int32Array {
  const sums = new Int32Array(8 * 256);
  for (const place of places) {
    const start = tablesOf(place + 1);
    for (let at = 0; at < sums.length; at++) (sums[at] as number) ^= tables[start + at] as number;
  }
  return sums;
}

function lookUp(four: Int32Array, start: number, int: number): number {
  if (int === 0) return 0;
  return (
    (four[start | 0x300 | (int >>> 24)] as number) ^
    (four[start | 0x200 | ((int >>> 16) & 0xff)] as number) ^
    (four[start | 0x100 | ((int >>> 8) & 0xff)] as number) ^
    (four[start | (int & 0xff)] as number)
  );
}

/** What an int at this place adds to the sum. For a change, `int` is the exclusive or of the old and the new one. */
export function sumOfInt(place: number, int: number): number {
  return lookUp(tables, tablesOf(place), int);
}

/** The same for the halves of a long. */
export function sumOfLong(place: number, high: number, low: number): number {
  return (high === 0 ? 0 : sumOfInt(place, high)) ^ sumOfInt(place + 1, low);
}

/** The sum of the stat of a new node without an owner: its three zxids are the same, and so are its two times. */
export function sumOfCreated(
  zxidHigh: number,
  zxidLow: number,
  timeHigh: number,
  timeLow: number,
): number {
  return (
    lookUp(zxidTables, HIGH_TABLES, zxidHigh) ^
    lookUp(zxidTables, 0, zxidLow) ^
    lookUp(timeTables, HIGH_TABLES, timeHigh) ^
    lookUp(timeTables, 0, timeLow)
  );
}

/** The sum of the stat with these ints: that of a new node, and what has changed since. Often nothing has. */
export function sumOfStat(ints: Int32Array): number {
  const zxidHigh = ints[Place.czxid] as number;
  const zxidLow = ints[Place.czxid + 1] as number;
  const timeHigh = ints[Place.ctime] as number;
  const timeLow = ints[Place.ctime + 1] as number;
  let sum =
    sumOfCreated(zxidHigh, zxidLow, timeHigh, timeLow) ^
    sumOfChange(ints, Place.mzxid, zxidHigh, zxidLow) ^
    sumOfChange(ints, Place.pzxid, zxidHigh, zxidLow) ^
    sumOfChange(ints, Place.mtime, timeHigh, timeLow);
  for (let place = Place.version; place < STAT_INTS; place++) {
    const int = ints[place] as number;
    if (int !== 0) sum ^= sumOfInt(place, int);
  }
  return sum;
}

/** What it changes in the sum that the long at this place is not the given one. */
function sumOfChange(ints: Int32Array, place: number, high: number, low: number): number {
  const highChange = (ints[place] as number) ^ high;
  const lowChange = (ints[place + 1] as number) ^ low;
  return (highChange | lowChange) === 0 ? 0 : sumOfLong(place, highChange, lowChange);
}

/** Continues a CRC-32 with the stat that has this sum. Returns a signed int. */
export function crc32WithStat(previous: number, statSum: number): number {
  // The value so far acts like a change of the next four bytes, with its lowest byte first.
  const first = 256 * (STAT_BYTES - 1);
  return (
    (tables[first + (previous & 0xff)] as number) ^
    (tables[first - 256 + ((previous >>> 8) & 0xff)] as number) ^
    (tables[first - 512 + ((previous >>> 16) & 0xff)] as number) ^
    (tables[first - 768 + (previous >>> 24)] as number) ^
    statSum ^
    CRC_OF_ZEROS
  );
}
