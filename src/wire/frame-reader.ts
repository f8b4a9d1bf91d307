/**
 * Cuts a byte stream into frames `int length · payload`, as the client port and the election port use them.
 * A wrong length is refused as soon as its four bytes have arrived, before any memory is used for the
 * frame.
 *
 * Most chunks consist of whole frames. These are returned as parts of the chunk, without a copy.
 * Upstream: NIOServerCnxn.readLength, QuorumCnxManager.RecvWorker.
 */
import { ByteQueue } from '../base/byte-queue.ts';
import { copyBytes, plainArray } from '../base/slab.ts';
import { intAt, MalformedError } from './jute.ts';

const LENGTH_BYTES = 4;

export class FrameReader {
  readonly #maxSizeBytes: number;
  readonly #minSizeBytes: number;
  /** The last chunk while nothing else is unread, and where its unread bytes begin. */
  #chunk: Uint8Array | undefined;
  #chunkAt = 0;
  /** Unread bytes of several chunks. */
  readonly #queue = new ByteQueue();
  readonly #keptOfLong: ((lengthBytes: number, offset: number) => number) | undefined;
  /** Bytes of the whole stream that were consumed, for the position in an error. */
  #consumedBytes = 0;
  /** Bytes of a frame that was too long, still to come. */
  #unwantedBytes = 0;
  #lengthBytes = 0;

  /**
   * `keptOfLong` decides about frames of more than `maxSizeBytes`: it returns how many of their first bytes are kept, or
   * throws. It may be called several times for one frame. `offset` is the frame's place in the stream. Without it, such
   * frames are refused.
   */
  constructor(
    maxSizeBytes: number,
    minSizeBytes = 0,
    keptOfLong?: (lengthBytes: number, offset: number) => number,
  ) {
    this.#maxSizeBytes = maxSizeBytes;
    this.#minSizeBytes = minSizeBytes;
    this.#keptOfLong = keptOfLong;
  }

  /** Bytes that were pushed and are not yet part of a returned frame. */
  get sizeBytes(): number {
    return this.#chunk === undefined ? this.#queue.sizeBytes : this.#chunk.length - this.#chunkAt;
  }

  /** Length of the frame that `next` returned last, with what was cut off. */
  get lengthBytes(): number {
    return this.#lengthBytes;
  }

  /** The bytes of the chunk must not change anymore. */
  push(chunk: Uint8Array): void {
    const unwantedBytes = Math.min(this.#unwantedBytes, chunk.length);
    this.#unwantedBytes -= unwantedBytes;
    const added = unwantedBytes === 0 ? chunk : chunk.subarray(unwantedBytes);
    if (this.sizeBytes === 0) {
      this.#chunk = plainArray(added);
      this.#chunkAt = 0;
      return;
    }
    this.#queueChunk();
    this.#queue.push(added);
  }

  /** Lets the rest of a chunk wait for the next one. */
  #queueChunk(): undefined {
    if (this.#chunk !== undefined) this.#queue.push(this.#chunk.subarray(this.#chunkAt));
    this.#chunk = undefined;
  }

  /** The next whole frame, or undefined while bytes are missing. */
  next(): Uint8Array | undefined {
    const { sizeBytes } = this;
    if (sizeBytes < LENGTH_BYTES) return this.#queueChunk();
    const chunk = this.#chunk;
    const bytes = chunk ?? this.#queue.bytes;
    const offset = chunk === undefined ? this.#queue.offset : this.#chunkAt;
    const length = intAt(bytes, offset);
    const isLong = length > this.#maxSizeBytes;
    if (length < this.#minSizeBytes || (isLong && this.#keptOfLong === undefined)) {
      const bounds = `${this.#minSizeBytes}..${this.#maxSizeBytes}`;
      throw new MalformedError(`length ${length} is outside ${bounds}`, {
        record: 'Frame',
        field: 'length',
        offset: this.#consumedBytes,
      });
    }
    const keptBytes = isLong
      ? Math.min(length, this.#keptOfLong?.(length, this.#consumedBytes) ?? 0)
      : length;
    if (sizeBytes < LENGTH_BYTES + keptBytes) return this.#queueChunk();
    const start = offset + LENGTH_BYTES;
    const end = start + keptBytes;
    const frame = chunk === undefined ? copyBytes(bytes, start, end) : bytes.subarray(start, end);
    this.#consume(LENGTH_BYTES + length);
    this.#lengthBytes = length;
    return frame;
  }

  #consume(sizeBytes: number): void {
    this.#consumedBytes += sizeBytes;
    this.#unwantedBytes = Math.max(0, sizeBytes - this.sizeBytes);
    this.#chunkAt += sizeBytes;
    if (this.#chunk === undefined) this.#queue.consume(sizeBytes);
    else if (this.#chunkAt >= this.#chunk.length) this.#chunk = undefined;
  }
}
