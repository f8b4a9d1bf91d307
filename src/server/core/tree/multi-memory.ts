/**
 * Memory into which a multi is copied while it is decided (`pipeline/data-multi.ts`) or applied (`received-multi.ts`). An engine
 * checks much less when it knows which array a function reads.
 */

export const work = new Uint8Array(32 * 1024);
export const view = new DataView(work.buffer);
/** CRC-32 of the path of each part. A part has at least 16 bytes. */
export const pathSums = new Int32Array(work.length / 16);

/** Whether `path` is ASCII, and `work` has it from `start` up to `end`. */
export function isPathAt(start: number, end: number, path: string): boolean {
  const { length } = path;
  // The tree keeps the root under the empty path, but a client must not name it so.
  if (length !== end - start || length === 0) return false;
  let bits = 0;
  let index = 0;
  // Four at once, because each turn of a loop checks again what kind of string it has.
  for (; index + 4 <= length; index += 4) {
    const first = path.charCodeAt(index);
    const second = path.charCodeAt(index + 1);
    const third = path.charCodeAt(index + 2);
    const fourth = path.charCodeAt(index + 3);
    bits |= first | second | third | fourth;
    const four = (first << 24) | (second << 16) | (third << 8) | fourth;
    if (four !== view.getInt32(start + index)) return false;
  }
  for (; index < length; index++) {
    const unit = path.charCodeAt(index);
    bits |= unit;
    if (unit !== work[start + index]) return false;
  }
  return bits < 0x80;
}
