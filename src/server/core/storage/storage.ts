/**
 * The durable half of a server: log, snapshots and epoch files, with one common life cycle.
 *
 *   recover → { append, flush, save epochs, takeSnapshot, purge }* → truncate → recover → …
 *                                                                 → installSnapshot → …
 *
 * `recover`, `truncate` and `installSnapshot` abandon all operations that are under way. The callbacks of
 * those operations never run, and the new sequence begins when the disk is idle.
 * Upstream: FileTxnSnapLog, ZKDatabase.
 */

import { assert } from '../../../base/assert.ts';
import { formatHex, ZXID_ZERO, type Zxid } from '../../../wire/zxid.ts';
import { maxRecordSizeBytes } from '../context/config.ts';
import type { CoreContext } from '../context/context.ts';
import type { Holdings } from '../context/holdings.ts';
import { canHeal } from '../quorum/can-heal.ts';
import { readCommitted, writeCommitted } from './committed-file.ts';
import type { CommittedTxn } from './committed-log.ts';
import { clearForHealing } from './damaged-directory.ts';
import { type Directories, directoriesOf, snapshotName } from './directory.ts';
import { Disk, type Sequence } from './disk.ts';
import { EpochFile } from './epoch-files.ts';
import { readHistory } from './log-history.ts';
import { type Recovered, recoverDirectory } from './recovery.ts';
import { reserveSessionIds } from './session-id-file.ts';
import { publishSnapshot, purge, replaceHistory, writeSnapshot } from './snapshots.ts';
import type { RecoveryResult, StorageResult, StorageTarget } from './target.ts';
import { keepLogsAfter, truncateHistory } from './truncation.ts';
import { TxnLog } from './txn-log.ts';
import { takeUploadedSnapshot, type UploadedSnapshot } from './uploaded-snapshot.ts';
import { type Health, WitnessFile } from './witness-file.ts';

export type { RecoveryResult, StorageResult, StorageTarget } from './target.ts';

/** A snapshot that is written and waits until the log is durable up to its zxid. */
interface UnpublishedSnapshot {
  readonly zxid: Zxid;
  readonly done: (result: StorageResult) => void;
}

export class Storage {
  readonly #context: CoreContext;
  readonly #directories: Directories;
  readonly #disk: Disk;
  readonly #log: TxnLog;
  readonly #acceptedEpoch: EpochFile;
  readonly #currentEpoch: EpochFile;
  readonly #witness: WitnessFile;
  #health: Health = 'intact';
  #isReady = false;
  #isSnapshotting = false;
  #unpublished: UnpublishedSnapshot | undefined;
  #txnsSinceSnapshot = 0;
  #bytesSinceSnapshot = 0;
  #snapshotAfter: number;
  #sessionIdsFromMs: number | undefined;
  #isSavingCommitted = false;
  #skippedSnapshots: readonly string[] = [];
  /** Called when the callbacks of all operations have been dropped. */
  onReset: (() => void) | undefined;

  constructor(context: CoreContext) {
    this.#context = context;
    this.#directories = directoriesOf(context.config);
    this.#disk = new Disk(context);
    const { data, log } = this.#directories;
    this.#log = new TxnLog(this.#disk, log, context.config);
    this.#witness = new WitnessFile(this.#disk, data);
    this.#acceptedEpoch = new EpochFile(this.#disk, data, 'acceptedEpoch');
    this.#currentEpoch = new EpochFile(this.#disk, data, 'currentEpoch');
    this.#snapshotAfter = this.#drawSnapshotAfter();
    this.#log.onFlushed(() => this.#publishWhenDurable());
  }

  /**
   * The accepted epoch on disk. Like `currentEpoch`, it changes only when a save is durable and its
   * callback runs.
   */
  get acceptedEpoch(): number {
    return this.#acceptedEpoch.durable;
  }
  get currentEpoch(): number {
    return this.#currentEpoch.durable;
  }
  get lastLogged(): Zxid {
    return this.#log.lastLogged;
  }
  get lastFlushed(): Zxid {
    return this.#log.lastFlushed;
  }
  /** The millisecond with which the session ids of this life of the server begin; durable. */
  get sessionIdsFromMs(): number {
    assert(this.#sessionIdsFromMs !== undefined, 'session ids are reserved by recovery');
    return this.#sessionIdsFromMs;
  }
  /** False while the directory is read back or replaced. */
  get isReady(): boolean {
    return this.#isReady;
  }
  /** True while so much waits for the disk that the role must slow its input down. */
  get isBacklogged(): boolean {
    return this.#log.isBacklogged;
  }
  /** `damaged` after a recovery that has failed for a loss of data, if other members can replace it. See healing.ts. */
  get health(): Health {
    return this.#health;
  }
  get isSnapshotting(): boolean {
    return this.#isSnapshotting;
  }

  get holdings(): Holdings {
    return { ...this.#log.holdings, 'unfinished snapshots': Number(this.#isSnapshotting) };
  }

  /** Forgets what is not durable and drops all callbacks; only `recover` may follow. */
  reset(): void {
    this.#isReady = false;
    this.#isSnapshotting = false;
    this.#isSavingCommitted = false;
    this.#unpublished = undefined;
    this.#disk.abandon();
    this.#log.abandon();
    this.#witness.abandon();
    this.#acceptedEpoch.abandon();
    this.#currentEpoch.abandon();
    this.onReset?.();
  }

  /** Reads the directory into the target. Everything that the target then holds is durable. */
  recover(target: StorageTarget, done: (result: RecoveryResult) => void): void {
    this.reset();
    this.#disk.whenIdle(() => {
      this.#disk.run(
        this.#recovery(target),
        ({ result, replayedCount }) => {
          if (result.ok) this.#recovered(result, replayedCount);
          else if (result.isLoss && canHeal(this.#context.config))
            this.#lost(target, result.reason);
          done(result);
        },
        (error) => done({ ok: false, reason: error.message }),
      );
    });
  }

  *#recovery(target: StorageTarget): Sequence<Recovered> {
    const recovered = yield* recoverDirectory(this.#directories, target, this.#context);
    if (!recovered.result.ok) return recovered;
    const { witness, sessionIdsMs } = recovered;
    this.#witness.restart(witness);
    this.#health = witness.health;
    this.#skippedSnapshots = recovered.skipped;
    this.#sessionIdsFromMs ??= yield* reserveSessionIds(
      this.#directories.data,
      sessionIdsMs,
      this.#context,
    );
    return recovered;
  }

  #lost(target: StorageTarget, reason: string): void {
    this.#health = 'damaged';
    target.clear();
    this.#log.restart(ZXID_ZERO);
    this.#context.log('error', 'data is damaged or missing: this server does not vote', {
      reason,
      next:
        'it heals when the other servers have a leader. If too few of them have their data, ' +
        'stop it and run `umpire server salvage PATH/zoo.cfg`',
    });
  }

  /** Sets the damaged files aside. Only `recover` may follow. */
  beginHealing(done: () => void): void {
    assert(this.#health === 'damaged', 'only damaged files are given up');
    this.#disk.run(clearForHealing(this.#directories), (places) => {
      this.#health = 'healing';
      this.#context.log('warn', 'healing from the leader', { oldFiles: places.join(', ') });
      done();
    });
  }

  /** The durable history has all that this server ever acknowledged. */
  endHealing(done: () => void): void {
    const { lastFlushed: durable, lastLogged } = this;
    assert(durable === lastLogged, 'a healed history is durable', { durable, lastLogged });
    this.#witness.save({ health: 'intact', durable }, () => {
      this.#health = 'intact';
      this.#context.log('warn', 'healed: this server votes again', { zxid: formatHex(durable) });
      done();
    });
  }

  /** From now on, the witness follows the log once a tick. No write waits for that. */
  witnessRegularly(): void {
    this.#context.setTimer('storage/witness', this.#context.config.tickTimeMs, () => {
      if (!this.#witness.isSaving) this.#witnessLog(() => undefined);
      this.witnessRegularly();
    });
  }

  #witnessLog(done: () => void): void {
    const isKnown = this.#witness.durable === this.lastFlushed && !this.#witness.isSaving;
    if (!this.#isReady || isKnown) done();
    else this.#witness.save({ durable: this.lastFlushed }, done);
  }

  #recovered(result: Extract<RecoveryResult, { ok: true }>, replayedCount: number): void {
    this.#log.restart(result.lastZxid);
    this.#acceptedEpoch.restart(result.acceptedEpoch);
    this.#currentEpoch.restart(result.currentEpoch);
    // Continue the count, so that a server that restarts often does not replay an ever longer log.
    this.#txnsSinceSnapshot = replayedCount;
    this.#bytesSinceSnapshot = result.replayedBytes;
    this.#isReady = true;
  }

  saveAcceptedEpoch(epoch: number, done: () => void): void {
    assert(this.#isReady, 'epochs are saved after recovery', { epoch });
    this.#witness.save({ acceptedEpoch: epoch }, () => this.#acceptedEpoch.save(epoch, done));
  }
  saveCurrentEpoch(epoch: number, done: () => void): void {
    assert(this.#isReady, 'epochs are saved after recovery', { epoch });
    const change = { currentEpoch: epoch, durable: this.lastFlushed };
    this.#witness.save(change, () => this.#currentEpoch.save(epoch, done));
  }

  /** Reads what `saveCommitted` has saved. Undefined if nothing is known. */
  readCommitted(done: (zxid: Zxid | undefined) => void): void {
    this.#disk.run(readCommitted(this.#directories.data), done, () => done(undefined));
  }

  /** Notes that this transaction is committed. False while an earlier note is being written. */
  saveCommitted(zxid: Zxid): boolean {
    if (this.#isSavingCommitted) return false;
    this.#isSavingCommitted = true;
    this.#disk.run(writeCommitted(this.#directories.data, zxid), () => {
      this.#isSavingCommitted = false;
    });
    return true;
  }

  /**
   * Appends a transaction. It is durable after the next `flush`, when listeners receive this zxid or a later one.
   * `changeCount` is given where deciding and flushing should happen at the same time: about how many nodes it changes.
   */
  append(zxid: Zxid, payload: Uint8Array, changeCount = 0): void {
    assert(this.#isReady, 'the log is written after recovery', { zxid });
    this.#log.append(zxid, payload, changeCount);
    this.#txnsSinceSnapshot++;
    this.#bytesSinceSnapshot += payload.length;
  }

  /**
   * Makes everything that was appended durable. Entries that are appended during a flush are flushed next,
   * without another call.
   */
  flush(): void {
    this.#log.flush();
  }

  /** Calls `listener` after each flush. The returned function removes the listener. */
  onFlushed(listener: (zxid: Zxid) => void): () => void {
    return this.#log.onFlushed(listener);
  }

  /** Calls `done` when everything that has been appended until now is durable; at once if it is. */
  whenDurable(done: () => void): void {
    const last = this.lastLogged;
    if (this.lastFlushed >= last) {
      done();
      return;
    }
    const removeListener = this.onFlushed((zxid) => {
      if (zxid < last) return;
      removeListener();
      done();
    });
    this.flush();
  }

  /** Prepares the log for the next start. Nothing may be appended afterwards. */
  close(done: () => void): void {
    // While the directory is read back or replaced, no flush is to come, and every step survives the end of the process.
    if (!this.#isReady) done();
    else this.whenDurable(() => this.#log.trim(() => this.#witnessLog(done)));
  }

  #drawSnapshotAfter(): number {
    // Random, so that the servers of an ensemble do not all write a snapshot at once.
    const half = Math.max(1, Math.floor(this.#context.config.snapCount / 2));
    return half + this.#context.prng.int(0, half);
  }

  shouldSnapshot(): boolean {
    if (!this.#isReady || this.#isSnapshotting) return false;
    const { snapCount, snapSizeLimitBytes } = this.#context.config;
    // Both limits are lowered to the same random share.
    const afterBytes = (snapSizeLimitBytes * this.#snapshotAfter) / snapCount;
    return this.#txnsSinceSnapshot > this.#snapshotAfter || this.#bytesSinceSnapshot > afterBytes;
  }

  /**
   * Takes a snapshot of the current database. The log continues in a new file. Only one snapshot can be
   * written at a time.
   */
  takeSnapshot(target: StorageTarget, done: (result: StorageResult) => void): void {
    assert(this.#isReady, 'a snapshot is taken after recovery');
    if (this.#isSnapshotting) {
      done({ ok: false, reason: 'a snapshot is being written already' });
      return;
    }
    this.#isSnapshotting = true;
    this.#txnsSinceSnapshot = 0;
    this.#bytesSinceSnapshot = 0;
    this.#snapshotAfter = this.#drawSnapshotAfter();
    this.#log.roll();
    this.#disk.run(writeSnapshot(target, this.#directories), (zxid) => {
      assert(zxid <= this.lastLogged, 'what is applied was logged', {
        zxid,
        lastLogged: this.lastLogged,
      });
      this.#unpublished = { zxid, done };
      this.#publishWhenDurable();
    });
  }

  /**
   * Publishes a written snapshot when the log is durable up to it. A transaction may be applied as soon as
   * a quorum has it, before this server's own flush. If a snapshot were ahead of the durable log, a power
   * loss would leave a gap behind it.
   */
  #publishWhenDurable(): void {
    const waiting = this.#unpublished;
    if (waiting === undefined) return;
    if (this.lastFlushed < waiting.zxid) {
      this.#log.flush();
      return;
    }
    this.#unpublished = undefined;
    this.#disk.run(publishSnapshot(this.#directories, waiting.zxid), () => {
      this.#isSnapshotting = false;
      waiting.done({ ok: true });
    });
  }

  /**
   * Removes all transactions after `zxid`, which must be in the history. The state in memory is then out of
   * date: call `recover`. If it fails, nothing has changed.
   */
  truncate(zxid: Zxid, done: (result: StorageResult) => void): void {
    this.reset();
    this.#disk.whenIdle(() => {
      this.#disk.run(
        truncateHistory(this.#directories, zxid, this.#witness, this.#context),
        done,
        (error) => done({ ok: false, reason: error.message }),
      );
    });
  }

  /** Makes the database, which holds a leader's snapshot, the whole history on disk. */
  installSnapshot(
    target: StorageTarget,
    done: (result: StorageResult) => void,
    hasDiverged = false,
  ): void {
    const epochs = { accepted: this.acceptedEpoch, current: this.currentEpoch };
    this.reset();
    this.#disk.whenIdle(() => {
      this.#disk.run(
        this.#installation(target, hasDiverged),
        (zxid) => {
          this.#log.restart(zxid);
          this.#acceptedEpoch.restart(epochs.accepted);
          this.#currentEpoch.restart(epochs.current);
          this.#txnsSinceSnapshot = 0;
          this.#bytesSinceSnapshot = 0;
          this.#isReady = true;
          done({ ok: true });
        },
        (error) => done({ ok: false, reason: error.message }),
      );
    });
  }

  *#installation(target: StorageTarget, hasDiverged: boolean): Sequence<Zxid> {
    const zxid = target.lastProcessedZxid;
    if (this.lastLogged > zxid) yield* keepLogsAfter(this.#directories, zxid, this.#context);
    // The old history need not contain this zxid, so it may end at any earlier one when it is cut.
    if (this.#witness.durable > zxid) yield* this.#witness.write({ durable: ZXID_ZERO });
    if (this.lastLogged > ZXID_ZERO) {
      const fields = { lastLogged: formatHex(this.lastLogged), snapshot: formatHex(zxid) };
      this.#context.log('warn', 'a snapshot replaces the log, which is set aside', fields);
    }
    return yield* replaceHistory(target, this.#directories, hasDiverged);
  }

  /** Reads a snapshot that the operator has put there, and removes the file. Nothing else changes before `install`. */
  takeUploaded(
    path: string,
    target: StorageTarget,
    done: (uploaded: UploadedSnapshot) => void,
  ): void {
    const maxFieldSizeBytes = maxRecordSizeBytes(this.#context.config);
    this.#disk.run(takeUploadedSnapshot(path, target, maxFieldSizeBytes), done, (error) =>
      done({ ok: false, reason: error.message }),
    );
  }

  /** Reads older transactions than those in memory. Gets none if a snapshot is the better way. */
  readHistory(zxid: Zxid, done: (txns: readonly CommittedTxn[]) => void): void {
    const { snapshotSizeFactor } = this.#context.config;
    this.#disk.run(
      readHistory(this.#directories, zxid, snapshotSizeFactor, this.lastFlushed),
      (txns) => {
        const sizeBytes = txns.slice(1).reduce((sum, { bytes }) => sum + bytes.length, 0);
        const { historyBytes } = this.#directories.thresholds;
        assert(sizeBytes <= historyBytes, 'the history for a learner fits its limit', {
          sizeBytes,
          historyBytes,
        });
        done(txns);
      },
      () => done([]),
    );
  }

  /** The path of the snapshot at this zxid. */
  snapshotPath(zxid: Zxid): string {
    const { data, snapshotSuffix } = this.#directories;
    return `${data}/${snapshotName(zxid, snapshotSuffix)}`;
  }

  /** Removes old snapshots and logs; at least three snapshots stay. */
  purge(retainCount: number, done: () => void): void {
    assert(this.#isReady, 'old files are removed after recovery');
    this.#disk.run(
      purge(this.#directories, retainCount, this.#skippedSnapshots, this.#context),
      done,
    );
  }
}
