/**
 * What a server without a leader may show to clients: with read-only mode, committed transactions only. Its log may hold more.
 * A lost leader may have proposed these to too few servers, and then the next leader drops them. So they are held back from
 * the tree until the next role of this server begins.
 *
 * A log does not show what was committed, so a member of an ensemble notes it in a file, once a tick. After a crash, clients
 * see a state that is up to one tick older.
 */

import { encodeTxn, type Txn } from '../../../wire/txn.ts';
import { ZXID_NONE, ZXID_ZERO, type Zxid, zxidFrom } from '../../../wire/zxid.ts';
import type { CoreContext } from '../context/context.ts';
import { thresholdsOf } from '../context/thresholds.ts';
import type { Storage, StorageTarget } from '../storage/storage.ts';
import type { Database } from '../tree/database.ts';

const NOTE_TIMER = 'held-txns/note';
const RELEASE_TIMER = 'held-txns/release';

export class HeldTxns {
  readonly #context: CoreContext;
  readonly #storage: Storage;
  readonly #database: Database;
  #txns: Txn[] = [];
  /** The last transaction that is certainly committed. Undefined while this is not known. */
  #committed: Zxid | undefined;
  #isRead = false;
  #noted: Zxid | undefined;

  constructor(context: CoreContext, storage: Storage, database: Database) {
    this.#context = context;
    this.#storage = storage;
    this.#database = database;
  }

  /** The last one; undefined if none is held back. */
  get last(): Zxid | undefined {
    const txn = this.#txns.at(-1);
    return txn === undefined ? undefined : zxidFrom(txn.header.zxid);
  }

  /** Whether the tree has nothing that may be dropped. */
  get isTreeCommitted(): boolean {
    const { lastProcessedZxid: last } = this.#database;
    return last === ZXID_ZERO || last <= (this.#committed ?? ZXID_NONE);
  }

  /** Reads the note of an earlier life, once. */
  prepare(done: () => void): void {
    if (this.#isRead) {
      done();
      return;
    }
    this.#storage.readCommitted((zxid) => {
      this.#isRead = true;
      this.#committed = zxid;
      done();
    });
  }

  /** The target of a recovery: the database, without the transactions that are held back. */
  target(): StorageTarget {
    this.#txns = [];
    const [database, committed, txns] = [this.#database, this.#committed, this.#txns];
    // Without a note, everything is uncertain, and clients are not served.
    if (committed === undefined) return database;
    const maxBytes = thresholdsOf(this.#context.config).heldBytes;
    let heldBytes = 0;
    return {
      get lastProcessedZxid() {
        return database.lastProcessedZxid;
      },
      /** That of the last transaction, which is compared when it is applied. */
      get treeDigest() {
        return txns.at(-1)?.digest?.treeDigest ?? database.treeDigest;
      },
      clear: () => database.clear(),
      beginLoad: () => database.beginLoad(),
      openSnapshot: () => database.openSnapshot(),
      apply(txn) {
        if (txn.header.zxid <= committed || heldBytes > maxBytes) {
          database.apply(txn);
          return;
        }
        txns.push(txn);
        heldBytes += encodeTxn(txn).length;
        if (heldBytes > maxBytes) for (const held of txns.splice(0)) database.apply(held);
      },
    };
  }

  /** A role has ended in its broadcast phase: the tree is committed, and these were logged after it. */
  hold(txns: readonly Txn[]): void {
    this.stopNotes();
    this.#txns = [...txns];
    this.#committed = this.#database.lastProcessedZxid;
    this.#note();
  }

  /** Applies them, and then calls `done`: at once if there are none. */
  release(done: () => void): void {
    const { releaseBatch } = thresholdsOf(this.#context.config);
    for (const txn of this.#txns.splice(0, releaseBatch)) this.#database.apply(txn);
    if (this.#txns.length === 0) done();
    else this.#context.setTimer(RELEASE_TIMER, 0, () => this.release(done));
  }

  /** From now on, the server applies committed transactions only. */
  startNotes(): void {
    this.#committed = this.#database.lastProcessedZxid;
    this.#note();
    this.#context.setTimer(NOTE_TIMER, this.#context.config.tickTimeMs, () => this.startNotes());
  }

  /** The tree may now get transactions or a snapshot that no quorum has. */
  stopNotes(): void {
    this.#context.cancelTimer(NOTE_TIMER);
  }

  #note(): void {
    if (this.#committed === undefined || this.#committed === this.#noted) return;
    if (this.#storage.saveCommitted(this.#committed)) this.#noted = this.#committed;
  }
}
