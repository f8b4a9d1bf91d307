/**
 * Splits a signed 64-bit integer into two ints, and joins them again. Arrays over the same memory do this several times as
 * fast as shifts of bigints, and as the methods of a DataView for bigints.
 */

/** Two signed ints. */
export interface Halves {
  readonly high: number;
  readonly low: number;
}

const longs = BigInt64Array.of(1n);
const ints = new Int32Array(longs.buffer);
/** The order of the halves depends on the processor. */
const LOW = ints.indexOf(1);
const HIGH = 1 - LOW;

export function halvesOf(long: bigint): Halves {
  longs[0] = long;
  return { high: ints[HIGH] as number, low: ints[LOW] as number };
}

export function longOf(high: number, low: number): bigint {
  ints[HIGH] = high;
  ints[LOW] = low;
  return longs[0] as bigint;
}

/** Does the same as `view.setBigInt64(at, long)`. */
export function setLong(view: DataView, at: number, long: bigint): void {
  longs[0] = long;
  view.setInt32(at, ints[HIGH] as number);
  view.setInt32(at + 4, ints[LOW] as number);
}
