/**
 * One open file: the content that the operating system has, and the changes that it does not have yet.
 * Changes wait in memory until `flush`, and readers see all of them. So `kill -9` loses exactly the changes
 * that were not flushed, although a kernel would have kept them. Without this, killing processes would
 * never reveal a server that acknowledges before it flushes.
 */
import { constants, write, writeSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { performance } from 'node:perf_hooks';
import { assert } from '../../../base/assert.ts';

/** Bytes of a file, and where they begin. */
interface FilePart {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

type Write = { readonly kind: 'write'; readonly offset: number; readonly bytes: Uint8Array };
type Change = Write | { readonly kind: 'truncate'; readonly sizeBytes: number };

/**
 * What is written through such a handle is durable when the write returns. That is one call of the operating
 * system less than a write and a flush. On other systems than Linux the flag promises less.
 */
const WRITE_DURABLY =
  process.platform === 'linux' ? constants.O_WRONLY | constants.O_DSYNC : undefined;

/** Larger writes go to another thread, so that this one can handle requests meanwhile. */
const WRITE_NOW_MAX_BYTES = 32 * 1024;
/** If flushes take longer, they go to another thread too. */
const QUICK_FLUSH_MS = 1;
/**
 * For a write into a hole the file system must also allocate blocks, which almost doubles the time of a flush. So now and then
 * a write is padded with zeros to this size, and the next ones need no new blocks. More zeros would delay other flushes.
 */
const FILL_BYTES = 128 * 1024;
/** Larger writes would gain less than it costs to write their blocks twice. */
const FILLING_WRITE_MAX_BYTES = 64 * 1024;

export class FileOverlay {
  readonly #handle: FileHandle;
  /** Opened for files that are flushed again and again. */
  #durableHandle: FileHandle | undefined;
  /** True if the operating system has nothing of this file that is not durable. */
  #isDurable = false;
  /** Average of the last flushes in this thread. It fades while there are none, so that the disk gets another try. */
  #flushMs = 0;
  /** Size as readers see it. */
  #sizeBytes: number;
  #changes: Change[] = [];
  #changedBytes = 0;
  /** The last part of the file that a write has skipped. */
  #hole: Hole | undefined;
  /** End of the last read, and what was read behind it: a recovery reads whole files in small steps. */
  #readEnd = 0;
  #ahead: FilePart | undefined;
  /** What comes behind `#ahead`. It is read while the core handles that. Undefined if the read failed. */
  #next: Promise<FilePart | undefined> | undefined;
  /** Set by the first failed flush. Afterwards it is unknown what the kernel did with the changed pages. */
  failure: Error | undefined;

  constructor(handle: FileHandle, sizeBytes: number) {
    this.#handle = handle;
    this.#sizeBytes = sizeBytes;
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  get changedBytes(): number {
    return this.#changedBytes;
  }

  get isClean(): boolean {
    return this.#changes.length === 0 && this.failure === undefined;
  }

  writeAt(offset: number, bytes: Uint8Array): void {
    const last = this.#changes.at(-1);
    if (offset > this.#sizeBytes) {
      this.#hole = { start: this.#sizeBytes, end: offset, filledEnd: 0 };
    } else if (this.#hole !== undefined && offset < this.#hole.end) {
      this.#hole.start = Math.max(this.#hole.start, offset + bytes.length);
    }
    this.#sizeBytes = Math.max(this.#sizeBytes, offset + bytes.length);
    if (bytes.length === 0 && last?.kind === 'write') return;
    this.#forgetAhead();
    this.#changes.push({ kind: 'write', offset, bytes });
    this.#changedBytes += bytes.length;
  }

  append(bytes: Uint8Array): void {
    this.writeAt(this.#sizeBytes, bytes);
  }

  truncate(sizeBytes: number): void {
    this.#forgetAhead();
    this.#changes.push({ kind: 'truncate', sizeBytes });
    this.#sizeBytes = sizeBytes;
    this.#hole = undefined;
  }

  /** At most `sizeBytes` from `offset`, short only at the end of the file. */
  async read(offset: number, sizeBytes: number): Promise<Uint8Array> {
    const end = Math.min(offset + sizeBytes, this.#sizeBytes);
    if (end <= offset) return new Uint8Array(0);
    if (this.#changes.length === 0) return this.#readUnchanged(offset, end);
    const bytes = new Uint8Array(end - offset);
    await readFully(this.#handle, bytes, offset);
    for (const change of this.#changes) {
      if (change.kind === 'truncate') {
        bytes.fill(0, Math.max(0, change.sizeBytes - offset));
        continue;
      }
      const from = Math.max(change.offset, offset);
      const to = Math.min(change.offset + change.bytes.length, end);
      if (from >= to) continue;
      bytes.set(change.bytes.subarray(from - change.offset, to - change.offset), from - offset);
    }
    return bytes;
  }

  async #readUnchanged(offset: number, end: number): Promise<Uint8Array> {
    const isNext = offset === this.#readEnd && offset > 0;
    this.#readEnd = end;
    let block = this.#ahead;
    if (!hasBytes(block, offset, end)) {
      block = await this.#next;
      this.#next = undefined;
      if (!hasBytes(block, offset, end)) {
        const sizeBytes = isNext ? Math.max(end - offset, READ_AHEAD_BYTES) : end - offset;
        block = await this.#readBlock(offset, sizeBytes);
      }
      const blockEnd = block.offset + block.bytes.length;
      if (isNext && blockEnd < this.#sizeBytes) {
        this.#next = this.#readBlock(blockEnd, READ_AHEAD_BYTES).catch(() => undefined);
      }
    }
    const isUsedUp = end === block.offset + block.bytes.length;
    this.#ahead = isUsedUp ? undefined : block;
    return block.bytes.subarray(offset - block.offset, end - block.offset);
  }

  async #readBlock(offset: number, sizeBytes: number): Promise<FilePart> {
    const bytes = new Uint8Array(Math.min(sizeBytes, this.#sizeBytes - offset));
    await readFully(this.#handle, bytes, offset);
    return { offset, bytes };
  }

  #forgetAhead(): void {
    this.#ahead = undefined;
    this.#next = undefined;
  }

  /** Makes all changes durable. `path` is the present name of the file. */
  async flush(path: string): Promise<void> {
    const write = this.#onlyWrite();
    if (write === undefined || WRITE_DURABLY === undefined) {
      await this.writeOut();
      await this.#handle.datasync();
      this.#isDurable = true;
      return;
    }
    this.#durableHandle ??= await open(path, WRITE_DURABLY);
    const flushed = this.flushAgain();
    assert(flushed !== undefined, 'one write can be flushed again');
    await flushed;
  }

  /** The write, if it is the only thing of this file that is not durable. */
  #onlyWrite(): Write | undefined {
    const [change] = this.#changes;
    const isOneWrite = this.#changes.length === 1 && change?.kind === 'write';
    return this.#isDurable && isOneWrite ? change : undefined;
  }

  /** The hole directly behind this write, if the write should be padded into it. */
  #holeToFill({ offset, bytes }: Write): Hole | undefined {
    const hole = this.#hole;
    const end = offset + bytes.length;
    if (hole?.start !== end || bytes.length > FILLING_WRITE_MAX_BYTES) return undefined;
    return end > hole.filledEnd && end < hole.end ? hole : undefined;
  }

  /** Takes the only change, and returns what has to be written for it. */
  #take(write: Write): FilePart {
    this.#takeChanges();
    const hole = this.#holeToFill(write);
    if (hole === undefined) return write;
    hole.filledEnd = Math.min(write.offset + FILL_BYTES, hole.end);
    return {
      offset: write.offset,
      bytes: Buffer.concat([write.bytes], hole.filledEnd - write.offset),
    };
  }

  /** Does the same as `flush` if the changes are one write, and a handle is ready for it. Undefined otherwise. */
  flushAgain(): Promise<void> | undefined {
    const write = this.#onlyWrite();
    const handle = this.#durableHandle;
    if (write === undefined || handle === undefined) return undefined;
    this.#flushMs *= 0.98;
    const { bytes, offset } = this.#take(write);
    return writeAll(handle.fd, bytes, offset);
  }

  /** True if the changes are one small write, and the disk has been quick. */
  get canFlushNow(): boolean {
    const write = this.#onlyWrite();
    if (write === undefined || write.bytes.length > WRITE_NOW_MAX_BYTES) return false;
    if (this.#durableHandle === undefined || this.#flushMs >= QUICK_FLUSH_MS) return false;
    return this.#holeToFill(write) === undefined;
  }

  /** Does the same as `flush` in this thread. Returns the milliseconds that it took. */
  flushNow(): number {
    const write = this.#onlyWrite();
    const handle = this.#durableHandle;
    assert(write !== undefined && handle !== undefined, 'one write can be flushed now');
    const { bytes, offset } = this.#take(write);
    const startedMs = performance.now();
    for (let done = 0; done < bytes.length;) {
      done += writeSync(handle.fd, bytes, done, bytes.length - done, offset + done);
    }
    const tookMs = performance.now() - startedMs;
    this.#flushMs += (tookMs - this.#flushMs) / 8;
    return tookMs;
  }

  async close(): Promise<void> {
    await Promise.all([this.#handle.close(), this.#durableHandle?.close()]);
  }

  #takeChanges(): readonly Change[] {
    const changes = this.#changes;
    this.#changes = [];
    this.#changedBytes = 0;
    return changes;
  }

  /** Hands all changes to the operating system, in order; neighbouring writes go as one. */
  async writeOut(): Promise<void> {
    const changes = this.#takeChanges();
    this.#isDurable = false;
    for (let index = 0; index < changes.length;) {
      const change = changes[index] as Change;
      if (change.kind === 'truncate') {
        await this.#handle.truncate(change.sizeBytes);
        index++;
        continue;
      }
      const pieces: Uint8Array[] = [];
      let end = change.offset;
      for (let next = changes[index]; next?.kind === 'write'; next = changes[index]) {
        if (next.offset !== end || pieces.length === MAX_PIECES) break;
        pieces.push(next.bytes);
        end += next.bytes.length;
        index++;
      }
      await writeFully(this.#handle, pieces, change.offset);
    }
  }
}

/** A part of the file that has only zeros. */
interface Hole {
  start: number;
  readonly end: number;
  /** The zeros before this offset were written, so they have blocks. */
  filledEnd: number;
}

const READ_AHEAD_BYTES = 1024 * 1024;

function hasBytes(block: FilePart | undefined, offset: number, end: number): block is FilePart {
  return block !== undefined && offset >= block.offset && end <= block.offset + block.bytes.length;
}

/** Below the kernel's IOV_MAX, and small enough that one write stays short. */
const MAX_PIECES = 512;

async function readFully(handle: FileHandle, bytes: Uint8Array, offset: number): Promise<void> {
  for (let done = 0; done < bytes.length;) {
    const { bytesRead } = await handle.read(bytes, done, bytes.length - done, offset + done);
    if (bytesRead === 0) return;
    done += bytesRead;
  }
}

/** With a callback, a write takes this process half of the time that it takes with a `FileHandle`. */
function writeAll(fd: number, bytes: Uint8Array, offset: number): Promise<void> {
  return new Promise((resolve, reject) => {
    // The disk may take fewer bytes than it was given.
    const writeFrom = (done: number): void => {
      if (done === bytes.length) {
        resolve();
        return;
      }
      write(fd, bytes, done, bytes.length - done, offset + done, (error, written) => {
        if (error === null) writeFrom(done + written);
        else reject(error);
      });
    };
    writeFrom(0);
  });
}

async function writeFully(
  handle: FileHandle,
  pieces: readonly Uint8Array[],
  offset: number,
): Promise<void> {
  let done = 0;
  if (pieces.length > 1) {
    // The pieces of a snapshot have some megabytes together, so they are not copied into one array.
    done = (await handle.writev(pieces, offset)).bytesWritten;
    if (done === pieces.reduce((sum, { length }) => sum + length, 0)) return;
  }
  // The disk may take fewer bytes than it was given.
  const bytes = pieces.length === 1 ? (pieces[0] as Uint8Array) : Buffer.concat(pieces);
  while (done < bytes.length) {
    const { bytesWritten } = await handle.write(bytes, done, bytes.length - done, offset + done);
    done += bytesWritten;
  }
}
