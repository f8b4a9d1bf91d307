/**
 * Appends to the transaction log, with group commit: entries that arrive during a flush are collected and
 * flushed together. A transaction is durable when the flush of its group has completed. Only then does
 * `lastFlushed` move.
 *
 * A new file begins with the first transaction after a start, a roll, a truncation or an installed
 * snapshot. Its header and its name are durable before its first group is written. A group begins only when
 * the one before it is durable. So a crash can tear only one group, at the end of the newest file. Recovery
 * relies on this. In preallocated space, each group ends with a seal, which shows recovery where that group begins.
 * Upstream: FileTxnLog, FilePadding, SyncRequestProcessor.
 */

import { assert } from '../../../base/assert.ts';
import type { FileRequest } from '../../../base/file.ts';
import { allocate } from '../../../base/slab.ts';
import {
  encodeLogEntry,
  encodeLogHeader,
  LOG_HEADER_SIZE_BYTES,
  LOG_PAYLOAD_MAX_SIZE_BYTES,
  LOG_SEAL_SIZE_BYTES,
  logEntrySizeBytes,
  writeLogEntry,
  writeLogSeal,
} from '../../../wire/storage.ts';
import { ZXID_ZERO, type Zxid } from '../../../wire/zxid.ts';
import type { ServerConfig } from '../context/config.ts';
import type { Holdings } from '../context/holdings.ts';
import { type Thresholds, thresholdsOf } from '../context/thresholds.ts';
import { logDraftName, logName } from './directory.ts';
import { type Disk, DiskError, flushFile, must, replaceFile, type Sequence } from './disk.ts';

/** Space is preallocated when less than this is left, as upstream does. */
const PREALLOCATION_MARGIN_BYTES = 4096;

type FileSizes = Pick<ServerConfig, 'preallocationSizeBytes' | 'logSizeLimitBytes' | 'thresholds'>;

interface Waiting {
  readonly zxid: Zxid;
  readonly payload: Uint8Array;
  readonly changeCount: number;
  /** Only for an entry that exceeds a group: its bytes, and how many of them are written. */
  encoded: Uint8Array | undefined;
  writtenBytes: number;
}

interface Group {
  /** The entries, and room for the seal. */
  readonly bytes: Uint8Array;
  /** Zxid of the last transaction that is complete when this group is written. */
  readonly upTo: Zxid | undefined;
}

interface OpenFile {
  readonly path: string;
  /** Where the next entry goes. */
  position: number;
  /** Including preallocated space. */
  sizeBytes: number;
}

/** The storage and the role. */
const LASTING_LISTENERS = 2;

export class TxnLog {
  readonly #disk: Disk;
  readonly #thresholds: Thresholds;
  readonly #directory: string;
  readonly #preallocationSizeBytes: number;
  readonly #sizeLimitBytes: number;
  readonly #sealSizeBytes: number;
  readonly #listeners = new Set<(zxid: Zxid) => void>();
  #waiting: Waiting[] = [];
  #waitingBytes = 0;
  /** Changes in `#waiting`. */
  #changeCount = 0;
  #file: OpenFile | undefined;
  /** True while a group is written. */
  #isBusy = false;
  #isTurnAwaited = false;
  #isRollWanted = false;
  #lastLogged = ZXID_ZERO;
  #lastFlushed = ZXID_ZERO;

  constructor(disk: Disk, directory: string, sizes: FileSizes) {
    this.#disk = disk;
    this.#thresholds = thresholdsOf(sizes);
    this.#directory = directory;
    this.#preallocationSizeBytes = sizes.preallocationSizeBytes;
    this.#sizeLimitBytes = sizes.logSizeLimitBytes;
    this.#sealSizeBytes = sizes.preallocationSizeBytes === 0 ? 0 : LOG_SEAL_SIZE_BYTES;
  }

  get lastLogged(): Zxid {
    return this.#lastLogged;
  }
  get isBacklogged(): boolean {
    return this.#waitingBytes > this.#thresholds.backlogBytes;
  }
  get lastFlushed(): Zxid {
    return this.#lastFlushed;
  }

  get holdings(): Holdings {
    return {
      'bytes for the log': this.#waitingBytes,
      'changes for the log': this.#changeCount,
      'further listeners of the log': Math.max(0, this.#listeners.size - LASTING_LISTENERS),
    };
  }

  /** Calls `listener` with each new `lastFlushed`. The returned function removes the listener. */
  onFlushed(listener: (zxid: Zxid) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Starts again after `zxid`, which is durable with everything before it. */
  restart(zxid: Zxid): void {
    this.abandon();
    this.#lastLogged = zxid;
    this.#lastFlushed = zxid;
  }

  /** Forgets what is not durable; `restart` must follow before anything is appended. */
  abandon(): void {
    this.#waiting = [];
    this.#file = undefined;
    this.#waitingBytes = 0;
    this.#changeCount = 0;
    this.#isBusy = false;
    this.#isTurnAwaited = false;
    this.#isRollWanted = false;
  }

  append(zxid: Zxid, payload: Uint8Array, changeCount: number): void {
    const { lastLogged } = this;
    assert(zxid > lastLogged, 'zxids in the log only grow', { zxid, lastLogged });
    assert(payload.length <= LOG_PAYLOAD_MAX_SIZE_BYTES, 'an entry can be read back', {
      zxid,
      sizeBytes: payload.length,
    });
    this.#waitingBytes += payload.length;
    this.#waiting.push({ zxid, payload, changeCount, encoded: undefined, writtenBytes: 0 });
    this.#changeCount += changeCount;
    this.#lastLogged = zxid;
  }

  /** Makes everything that was appended durable, with what is appended meanwhile. */
  flush(): void {
    if (this.#isBusy || this.#waiting.length === 0) return;
    if (this.#changeCount >= this.#thresholds.earlyGroupChanges) {
      this.#beginGroup();
      return;
    }
    if (this.#isTurnAwaited) return;
    this.#isTurnAwaited = true;
    this.#disk.afterTurn(() => {
      this.#isTurnAwaited = false;
      this.#beginGroup();
    });
  }

  #beginGroup(): void {
    const first = this.#waiting[0];
    if (this.#isBusy || first === undefined) return;
    this.#isBusy = true;
    if (this.#file === undefined || (this.#isRollWanted && first.writtenBytes === 0)) {
      this.#disk.run(this.#begin(first.zxid), () => this.#writeGroup());
    } else {
      this.#writeGroup();
    }
  }

  /**
   * Gives preallocated space back. Otherwise the next start would look for content in it. Everything that was appended
   * must be durable.
   */
  trim(done: () => void): void {
    const file = this.#file;
    if (file === undefined || file.sizeBytes === file.position) {
      done();
      return;
    }
    file.sizeBytes = file.position;
    this.#disk.run(cut(file.path, file.position), done);
  }

  /** The next group begins a new file. */
  roll(): void {
    this.#isRollWanted = this.#file !== undefined;
  }

  *#begin(zxid: Zxid): Sequence<void> {
    const name = logName(zxid);
    const { lastFlushed } = this;
    assert(zxid > lastFlushed, 'a new log file replaces no durable one', { zxid, lastFlushed });
    const header = encodeLogHeader(lastFlushed);
    // Apache ZooKeeper does not start if a log has no header yet.
    yield* replaceFile(this.#directory, name, header, logDraftName(zxid));
    const path = `${this.#directory}/${name}`;
    this.#isRollWanted = false;
    this.#file = { path, position: LOG_HEADER_SIZE_BYTES, sizeBytes: LOG_HEADER_SIZE_BYTES };
  }

  /**
   * Writes a group and flushes it. Operations on one file keep their order, so the flush need not wait for
   * the writes.
   */
  #writeGroup(): void {
    const file = this.#file;
    assert(file !== undefined, 'a group is written to an open log file');
    const group = this.#takeGroup();
    const sizeBytes = group.bytes.length - this.#sealSizeBytes;
    assert(
      sizeBytes <= this.#thresholds.groupBytes,
      'a torn write is no longer than recovery assumes',
    );
    if (this.#sealSizeBytes > 0) {
      writeLogSeal(group.bytes, sizeBytes, this.#lastFlushed, file.position + sizeBytes);
    }
    const requests = [
      ...this.#preallocate(file, group.bytes.length),
      this.#write(file, group.bytes),
    ];
    file.position += sizeBytes;
    file.sizeBytes = Math.max(file.sizeBytes, file.position);
    if (file.position > this.#sizeLimitBytes) this.roll();
    requests.push({ kind: 'flush', path: file.path });
    let remaining = requests.length;
    for (const request of requests) {
      this.#disk.issue(request, (result) => {
        if (!result.ok) {
          this.#disk.halt(new DiskError(request, result));
          return;
        }
        remaining--;
        if (remaining === 0) this.#flushed(group);
      });
    }
  }

  #flushed(group: Group): void {
    assert(this.#isBusy, 'one group is written at a time');
    if (group.upTo !== undefined) this.#lastFlushed = group.upTo;
    assert(this.#lastFlushed <= this.#lastLogged, 'only logged transactions become durable');
    const next = () => {
      this.#isBusy = false;
      this.flush();
    };
    // Clients that get their answers now send new requests. One flush for all of them is faster than two.
    if (this.#changeCount < this.#thresholds.earlyGroupChanges) this.#disk.afterTurn(next);
    else next();
    if (group.upTo === undefined) return;
    for (const listener of [...this.#listeners]) listener(group.upTo);
  }

  #takeGroup(): Group {
    let sizeBytes = 0;
    let taken = 0;
    for (const { payload, writtenBytes } of this.#waiting) {
      const restBytes = logEntrySizeBytes(payload) - writtenBytes;
      if (sizeBytes + restBytes > this.#thresholds.groupBytes) break;
      sizeBytes += restBytes;
      taken++;
    }
    const first = this.#waiting[0];
    assert(first !== undefined, 'a group has bytes', { lastLogged: this.#lastLogged });
    const bytes = allocate(
      (taken === 0 ? this.#thresholds.groupBytes : sizeBytes) + this.#sealSizeBytes,
    );
    if (taken === 0) {
      bytes.set(takePart(first, this.#thresholds.groupBytes));
      return { bytes, upTo: undefined };
    }
    let at = 0;
    let upTo = first.zxid;
    for (const entry of this.#waiting.splice(0, taken)) {
      if (entry.encoded === undefined) at = writeLogEntry(bytes, at, entry.payload);
      else {
        const rest = takePart(entry);
        bytes.set(rest, at);
        at += rest.length;
      }
      upTo = entry.zxid;
      this.#waitingBytes -= entry.payload.length;
      this.#changeCount -= entry.changeCount;
    }
    return { bytes, upTo };
  }

  #preallocate(file: OpenFile, sizeBytes: number): FileRequest[] {
    const step = this.#preallocationSizeBytes;
    const needed = file.position + sizeBytes + PREALLOCATION_MARGIN_BYTES;
    if (step === 0 || needed <= file.sizeBytes) return [];
    file.sizeBytes = Math.ceil(needed / step) * step;
    return [
      { kind: 'write-at', path: file.path, offset: file.sizeBytes - 1, bytes: Uint8Array.of(0) },
    ];
  }

  #write(file: OpenFile, bytes: Uint8Array): FileRequest {
    if (this.#preallocationSizeBytes === 0) return { kind: 'append', path: file.path, bytes };
    return { kind: 'write-at', path: file.path, offset: file.position, bytes };
  }
}

function* cut(path: string, sizeBytes: number): Sequence<void> {
  yield* must({ kind: 'truncate', path, sizeBytes });
  yield* flushFile(path);
}

/** The next bytes of an entry that exceeds a group. */
function takePart(entry: Waiting, maxBytes = Number.POSITIVE_INFINITY): Uint8Array {
  entry.encoded ??= encodeLogEntry(entry.payload);
  const part = entry.encoded.subarray(entry.writtenBytes, entry.writtenBytes + maxBytes);
  entry.writtenBytes += part.length;
  return part;
}
