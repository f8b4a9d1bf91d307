/**
 * The digest of the tree: the sum, modulo 2^64, of CRC-32(path ‖ data ‖ stat) of its nodes. Servers with
 * equal zxids have equal digests, Apache's included, so comparing digests is a very cheap check. Nodes
 * below /zookeeper differ between servers and are left out.
 * Upstream: DigestCalculator, AdHash.
 */
import { longOf } from '../../../base/long.ts';
import { crc32, crc32OfInts, crc32OfText, crc32OfWords } from '../../../wire/checksum.ts';
import type { FutureStat } from './future-stat.ts';
import { ZOOKEEPER_PATH } from './path.ts';

const OUTSIDE = `${ZOOKEEPER_PATH}/`;

/** The path that was summed last. A request needs the same one several times. */
let lastPath = '';
let lastSum = 0;

/** CRC-32 of a path, as a signed int. The table of nodes uses it as the hash. */
export function pathSumOf(path: string): number {
  if (path !== lastPath) {
    lastPath = path;
    lastSum = crc32OfText(path) | 0;
  }
  return lastSum;
}

/** CRC-32(path ‖ data) as a signed int. The digest of a node begins with it. It stays as it is while only the stat changes. */
export function contentDigest(pathSum: number, data: Uint8Array | null): number {
  return data === null ? pathSum : crc32(data, pathSum) | 0;
}

/** One character rules out most paths, and is faster to compare. */
const isOutside = (path: string): boolean =>
  path.length > 1 && path.charCodeAt(1) === OUTSIDE.charCodeAt(1) && path.startsWith(OUTSIDE);

/** What a node adds to the digest of the tree; 0 for what lies below /zookeeper. */
export function nodeDigest(path: string, content: number, { ints }: FutureStat): number {
  return isOutside(path) ? 0 : crc32OfInts(ints, content);
}

/**
 * The same for a stat in the order of a snapshot. It has 15 words from `start` on, with their bytes as on the wire.
 */
export function storedDigest(
  path: string,
  content: number,
  words: Int32Array,
  start: number,
): number {
  if (isOutside(path)) return 0;
  const zxids = crc32OfWords(words, start, start + 4, content);
  // The pzxid is the last one in a snapshot, and the third here.
  const pzxid = crc32OfWords(words, start + 13, start + 15, zxids);
  return crc32OfWords(words, start + 4, start + 13, pzxid);
}

/** The digest of a tree. Its halves are numbers, because a bigint for each change of a node would be slow to make. */
export class DigestSum {
  #low = 0;
  #high = 0;

  /** Signed, as transactions carry it. */
  get value(): bigint {
    return longOf(this.#high, this.#low);
  }

  assign(other: DigestSum): void {
    this.#low = other.#low;
    this.#high = other.#high;
  }

  /** The part of one node changes. */
  change(before: number, after: number): void {
    const low = (this.#low >>> 0) + after - before;
    const carry = low < 0 ? -1 : low >= 2 ** 32 ? 1 : 0;
    this.#low = low | 0;
    this.#high = (this.#high + carry) | 0;
  }
}
