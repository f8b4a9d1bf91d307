/**
 * Reads a data directory back: the newest snapshot that loads, then every logged transaction after it. This
 * code writes nothing. Recovery and truncation decide from its outcome what to repair.
 *
 * Zxids have no gaps: within an epoch the counter grows by one, and an epoch begins with counter 1. Where an epoch
 * ends, the header of the next file names its last zxid. A gap means that data was lost, and the replay fails.
 * Upstream: FileTxnSnapLog.restore, FileSnap.deserialize, FileTxnLog.FileTxnIterator.
 */

import { LogMessage } from '../../../base/log-message.ts';
import { MalformedError } from '../../../wire/jute.ts';
import {
  LOG_HEADER_SIZE_BYTES,
  LOG_VERSION,
  type LogEnd,
  type LogEntry,
  LogReader,
  SNAPSHOT_END,
  SnapshotDecoder,
  type SnapshotSink,
  type SnapshotTrailer,
} from '../../../wire/storage.ts';
import { DIGEST_VERSION, decodeTxn, type Txn } from '../../../wire/txn.ts';
import {
  counterOf,
  epochOf,
  formatHex,
  nextZxid,
  ZXID_ZERO,
  type Zxid,
  zxidFrom,
} from '../../../wire/zxid.ts';
import { maxRecordSizeBytes } from '../context/config.ts';
import type { CoreContext } from '../context/context.ts';
import { thresholdsOf } from '../context/thresholds.ts';
import { decompress, startsLikeGzip } from './compression.ts';
import { type Catalog, compressionOf, type StoredFile } from './directory.ts';
import { READ_SIZE_BYTES, readAt, type Sequence, sizeOf } from './disk.ts';
import { ReplayWindow } from './replay-window.ts';
import type { ReplayedTxn, StorageTarget } from './target.ts';

/** Whether `next` can come directly after `previous` in a log. */
export function isSuccessor(previous: Zxid, next: Zxid): boolean {
  // A standalone server of Apache counts on into the next epoch, and uses its counter 0.
  if (next === nextZxid(previous)) return true;
  return epochOf(next) > epochOf(previous) && counterOf(next) === 1;
}

/** A log file as far as it could be read. */
export interface WalkedLog {
  readonly file: StoredFile;
  readonly sizeBytes: number;
  readonly end: LogEnd;
  readonly entryCount: number;
  /** The last zxid before this file, if its header names it. */
  readonly previous: Zxid | undefined;
}

export interface Replayed {
  readonly ok: true;
  /**
   * The snapshot that was loaded. Undefined if none was needed: the directory is new, or its logs start
   * with the first transaction.
   */
  readonly snapshot: StoredFile | undefined;
  readonly snapshotZxid: Zxid;
  /** The names of the newer snapshots, which did not load. */
  readonly skipped: readonly string[];
  readonly lastZxid: Zxid;
  readonly replayedCount: number;
  readonly replayedBytes: number;
  readonly window: readonly ReplayedTxn[];
  /** The log files that were read, oldest first. */
  readonly logs: readonly WalkedLog[];
}

export type ReplayOutcome = Replayed | { readonly ok: false; readonly reason: string };

/** What reading back needs of a server. */
export type RecoveryContext = Pick<CoreContext, 'config' | 'log'>;

export interface ReplayOptions {
  readonly context: RecoveryContext;
  /** If undefined, everything is verified and nothing is loaded. */
  readonly target: StorageTarget | undefined;
  /** Reads the history up to here only. Fails if the snapshot for that may hold more. */
  readonly upTo: Zxid | undefined;
  /** Takes the first damaged place for the end of the history, instead of failing. */
  readonly endsAtDamage?: boolean;
}

/** Thrown when the replay finds something that it must not ignore. The replay ends with this reason. */
class Refusal extends Error {
  override readonly name = 'Refusal';
}

export function* replay(catalog: Catalog, options: ReplayOptions): Sequence<ReplayOutcome> {
  const reading = new Replay(catalog, options);
  try {
    yield* reading.run();
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    if (options.endsAtDamage !== true) return { ok: false, reason: error.message };
  }
  return reading.outcome();
}

/** Whether the reason of a failed replay names a format that this server does not read. */
export const namesOtherFormat = (reason: string): boolean =>
  /is a log of version \d|version \d+ is unknown|cannot read snappy/.test(reason);

const ignoringSink: SnapshotSink = { session() {}, acl() {}, node() {}, finish() {} };

class Replay {
  readonly #catalog: Catalog;
  readonly #context: RecoveryContext;
  readonly #target: StorageTarget | undefined;
  readonly #upTo: Zxid | undefined;
  readonly #maxFieldSizeBytes: number;
  readonly #readBytes: number;
  readonly #endsAtDamage: boolean;
  #snapshot: StoredFile | undefined;
  readonly #skipped: string[] = [];
  readonly #walked: WalkedLog[] = [];
  readonly #window: ReplayWindow;
  #replayedCount = 0;
  #last = ZXID_ZERO;
  /** Up to this zxid digests are not compared, because the tree may already hold later transactions. */
  #fuzzyUpTo: Zxid | undefined = ZXID_ZERO;
  #isMismatchReported = false;

  constructor(catalog: Catalog, options: ReplayOptions) {
    this.#catalog = catalog;
    this.#context = options.context;
    this.#target = options.target;
    this.#upTo = options.upTo;
    this.#endsAtDamage = options.endsAtDamage === true;
    const { config } = options.context;
    this.#readBytes = thresholdsOf(config).readBytes;
    this.#window = new ReplayWindow(config.commitLogCount, thresholdsOf(config));
    this.#maxFieldSizeBytes = maxRecordSizeBytes(config);
  }

  *run(): Sequence<void> {
    this.#target?.clear();
    const snapshot = yield* this.#loadNewestSnapshot();
    this.#last = snapshot?.zxid ?? ZXID_ZERO;
    this.#snapshot = snapshot;
    yield* this.#walkLogs(snapshot);
    for (const { zxid, name } of this.#catalog.snapshots) {
      if (this.#upTo !== undefined && zxid > this.#upTo) continue;
      if (zxid > this.#last) {
        throw new Refusal(
          `${name} cannot be loaded and the logs end at ${formatHex(this.#last)}, before it`,
        );
      }
    }
  }

  outcome(): Replayed {
    return {
      ok: true,
      snapshot: this.#snapshot,
      snapshotZxid: this.#snapshot?.zxid ?? ZXID_ZERO,
      skipped: this.#skipped,
      lastZxid: this.#last,
      replayedCount: this.#replayedCount,
      replayedBytes: this.#window.addedBytes,
      window: this.#window.all(),
      logs: this.#walked,
    };
  }

  *#loadNewestSnapshot(): Sequence<StoredFile | undefined> {
    const candidates = this.#catalog.snapshots.filter(
      ({ zxid }) => this.#upTo === undefined || zxid <= this.#upTo,
    );
    const problems: string[] = [];
    for (const file of candidates.reverse()) {
      const problem = yield* this.#loadSnapshot(file);
      if (problem === undefined) return file;
      this.#context.log('warn', LogMessage.snapshotSkipped, { file: file.path, problem });
      this.#skipped.push(file.name);
      problems.push(`${file.name}: ${problem}`);
    }
    if (candidates.length > 0 && !this.#endsAtDamage) {
      throw new Refusal(`there are snapshots, and none of them loads (${problems[0]})`);
    }
    return undefined;
  }

  /** What is wrong with the file, if anything. */
  *#loadSnapshot(file: StoredFile): Sequence<string | undefined> {
    const compression = compressionOf(file);
    if (compression === 'snappy') return 'this server cannot read snappy';
    const sizeBytes = yield* completeSize(file);
    if (sizeBytes === undefined) return 'it was not written to its end';
    const sink = this.#target?.beginLoad() ?? ignoringSink;
    const decoder = new SnapshotDecoder('file', sink, this.#maxFieldSizeBytes);
    try {
      const plain = (bytes: Uint8Array) => decoder.push(bytes);
      const push = compression === undefined ? plain : decompress(plain);
      // The steps are larger than for a log, because each costs an event. But one event must not unpack too much.
      const readBytes = compression === undefined ? 4 * this.#readBytes : this.#readBytes >> 3;
      for (let offset = 0; offset < sizeBytes; offset += readBytes) {
        push(yield* readAt(file.path, offset, readBytes));
      }
      const trailer = decoder.end();
      const fuzzyUpTo = fuzzyEnd(file.zxid, trailer);
      if (this.#upTo !== undefined && !isWithin(file.zxid, fuzzyUpTo, this.#upTo)) {
        // An older snapshot does not help: this one would stay, and the next recovery would load it.
        throw new Refusal(`${file.name} may hold transactions after ${formatHex(this.#upTo)}`);
      }
      decoder.finish(file.zxid);
      this.#fuzzyUpTo = fuzzyUpTo;
      this.#compareDigest(file.zxid, trailer.digest);
      return undefined;
    } catch (error) {
      if (error instanceof MalformedError) return error.message;
      throw error;
    }
  }

  /**
   * Compares the digest of the tree. A difference is only logged, as upstream does, because the checksums
   * have already confirmed the bytes.
   */
  #compareDigest(zxid: Zxid, digest: SnapshotTrailer['digest'] | Txn['digest']): void {
    if (digest === undefined || digest.version !== DIGEST_VERSION || zxid === ZXID_ZERO) return;
    if ('zxid' in digest && digest.zxid !== zxid) return;
    const target = this.#target;
    if (target === undefined || this.#fuzzyUpTo === undefined || zxid < this.#fuzzyUpTo) return;
    if (target.treeDigest === digest.treeDigest || this.#isMismatchReported) return;
    this.#isMismatchReported = true;
    this.#context.log('error', LogMessage.digestDiffers, {
      zxid: formatHex(zxid),
      stored: formatHex(digest.treeDigest),
      computed: formatHex(target.treeDigest),
    });
  }

  *#walkLogs(snapshot: StoredFile | undefined): Sequence<void> {
    const { logs } = this.#catalog;
    // Begin with the last file whose name is at or before the next zxid. Older files are not needed.
    const first =
      snapshot === undefined ? 0 : logs.findLastIndex(({ zxid }) => zxid <= this.#last + 1n);
    for (const [index, file] of logs.entries()) {
      if (index < first) continue;
      if (this.#upTo !== undefined && file.zxid > this.#upTo) return;
      const visit = (entry: LogEntry, previous: Zxid | undefined): boolean => {
        if (previous === undefined || previous <= this.#last)
          return this.#visit(file, entry, snapshot);
        throw new Refusal(
          `${file.path} continues ${formatHex(previous)}, but the history before it ends at ` +
            `${formatHex(this.#last)}: transactions are missing`,
        );
      };
      const walked = yield* walkLog(file, visit, this.#last, this.#readBytes);
      this.#walked.push(walked);
      this.#judgeEnd(walked, index === logs.length - 1);
    }
  }

  /** Returns false when no further entries are needed. */
  #visit(file: StoredFile, entry: LogEntry, snapshot: StoredFile | undefined): boolean {
    const { zxid } = entry;
    if (this.#upTo !== undefined && zxid > this.#upTo) return false;
    if (zxid <= this.#last) {
      if (this.#replayedCount > 0) {
        this.#context.log('warn', 'a logged transaction repeats', {
          file: file.path,
          zxid: formatHex(zxid),
        });
      }
      return true;
    }
    const isBeginning = this.#last === ZXID_ZERO && snapshot === undefined;
    if (isBeginning && epochOf(zxid) > 1) {
      throw new Refusal(`the logs begin at ${formatHex(zxid)} and there is no snapshot before it`);
    }
    if (!isSuccessor(this.#last, zxid)) {
      throw new Refusal(
        `${file.path} has ${formatHex(zxid)} after ${formatHex(this.#last)}: transactions are missing`,
      );
    }
    this.#apply(file, entry);
    return true;
  }

  #apply(file: StoredFile, { zxid, payload, position }: LogEntry): void {
    let txn: Txn;
    try {
      txn = decodeTxn(payload);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      throw new Refusal(`${file.path} at ${position} is not a transaction: ${error.message}`);
    }
    this.#target?.apply(txn);
    this.#last = zxid;
    this.#replayedCount++;
    this.#compareDigest(zxid, txn.digest);
    this.#window.add({ zxid, bytes: payload });
  }

  /**
   * Throws if the end of a log file shows damage. A torn write can only be at the end of the newest file.
   * Older files may end early, because upstream continues in a new file after a torn end. The chain of
   * zxids then shows whether anything is missing. But a wrong checksum in an older file is damage.
   */
  #judgeEnd({ file, sizeBytes, end }: WalkedLog, isNewest: boolean): void {
    const isDamage =
      end.reason === 'bad-record' ||
      (end.reason === 'bad-checksum' && !isNewest) ||
      (end.reason === 'bad-header' && sizeBytes > LOG_HEADER_SIZE_BYTES);
    if (isDamage && end.newerVersion !== undefined) {
      throw new Refusal(
        `${file.path} is a log of version ${end.newerVersion}, and this server reads version ${LOG_VERSION}`,
      );
    }
    if (isDamage) throw new Refusal(`${file.path} is damaged at ${end.position}: ${end.reason}`);
    if (end.reason === 'end-of-file' || end.reason === 'zeros') return;
    this.#context.log('warn', 'a log file ends early', {
      file: file.path,
      position: end.position,
      reason: end.reason,
    });
  }
}

/**
 * The size of a snapshot that ends like every complete one; undefined for others. This saves loading a snapshot that a
 * crash cut short. Of a compressed one only the beginning is looked at, as upstream.
 */
export function* completeSize(file: StoredFile): Sequence<number | undefined> {
  const { path } = file;
  const sizeBytes = (yield* sizeOf(path)) ?? 0;
  const at = sizeBytes - SNAPSHOT_END.length;
  if (at < SNAPSHOT_END.length) return undefined;
  if (compressionOf(file) === 'gz') {
    return startsLikeGzip(yield* readAt(path, 0, 2)) ? sizeBytes : undefined;
  }
  const tail = yield* readAt(path, at, SNAPSHOT_END.length);
  return SNAPSHOT_END.every((byte, index) => tail[index] === byte) ? sizeBytes : undefined;
}

/**
 * The last zxid whose changes a snapshot may contain. This server's snapshots end at the zxid in their
 * name. Upstream writes them while transactions go on. Undefined if the file does not show it.
 */
function fuzzyEnd(zxid: Zxid, trailer: SnapshotTrailer): Zxid | undefined {
  if (trailer.lastProcessedZxid !== undefined) return zxidFrom(trailer.lastProcessedZxid);
  const { digest } = trailer;
  // A digest at zxid 0 means that the writer had processed nothing since its start. This bounds only the
  // first snapshot.
  if (digest === undefined || (digest.zxid === 0n && zxid !== ZXID_ZERO)) return undefined;
  return zxidFrom(digest.zxid);
}

/**
 * Whether the snapshot holds nothing after `upTo`. An upstream writer may be in the middle of the
 * transaction after the last one that it counted.
 */
function isWithin(zxid: Zxid, fuzzyUpTo: Zxid | undefined, upTo: Zxid): boolean {
  if (fuzzyUpTo === undefined) return false;
  return fuzzyUpTo < upTo || (fuzzyUpTo === upTo && zxid === upTo);
}

/**
 * Reads entries until the file ends or `visit` returns false. In that case the end is `end-of-file` at that
 * entry. Entries up to `knownUpTo` have no payload.
 */
export function* walkLog(
  file: StoredFile,
  visit: (entry: LogEntry, previous: Zxid | undefined) => boolean,
  knownUpTo?: Zxid,
  readBytes = READ_SIZE_BYTES,
): Sequence<WalkedLog> {
  const sizeBytes = (yield* sizeOf(file.path)) ?? 0;
  const reader = new LogReader(knownUpTo);
  let offset = 0;
  let entryCount = 0;
  for (;;) {
    const item = reader.next();
    if (item === undefined) {
      const bytes = yield* readAt(file.path, offset, readBytes);
      offset += bytes.length;
      if (bytes.length === 0) reader.finish();
      else reader.push(bytes);
    } else if (item.kind === 'end') {
      return { file, sizeBytes, end: item, entryCount, previous: reader.previous };
    } else if (!visit(item, reader.previous)) {
      const { position } = item;
      const end: LogEnd = { kind: 'end', reason: 'end-of-file', position, claimedEnd: position };
      return { file, sizeBytes, end, entryCount, previous: reader.previous };
    } else {
      entryCount++;
    }
  }
}

/**
 * Returns the position behind the last byte that is not zero, searching from `from`. Returns `from` if all
 * are zero.
 */
export function* contentEnd(path: string, from: number, sizeBytes: number): Sequence<number> {
  let end = from;
  for (let offset = from; offset < sizeBytes; offset += READ_SIZE_BYTES) {
    const last = contentLength(yield* readAt(path, offset, READ_SIZE_BYTES));
    if (last > 0) end = offset + last;
  }
  return end;
}

/** The length without the zeros at the end. A log has up to 64 MB of them. */
function contentLength(bytes: Uint8Array): number {
  let { length } = bytes;
  const isZero = (): boolean => length > 0 && bytes[length - 1] === 0;
  while ((bytes.byteOffset + length) % 4 !== 0 && isZero()) length--;
  if ((bytes.byteOffset + length) % 4 === 0) {
    // Four bytes at once.
    const words = new Int32Array(bytes.buffer, bytes.byteOffset + (length % 4), length >>> 2);
    let count = words.length;
    while (count > 0 && words[count - 1] === 0) count--;
    length -= 4 * (words.length - count);
  }
  while (isZero()) length--;
  return length;
}
