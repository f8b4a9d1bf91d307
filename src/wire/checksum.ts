/**
 * The two checksums of ZooKeeper: Adler-32 guards log entries and snapshots on disk, CRC-32 makes
 * the digest of a znode. Both are incremental: pass the value so far to continue it. Upstream:
 * java.util.zip.Adler32 and CRC32.
 * The packages `adler-32` and `crc-32` cannot read a range of an array, and `adler-32` is three times slower from 1 kB on.
 */

export const ADLER32_EMPTY = 1;

const encoder = new TextEncoder();

const ADLER_MODULUS = 65521;
/** So many bytes fit before the sums leave 31 bits. */
const ADLER_STRIDE_BYTES = 3800;
/** From this size on, bytes are copied and then summed as words of four. That takes half the time. */
const ADLER_COPIED_MIN_BYTES = 150;
const copy = new Uint8Array(ADLER_STRIDE_BYTES);
const copiedWords = new Int32Array(copy.buffer);
const isLittleEndian = new Uint8Array(Int32Array.of(1).buffer)[0] === 1;
/** So many words fit before one of the two sums in an integer leaves its 16 bits. */
const ADLER_BLOCK_WORDS = 22;

/** Copies as many of the bytes from `start` up to `stop` as fit into `copiedWords`. Returns the number of whole words. */
function copyWords(bytes: Uint8Array, start: number, stop: number): number {
  const end = Math.min(start + copy.length, stop);
  // A part of an array is slow to make.
  copy.set(end - start === bytes.length ? bytes : bytes.subarray(start, end), 0);
  return (end - start) >>> 2;
}

/** Of the bytes from `start` up to `stop`. */
export function adler32(
  bytes: Uint8Array,
  previous = ADLER32_EMPTY,
  start = 0,
  stop = bytes.length,
): number {
  let at = start;
  let sums = previous;
  while (stop - at >= ADLER_COPIED_MIN_BYTES && isLittleEndian) {
    const words = copyWords(bytes, at, stop);
    sums = adler32OfWords(words, sums);
    at += 4 * words;
  }
  let low = sums & 0xffff;
  let high = sums >>> 16;
  while (at < stop) {
    const end = Math.min(at + ADLER_STRIDE_BYTES, stop);
    for (; at < end; at++) {
      low += bytes[at] as number;
      high += low;
    }
    low %= ADLER_MODULUS;
    high %= ADLER_MODULUS;
  }
  return ((high << 16) | low) >>> 0;
}

/** Continues `previous` with the first copied words. */
function adler32OfWords(count: number, previous: number): number {
  let low = previous & 0xffff;
  let high = previous >>> 16;
  for (let word = 0; word < count;) {
    const end = Math.min(word + ADLER_BLOCK_WORDS, count);
    high += 4 * (end - word) * low;
    // Each integer has two sums: of the first and the third bytes, and of the second and the fourth.
    let even = 0;
    let odd = 0;
    let evenSums = 0;
    let oddSums = 0;
    for (; word < end; word++) {
      const four = copiedWords[word] as number;
      even = (even + (four & 0xff00ff)) | 0;
      odd = (odd + ((four >>> 8) & 0xff00ff)) | 0;
      evenSums = (evenSums + even) | 0;
      oddSums = (oddSums + odd) | 0;
    }
    const first = even & 0xffff;
    const second = odd & 0xffff;
    const third = even >>> 16;
    const fourth = odd >>> 16;
    const sums = (evenSums & 0xffff) + (evenSums >>> 16) + (oddSums & 0xffff) + (oddSums >>> 16);
    high += 4 * sums - second - 2 * third - 3 * fourth;
    low += first + second + third + fourth;
  }
  return (((high % ADLER_MODULUS) << 16) | (low % ADLER_MODULUS)) >>> 0;
}

/**
 * Eight tables of 256 numbers, so that eight bytes are summed at once ("slicing by eight"). Each is an array of its own,
 * so that no offset has to be added to an index.
 */
const CRC_0 = new Int32Array(256).map((_, index) => {
  let value = index;
  for (let bit = 0; bit < 8; bit++) {
    value = (value & 1) === 1 ? (value >>> 1) ^ 0xedb88320 : value >>> 1;
  }
  return value;
});
const nextTable = (table: Int32Array): Int32Array =>
  table.map((before) => (before >>> 8) ^ (CRC_0[before & 0xff] as number));
const CRC_1 = nextTable(CRC_0);
const CRC_2 = nextTable(CRC_1);
const CRC_3 = nextTable(CRC_2);
const CRC_4 = nextTable(CRC_3);
const CRC_5 = nextTable(CRC_4);
const CRC_6 = nextTable(CRC_5);
const CRC_7 = nextTable(CRC_6);

/** From this size on, bytes are copied and then summed as words. An engine checks much less when it reads a constant array. */
const CRC_COPIED_MIN_BYTES = 32;

export function crc32(bytes: Uint8Array, previous = 0): number {
  let crc = ~previous;
  let at = 0;
  while (bytes.length - at >= CRC_COPIED_MIN_BYTES && isLittleEndian) {
    const words = copyWords(bytes, at, bytes.length) & ~1;
    for (let word = 0; word < words; word += 2) {
      crc = crcOfTwo(crc ^ (copiedWords[word] as number), copiedWords[word + 1] as number);
    }
    at += 4 * words;
  }
  for (; at < bytes.length; at++) {
    crc = (crc >>> 8) ^ (CRC_0[(crc ^ (bytes[at] as number)) & 0xff] as number);
  }
  return ~crc >>> 0;
}

/** One step over eight bytes, which come as two words with the lowest byte first. `first` has the sum so far mixed in. */
function crcOfTwo(first: number, second: number): number {
  return (
    (CRC_7[first & 0xff] as number) ^
    (CRC_6[(first >>> 8) & 0xff] as number) ^
    (CRC_5[(first >>> 16) & 0xff] as number) ^
    (CRC_4[first >>> 24] as number) ^
    (CRC_3[second & 0xff] as number) ^
    (CRC_2[(second >>> 8) & 0xff] as number) ^
    (CRC_1[(second >>> 16) & 0xff] as number) ^
    (CRC_0[second >>> 24] as number)
  );
}

/** One step over four bytes. Only the lowest eight bits of each count. */
function crcOfFour(
  crc: number,
  first: number,
  second: number,
  third: number,
  fourth: number,
): number {
  return (
    (CRC_3[(crc ^ first) & 0xff] as number) ^
    (CRC_2[((crc >>> 8) ^ second) & 0xff] as number) ^
    (CRC_1[((crc >>> 16) ^ third) & 0xff] as number) ^
    (CRC_0[((crc >>> 24) ^ fourth) & 0xff] as number)
  );
}

/** Tables like those above, one behind the other: what a byte adds to a CRC-32 if 0, 1, 2 … bytes follow it. */
export function crc32Tables(count: number): Int32Array {
  const tables = new Int32Array(256 * count);
  tables.set(CRC_0);
  for (let at = 256; at < tables.length; at++) {
    const before = tables[at - 256] as number;
    tables[at] = (before >>> 8) ^ (CRC_0[before & 0xff] as number);
  }
  return tables;
}

/** Does the same as `crc32` for a text in UTF-8. For plain ASCII this takes a third of the time of encoding it first. */
export function crc32OfText(text: string, previous = 0): number {
  let crc = ~previous;
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit > 0x7f) return crc32(encoder.encode(text), previous);
    crc = (crc >>> 8) ^ (CRC_0[(crc ^ unit) & 0xff] as number);
  }
  return ~crc >>> 0;
}

/** CRC-32 of the bytes from `start` up to `stop`, as a signed int. Undefined if one of them is not ASCII. */
export function crc32OfAscii(bytes: Uint8Array, start: number, stop: number): number | undefined {
  let crc = ~0;
  let bits = 0;
  let at = start;
  for (; at + 4 <= stop; at += 4) {
    const first = bytes[at] as number;
    const second = bytes[at + 1] as number;
    const third = bytes[at + 2] as number;
    const fourth = bytes[at + 3] as number;
    bits |= first | second | third | fourth;
    crc = crcOfFour(crc, first, second, third, fourth);
  }
  for (; at < stop; at++) {
    const byte = bytes[at] as number;
    bits |= byte;
    crc = (crc >>> 8) ^ (CRC_0[(crc ^ byte) & 0xff] as number);
  }
  return bits > 0x7f ? undefined : ~crc;
}
