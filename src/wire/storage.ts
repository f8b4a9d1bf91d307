/**
 * Log files and epoch files, the bytes on disk that are not snapshots (those are in snapshot.ts).
 *
 *   log    := "ZKLG" int 2 long link · { entry } · [ seal ] · zeros
 *   entry  := long Adler-32 of the payload, zero-extended · int length · payload · 0x42
 *   seal   := 12 zeros · long zxid · int its own position · int Adler-32 of both · 0x53
 *
 * Link and seal help to find damage. The link is one more than the last zxid before this file. Upstream writes 0 there
 * (`dbid`) and ignores the field. The seal names the last zxid that was durable before the last write. The next write
 * replaces it. Upstream stops reading at its zeros.
 *
 * The payload is a transaction (txn.ts). Zeros are preallocated space. The epoch files hold a decimal
 * number as text. Upstream: FileTxnLog, FilePadding, QuorumPeer.writeLongToFile.
 */
import { ByteQueue } from '../base/byte-queue.ts';
import { copyBytes } from '../base/slab.ts';
import { ADLER32_EMPTY, adler32 } from './checksum.ts';
import { counterOf, EPOCH_MAX, epochOf, type Zxid, zxidFrom } from './zxid.ts';

export {
  encodeSnapshotFile,
  encodeSnapshotStream,
  SNAPSHOT_CHUNK_SIZE_BYTES,
  SNAPSHOT_END,
  SnapshotDecoder,
  type SnapshotSink,
  type SnapshotSource,
  type SnapshotTrailer,
} from './snapshot.ts';

export const LOG_MAGIC = 0x5a4b4c47;
export const LOG_VERSION = 2;
export const LOG_HEADER_SIZE_BYTES = 16;
/** The transaction of a closing session lists its ephemerals, and no frame limit bounds that list. */
export const LOG_PAYLOAD_MAX_SIZE_BYTES = 256 * 1024 * 1024;

export const LOG_SEAL_SIZE_BYTES = 29;

const END_OF_SEAL = 0x53;
const ENTRY_HEAD_SIZE_BYTES = 12;
const END_OF_ENTRY = 0x42;
const TXN_HEADER_SIZE_BYTES = 32;
const ZXID_OFFSET = 12;
const noBytes = new Uint8Array(0);

/** `previous` is the last zxid before this file. */
export function encodeLogHeader(previous?: Zxid): Uint8Array {
  const bytes = new Uint8Array(LOG_HEADER_SIZE_BYTES);
  const view = new DataView(bytes.buffer);
  view.setInt32(0, LOG_MAGIC);
  view.setInt32(4, LOG_VERSION);
  if (previous !== undefined) view.setBigInt64(8, previous + 1n);
  return bytes;
}

/** Writes a seal at `at`, where the target holds zeros. `position` is its place in the file. */
export function writeLogSeal(
  target: Uint8Array,
  at: number,
  durable: Zxid,
  position: number,
): void {
  const from = at + ENTRY_HEAD_SIZE_BYTES;
  writeInt(target, from, epochOf(durable));
  writeInt(target, from + 4, counterOf(durable));
  writeInt(target, from + 8, position);
  writeInt(target, from + 12, adler32(target, ADLER32_EMPTY, from, from + 12));
  target[from + 16] = END_OF_SEAL;
}

/** Returns the zxid of the seal, or undefined if the bytes at this position of a file are not a seal. */
export function decodeLogSeal(bytes: Uint8Array, position: number): Zxid | undefined {
  if (bytes.length !== LOG_SEAL_SIZE_BYTES) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  const zxid = zxidFrom(view.getBigInt64(ENTRY_HEAD_SIZE_BYTES));
  const seal = new Uint8Array(LOG_SEAL_SIZE_BYTES);
  writeLogSeal(seal, 0, zxid, position);
  return seal.every((byte, index) => bytes[index] === byte) ? zxid : undefined;
}

/** Whether a whole entry begins at any offset of the bytes. */
export function holdsLogEntry(bytes: Uint8Array): boolean {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  for (let at = 0; at + ENTRY_HEAD_SIZE_BYTES < bytes.length; at++) {
    const from = at + ENTRY_HEAD_SIZE_BYTES;
    const length = view.getInt32(at + 8);
    if (view.getInt32(at) !== 0 || length < TXN_HEADER_SIZE_BYTES) continue;
    if (bytes[from + length] !== END_OF_ENTRY) continue;
    if (view.getUint32(at + 4) === adler32(bytes, ADLER32_EMPTY, from, from + length)) return true;
  }
  return false;
}

export function logEntrySizeBytes(payload: Uint8Array): number {
  return ENTRY_HEAD_SIZE_BYTES + payload.length + 1;
}

export function encodeLogEntry(payload: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(logEntrySizeBytes(payload));
  writeLogEntry(bytes, 0, payload);
  return bytes;
}

/** Writes an entry at `at`, where the target holds zeros. Returns the position behind it. */
export function writeLogEntry(target: Uint8Array, at: number, payload: Uint8Array): number {
  writeInt(target, at + 4, adler32(payload));
  writeInt(target, at + 8, payload.length);
  target.set(payload, at + ENTRY_HEAD_SIZE_BYTES);
  const end = at + logEntrySizeBytes(payload);
  target[end - 1] = END_OF_ENTRY;
  return end;
}

function writeInt(target: Uint8Array, at: number, value: number): void {
  target[at] = value >>> 24;
  target[at + 1] = value >>> 16;
  target[at + 2] = value >>> 8;
  target[at + 3] = value;
}

export interface LogEntry {
  readonly kind: 'entry';
  /** Start of the entry and start of the next one, counted from the start of the file. */
  readonly position: number;
  readonly end: number;
  readonly zxid: Zxid;
  /** Empty where the reader knows the transaction. */
  readonly payload: Uint8Array;
}

/** Why reading a log file has ended. Only the first two are normal ends of a file. */
export type LogEndReason =
  | 'end-of-file'
  /** Preallocated space that was never written, or lost pages. */
  | 'zeros'
  | 'truncated'
  | 'bad-length'
  | 'bad-marker'
  | 'bad-checksum'
  /** The checksum is correct, but the payload is not a transaction. A torn write cannot cause this. */
  | 'bad-record'
  /** Fewer bytes than a header has. */
  | 'no-header'
  | 'bad-header';

export interface LogEnd {
  readonly kind: 'end';
  readonly reason: LogEndReason;
  /** The end of the last good entry. */
  readonly position: number;
  /** The end of the entry that could not be read, according to its length field; `position` if it has none. */
  readonly claimedEnd: number;
  /** Of `bad-header`: the version of a log that is newer than `LOG_VERSION`. */
  readonly newerVersion?: number;
}

/**
 * Reads a log file from chunks of any size. For any bytes it returns an entry, an end or `undefined`, and
 * it never throws. After `undefined`, push more bytes or call `finish`.
 */
export class LogReader {
  readonly #knownUpTo: Zxid | undefined;
  readonly #queue = new ByteQueue();
  #position = 0;
  #previous: Zxid | undefined;
  #isFinished = false;
  #end: LogEnd | undefined;
  /** The view of the bytes that the queue returned last, because a view is slow to make. */
  #viewed: Uint8Array | undefined;
  #view: DataView = new DataView(new ArrayBuffer(0));

  /** Transactions up to `knownUpTo` are checked like all others, but not copied. */
  constructor(knownUpTo?: Zxid) {
    this.#knownUpTo = knownUpTo;
  }

  /** The last zxid before this file, if its header has been read and names it. */
  get previous(): Zxid | undefined {
    return this.#previous;
  }

  push(chunk: Uint8Array): void {
    if (this.#end === undefined) this.#queue.push(chunk);
  }

  /** The file has no more bytes. */
  finish(): void {
    this.#isFinished = true;
  }

  next(): LogEntry | LogEnd | undefined {
    if (this.#end !== undefined) return this.#end;
    if (this.#position === 0) {
      const header = this.#readHeader();
      if (header !== 'ok') return header;
    }
    return this.#readEntry();
  }

  #stop(reason: LogEndReason, claimedEnd = this.#position): LogEnd {
    this.#end = { kind: 'end', reason, position: this.#position, claimedEnd };
    return this.#end;
  }

  #viewOf(bytes: Uint8Array): DataView {
    if (this.#viewed !== bytes) {
      this.#viewed = bytes;
      this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    }
    return this.#view;
  }

  #readHeader(): 'ok' | LogEnd | undefined {
    if (this.#queue.sizeBytes < LOG_HEADER_SIZE_BYTES) {
      return this.#isFinished ? this.#stop('no-header') : undefined;
    }
    const { bytes, offset } = this.#queue;
    const view = this.#viewOf(bytes);
    const version = view.getInt32(offset + 4);
    if (view.getInt32(offset) !== LOG_MAGIC || version < LOG_VERSION)
      return this.#stop('bad-header');
    if (version > LOG_VERSION) {
      this.#end = { ...this.#stop('bad-header'), newerVersion: version };
      return this.#end;
    }
    const link = view.getBigInt64(offset + 8);
    if (link !== 0n) this.#previous = zxidFrom(link - 1n);
    this.#advance(LOG_HEADER_SIZE_BYTES);
    return 'ok';
  }

  #advance(sizeBytes: number): void {
    this.#queue.consume(sizeBytes);
    this.#position += sizeBytes;
  }

  #readEntry(): LogEntry | LogEnd | undefined {
    const available = this.#queue.sizeBytes;
    if (available < ENTRY_HEAD_SIZE_BYTES) return this.#isFinished ? this.#endOfInput() : undefined;
    const { bytes, offset } = this.#queue;
    const view = this.#viewOf(bytes);
    const checksumStart = view.getUint32(offset);
    const checksum = view.getUint32(offset + 4);
    const length = view.getInt32(offset + 8);
    if (length === 0) {
      return this.#stop(checksumStart === 0 && checksum === 0 ? 'zeros' : 'bad-length');
    }
    if (length < 0 || length > LOG_PAYLOAD_MAX_SIZE_BYTES) return this.#stop('bad-length');
    const size = ENTRY_HEAD_SIZE_BYTES + length + 1;
    const end = this.#position + size;
    if (available < size) return this.#isFinished ? this.#stop('truncated', end) : undefined;
    if (bytes[offset + size - 1] !== END_OF_ENTRY) return this.#stop('bad-marker', end);
    const payloadAt = offset + ENTRY_HEAD_SIZE_BYTES;
    const payloadEnd = payloadAt + length;
    if (checksumStart !== 0 || checksum !== adler32(bytes, ADLER32_EMPTY, payloadAt, payloadEnd)) {
      return this.#stop('bad-checksum', end);
    }
    if (length < TXN_HEADER_SIZE_BYTES) return this.#stop('bad-record', end);
    const zxid = zxidFrom(view.getBigInt64(payloadAt + ZXID_OFFSET));
    const position = this.#position;
    const isKnown = this.#knownUpTo !== undefined && zxid <= this.#knownUpTo;
    const payload = isKnown ? noBytes : copyBytes(bytes, payloadAt, payloadEnd);
    this.#advance(size);
    return { kind: 'entry', position, end, zxid, payload };
  }

  #endOfInput(): LogEnd {
    const { bytes, offset, sizeBytes } = this.#queue;
    if (sizeBytes === 0) return this.#stop('end-of-file');
    const isZero = bytes.subarray(offset).every((byte) => byte === 0);
    return this.#stop(isZero ? 'zeros' : 'truncated', this.#position + sizeBytes);
  }
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** `acceptedEpoch` and `currentEpoch`: a decimal number without a line end. */
export function encodeEpoch(epoch: number): Uint8Array {
  return encoder.encode(String(epoch));
}

/**
 * Returns undefined if the text is not an epoch. A line end is accepted, because people write these files
 * by hand.
 */
export function decodeEpoch(bytes: Uint8Array): number | undefined {
  const text = decoder.decode(bytes);
  if (!/^[0-9]{1,10}\s*$/.test(text)) return undefined;
  const epoch = Number.parseInt(text, 10);
  return epoch <= EPOCH_MAX ? epoch : undefined;
}
