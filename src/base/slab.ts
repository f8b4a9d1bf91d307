/**
 * Memory for small byte arrays. An engine needs about a microsecond to allocate an array of 100 bytes, because
 * its memory lies outside of the heap. A view of a larger buffer costs a few nanoseconds. So small arrays are
 * cut from slabs. A slab is freed when all of its arrays are.
 */

/** Engines keep arrays up to this size in their own heap. That is as fast as a slab. */
const HEAP_MAX_BYTES = 64;

/** Larger arrays have a buffer of their own. */
const SHARED_MAX_BYTES = 4096;
const SLAB_BYTES = 32 * 1024;

let slab = new ArrayBuffer(0);
let usedBytes = 0;

/** An array of zeros for a short time. It may share its buffer with others. */
export function allocate(sizeBytes: number): Uint8Array {
  if (sizeBytes <= HEAP_MAX_BYTES || sizeBytes > SHARED_MAX_BYTES) return new Uint8Array(sizeBytes);
  if (usedBytes + sizeBytes > slab.byteLength) {
    slab = new ArrayBuffer(SLAB_BYTES);
    usedBytes = 0;
  }
  const bytes = new Uint8Array(slab, usedBytes, sizeBytes);
  usedBytes += sizeBytes;
  return bytes;
}

/** Copies `bytes[start … end]` for a short time: a message, or what is read from it. */
export function copyBytes(bytes: Uint8Array, start = 0, end = bytes.length): Uint8Array {
  const copy = allocate(end - start);
  copy.set(bytes.subarray(start, end));
  return copy;
}

/**
 * The same bytes as a plain array. Node.js gives its own kind, whose `slice` makes no copy, and parts of it would be
 * of that kind too.
 */
export function plainArray(bytes: Uint8Array): Uint8Array {
  return Object.getPrototypeOf(bytes) === Uint8Array.prototype
    ? bytes
    : new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
}
