/**
 * The data of all nodes, in a few large arrays. An array of its own takes 200 bytes more than it holds, and the
 * garbage collector visits it again and again.
 *
 * A value takes the place of the one that it replaces if both need the same room. Otherwise it is written behind the
 * last one of a chunk. When half of a chunk is not used anymore, the other half moves on.
 * Then the next chunk takes its memory: an engine frees an array late, and writes would fill a hundred megabytes with
 * old ones. Large values have chunks of their own, which are never used again.
 *
 *   entry := int owner, -1 if it is not used · int length · bytes, up to a multiple of 8
 */

import { assert } from '../../../base/assert.ts';
import { defaultThresholds } from '../context/thresholds.ts';

/** A tree with little data begins with less. */
const FIRST_CHUNK_BYTES = 1024;
/** Larger values are not copied. So a chunk loses little at its end. */
export const SHARED_MAX_BYTES = defaultThresholds.valueChunkBytes / 8;
const HEADER_BYTES = 8;
const NOT_USED = -1;

/** Places are numbered in steps of 8 bytes, so that 32 bits reach 32 GB. */
const STEP_BITS = 3;
const CHUNK_BITS = 13;
const PLACE_IN_CHUNK = 2 ** CHUNK_BITS - 1;
const CHUNKS_MAX = 2 ** (32 - CHUNK_BITS) - 1;

/** Never the place of a value. */
export const NO_PLACE = 2 ** 32 - 1;

const noBytes = new Uint8Array(0);

interface Chunk {
  readonly bytes: Uint8Array;
  /** The buffer of `bytes`. With it a part is made in half the time that `subarray` takes. */
  readonly memory: ArrayBufferLike;
  /** Undefined if the chunk is one large value. */
  readonly view: DataView | undefined;
  endBytes: number;
  unusedBytes: number;
}

export class ValueStore {
  readonly #moved: (owner: number, place: number) => void;
  readonly #chunkBytes: number;
  readonly #chunks: Array<Chunk | undefined> = [];
  readonly #freeNumbers: number[] = [];
  /** Number of the chunk that is written to. */
  #current = -1;
  /** Memory of the chunk that was emptied last, for the next one. */
  #spare: Uint8Array = noBytes;

  /** `moved` is called when a value of `owner`, which is not negative, has a new place. */
  constructor(
    moved: (owner: number, place: number) => void,
    { valueChunkBytes } = defaultThresholds,
  ) {
    this.#chunkBytes = valueChunkBytes;
    this.#moved = moved;
  }

  /** Keeps a copy of `value`, or the value itself if it is large. Returns its place, an unsigned integer. */
  add(owner: number, value: Uint8Array): number {
    if (value.length > SHARED_MAX_BYTES) {
      // A part of a much larger buffer would keep all of it.
      const isWhole = value.buffer.byteLength <= 1.125 * value.length;
      const bytes = isWhole ? value : value.slice();
      const number = this.#addChunk({
        bytes,
        memory: bytes.buffer,
        view: undefined,
        endBytes: 0,
        unusedBytes: 0,
      });
      return (number << CHUNK_BITS) >>> 0;
    }
    const sizeBytes = entryBytes(value.length);
    const chunk = this.#chunks[this.#current];
    if (chunk !== undefined && chunk.endBytes + sizeBytes <= chunk.bytes.length) {
      return this.#write(chunk, owner, value);
    }
    const full = this.#current;
    const place = this.#write(this.#openChunk(sizeBytes), owner, value);
    this.#tidy(full);
    return place;
  }

  /**
   * Replaces the value at `place`, which has `length` bytes, by a copy of `value`. Returns false, and changes nothing, unless
   * both need the same room.
   */
  overwrite(place: number, length: number, value: Uint8Array): boolean {
    const { bytes, view } = this.#chunks[place >>> CHUNK_BITS] as Chunk;
    const at = (place & PLACE_IN_CHUNK) << STEP_BITS;
    if (view === undefined || entryBytes(length) !== entryBytes(value.length)) return false;
    view.setInt32(at + 4, value.length);
    bytes.set(value, at + HEADER_BYTES);
    return true;
  }

  #write(chunk: Chunk, owner: number, value: Uint8Array): number {
    const at = chunk.endBytes;
    const view = chunk.view as DataView;
    view.setInt32(at, owner);
    view.setInt32(at + 4, value.length);
    chunk.bytes.set(value, at + HEADER_BYTES);
    chunk.endBytes += entryBytes(value.length);
    return ((this.#current << CHUNK_BITS) | (at >>> STEP_BITS)) >>> 0;
  }

  #openChunk(neededBytes: number): Chunk {
    const growing = FIRST_CHUNK_BYTES * 2 ** this.#chunks.length;
    const sizeBytes = Math.max(Math.min(growing, this.#chunkBytes), neededBytes);
    const bytes = this.#spare.length >= sizeBytes ? this.#spare : new Uint8Array(sizeBytes);
    this.#spare = noBytes;
    const memory = bytes.buffer;
    const chunk = { bytes, memory, view: new DataView(memory), endBytes: 0, unusedBytes: 0 };
    this.#current = this.#addChunk(chunk);
    return chunk;
  }

  #addChunk(chunk: Chunk): number {
    const number = this.#freeNumbers.pop() ?? this.#chunks.length;
    assert(number < CHUNKS_MAX, 'the data of a tree needs less than 2^19 chunks', { number });
    this.#chunks[number] = chunk;
    return number;
  }

  /** Only a large value stays as it is after the next change of the store. */
  get(place: number): Uint8Array {
    const { bytes, memory, view } = this.#chunks[place >>> CHUNK_BITS] as Chunk;
    if (view === undefined) return bytes;
    const at = (place & PLACE_IN_CHUNK) << STEP_BITS;
    return new Uint8Array(memory, at + HEADER_BYTES, view.getInt32(at + 4));
  }

  remove(place: number): void {
    const number = place >>> CHUNK_BITS;
    const chunk = this.#chunks[number] as Chunk;
    if (chunk.view === undefined) {
      this.#drop(number);
      return;
    }
    const at = (place & PLACE_IN_CHUNK) << STEP_BITS;
    chunk.view.setInt32(at, NOT_USED);
    chunk.unusedBytes += entryBytes(chunk.view.getInt32(at + 4));
    this.#tidy(number);
  }

  /** Empties a chunk if half of it is not used anymore, unless it is still written to. */
  #tidy(number: number): void {
    const chunk = this.#chunks[number];
    if (chunk?.view === undefined || number === this.#current) return;
    const { bytes, view, endBytes, unusedBytes } = chunk;
    if (2 * unusedBytes < endBytes) return;
    this.#drop(number);
    for (let at = 0; at < endBytes; at += entryBytes(view.getInt32(at + 4))) {
      const owner = view.getInt32(at);
      if (owner === NOT_USED) continue;
      const start = at + HEADER_BYTES;
      const value = bytes.subarray(start, start + view.getInt32(at + 4));
      this.#moved(owner, this.add(owner, value));
    }
    this.#spare = bytes;
  }

  #drop(number: number): void {
    this.#chunks[number] = undefined;
    this.#freeNumbers.push(number);
  }
}

function entryBytes(length: number): number {
  return HEADER_BYTES + ((length + 7) & ~7);
}
