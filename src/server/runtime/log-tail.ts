/**
 * Writes durably into the hole behind the last entry of a preallocated log. Only for Linux.
 *
 * The writes bypass the page cache (O_DIRECT), which takes a tenth off a small flush and a third off a large one. They must
 * begin and end at the border of a block, in the file and in memory. So a write repeats the bytes that its first block has
 * already, and ends with zeros. The page cache would write the same blocks.
 *
 * For a write into a hole the file system must also find blocks and save where they are, which takes longer than the write
 * itself. So now and then a write ends with many zeros, and the next ones need no new blocks.
 */
/// <reference lib="es2024.arraybuffer" />
import { constants } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { GROUP_MAX_SIZE_BYTES } from '../core/storage/txn-log.ts';

/** A multiple of the size of a sector on the usual disks. */
export const BLOCK_BYTES = 4096;
/** Other flushes on the same disk may have to wait for the zeros. With 512 kB they waited for a millisecond. */
const FILL_BYTES = 128 * 1024;
/** Larger writes would gain less than it costs to write their blocks twice. */
const FILLING_WRITE_MAX_BYTES = 64 * 1024;

/** Bytes of a file, and where they begin. */
export interface FilePart {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

const blockOf = (offset: number): number => offset - (offset % BLOCK_BYTES);

export class LogTail {
  readonly handle: FileHandle;
  /** Has the bytes of the file from `#start` to `#end`, and zeros behind them. */
  readonly #memory: Uint8Array;
  #start = 0;
  #end = 0;
  /** Up to this border of a block the file has zeros behind `#end`. Those before `#filledEnd` have blocks. */
  #holeEnd = 0;
  #filledEnd = 0;

  private constructor(handle: FileHandle, memory: Uint8Array) {
    this.handle = handle;
    this.#memory = memory;
  }

  /** Uses the page cache if the first direct access fails, as it does on some file systems. */
  static async open(path: string): Promise<LogTail> {
    const byteLength = GROUP_MAX_SIZE_BYTES + BLOCK_BYTES;
    // V8 takes whole pages for a buffer that can be resized. Other buffers begin anywhere.
    const buffer = new ArrayBuffer(byteLength, { maxByteLength: byteLength });
    const memory = new Uint8Array(buffer, 0, byteLength);
    const flags = constants.O_RDWR | constants.O_DSYNC;
    let direct: FileHandle | undefined;
    try {
      direct = await open(path, flags | constants.O_DIRECT);
      // A read has the same rules as a write, but its failure loses nothing.
      await direct.read(memory, 0, BLOCK_BYTES, 0);
      return new LogTail(direct, memory.fill(0, 0, BLOCK_BYTES));
    } catch {
      await direct?.close();
      return new LogTail(await open(path, flags), memory.fill(0, 0, BLOCK_BYTES));
    }
  }

  /** True if a tail could take this write, behind which the file has only zeros up to `holeEnd`. */
  static fits({ offset, bytes }: FilePart, holeEnd: number): boolean {
    return bytes.length <= GROUP_MAX_SIZE_BYTES && offset + bytes.length <= blockOf(holeEnd);
  }

  /** The next write begins behind `before`, which is what its first block has already. */
  moveTo(before: FilePart, holeEnd: number): void {
    this.#memory.fill(0, 0, this.#end - this.#start).set(before.bytes);
    this.#start = before.offset;
    this.#end = before.offset + before.bytes.length;
    this.#holeEnd = blockOf(holeEnd);
  }

  /** The file was changed in another way. No write is taken until the next move. */
  leave(): void {
    this.#holeEnd = 0;
    this.#filledEnd = 0;
  }

  /** True if this write begins where the last one has ended, and stays within the hole. */
  takes(write: FilePart): boolean {
    return write.offset === this.#end && LogTail.fits(write, this.#holeEnd);
  }

  /** True if many zeros would follow this write. */
  fills({ offset, bytes }: FilePart): boolean {
    return bytes.length <= FILLING_WRITE_MAX_BYTES && offset + bytes.length > this.#filledEnd;
  }

  /** Returns the blocks that hold a write that is taken. They stay as they are until the next write or move. */
  blocksOf(write: FilePart): FilePart {
    const memory = this.#memory;
    const start = blockOf(this.#end);
    const usedBytes = this.#end - this.#start;
    if (start > this.#start) memory.copyWithin(0, start - this.#start, usedBytes);
    memory.set(write.bytes, this.#end - start);
    this.#start = start;
    this.#end += write.bytes.length;
    memory.fill(0, this.#end - start, usedBytes);
    let end = blockOf(this.#end + BLOCK_BYTES - 1);
    if (this.fills(write)) {
      end = Math.min(start + FILL_BYTES, this.#holeEnd);
      this.#filledEnd = end;
    }
    return { offset: start, bytes: memory.subarray(0, end - start) };
  }
}
