/**
 * The part that the stat of a node has in its digest, which is CRC-32(path ‖ data ‖ stat).
 *
 * CRC-32 is linear: each byte adds, by exclusive or, a number that depends only on that byte and on how many follow it. So a
 * write need not sum up the 60 bytes of a stat again. It changes the *sum of the stat* by what its three fields add. A stat
 * of zeros has the sum 0.
 */
import type { Halves } from '../../../base/long.ts';
import { crc32, crc32OfWords, crc32Tables } from '../../../wire/checksum.ts';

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

const STAT_BYTES = 60;
const tables = crc32Tables(STAT_BYTES);
const CRC_OF_ZEROS = crc32(new Uint8Array(STAT_BYTES)) | 0;

/** What an int at this place adds to the sum. For a change, `int` is the exclusive or of the old and the new one. */
export function sumOfInt(place: number, int: number): number {
  const last = (STAT_BYTES - 4 - (place << 2)) << 8;
  return (
    (tables[last | 0x300 | (int >>> 24)] as number) ^
    (tables[last | 0x200 | ((int >>> 16) & 0xff)] as number) ^
    (tables[last | 0x100 | ((int >>> 8) & 0xff)] as number) ^
    (tables[last | (int & 0xff)] as number)
  );
}

function sumOfLong(place: number, { high, low }: Halves): number {
  return (high === 0 ? 0 : sumOfInt(place, high)) ^ sumOfInt(place + 1, low);
}

/** The sum of the stat of a new node: its three zxids are the same, and so are its two times. */
export function sumOfCreated(zxid: Halves, timeMs: Halves, owner: Halves): number {
  return (
    sumOfLong(Place.czxid, zxid) ^
    sumOfLong(Place.mzxid, zxid) ^
    sumOfLong(Place.pzxid, zxid) ^
    sumOfLong(Place.ctime, timeMs) ^
    sumOfLong(Place.mtime, timeMs) ^
    sumOfLong(Place.owner, owner)
  );
}

/** The sum of a stat in the order of a snapshot. It has 15 words from `start` on, with their bytes as on the wire. */
export function sumOfStored(words: Int32Array, start: number): number {
  const zxids = crc32OfWords(words, start, start + 4, 0);
  // The pzxid is the last one in a snapshot, and the third here.
  const pzxid = crc32OfWords(words, start + 13, start + 15, zxids);
  return crc32OfWords(words, start + 4, start + 13, pzxid) ^ CRC_OF_ZEROS;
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
