/**
 * The state that every role uses: the database, the window of committed transactions and the log. Only
 * `apply` changes the tree, so this is the one place where a transaction becomes visible.
 * Upstream: ZKDatabase, FinalRequestProcessor (its applying half).
 */

import { assert } from '../../../base/assert.ts';
import { opName } from '../../../wire/client.ts';
import type { Txn, TxnHeader } from '../../../wire/txn.ts';
import { formatHex, type Zxid, zxidFrom } from '../../../wire/zxid.ts';
import type { CoreContext } from '../context/context.ts';
import { thresholdsOf } from '../context/thresholds.ts';
import type { LocalRequest } from '../pipeline/local-requests.ts';
import type { QuorumVerifier } from '../quorum/quorum-verifier.ts';
import { CommittedLog } from '../storage/committed-log.ts';
import type { Storage, StorageResult, StorageTarget } from '../storage/storage.ts';
import { type Applied, Database } from '../tree/database.ts';
import { Divergence } from './divergence.ts';
import { HeldTxns } from './held-txns.ts';

/** A decided transaction together with its bytes as logged and sent. */
export interface DecidedTxn {
  readonly zxid: Zxid;
  readonly txn: Txn;
  readonly bytes: Uint8Array;
}

/** The clients of this server, as the replica needs them. */
interface ClientsOfReplica {
  /** Takes out the request that waits for a transaction. Most transactions are of clients of other servers. */
  takeRequest(header: TxnHeader): LocalRequest | undefined;
  hasWatches(): boolean;
  /** Fires watches, and answers the request. */
  applied(decided: DecidedTxn, applied: Applied, request: LocalRequest | undefined): void;
}

type OnRecovered = (
  recovered: { readonly ok: true } | { readonly ok: false; readonly reason: string },
) => void;

export class Replica {
  readonly database: Database;
  readonly committedLog: CommittedLog;
  readonly storage: Storage;
  readonly divergence: Divergence;
  /** Only members of an ensemble with read-only mode have this. */
  readonly held: HeldTxns | undefined;
  readonly #context: CoreContext;
  /** Set while the server serves clients. */
  clients: ClientsOfReplica | undefined;

  /**
   * True if a leader asked for a truncation that this disk could not do, because its snapshot is newer.
   * This server then reports to the next leader that it has no data, and the leader sends everything.
   */
  needsSnapshot = false;
  /** The last snapshot that has replaced the history of this member since its start: that of a leader, or a restored one. */
  installedZxid: Zxid | undefined;
  /** Adds the nodes that belong to the tree but are in no log. Called after every loading. */
  onRecovered: (() => void) | undefined;

  constructor(context: CoreContext, storage: Storage) {
    this.#context = context;
    this.storage = storage;
    this.divergence = new Divergence(context);
    const { commitLogCount, hasReadOnlyMode, servers } = context.config;
    const thresholds = thresholdsOf(context.config);
    this.database = new Database(thresholds);
    // A server without an ensemble has no learners.
    this.committedLog = new CommittedLog(servers.length === 0 ? 0 : commitLogCount, thresholds);
    const isHolding = hasReadOnlyMode && servers.length > 0;
    this.held = isHolding ? new HeldTxns(context, storage, this.database) : undefined;
  }

  get lastProcessed(): Zxid {
    return this.database.lastProcessedZxid;
  }
  /** The last transaction that the tree has when the next role begins. */
  get lastInMemory(): Zxid {
    return this.held?.last ?? this.lastProcessed;
  }

  /** Loads the state from disk. It includes transactions that are logged but not committed, as ZAB asks. */
  recover(done: OnRecovered): void {
    this.#recover(this.database, done);
  }

  /** The same before an election. With read-only mode, some transactions are held back until `complete`. */
  recoverToLook(done: OnRecovered): void {
    const { held } = this;
    if (held === undefined) this.recover(done);
    else held.prepare(() => this.#recover(held.target(), done));
  }

  /** A role begins: the tree needs everything that is logged. */
  complete(done: () => void): void {
    if (this.held === undefined) done();
    else this.held.release(done);
  }

  #recover(target: StorageTarget, done: OnRecovered): void {
    this.clients = undefined;
    const startedMs = this.#context.now();
    this.storage.recover(target, (result) => {
      this.#context.metrics.dbinittime.add(this.#context.now() - startedMs);
      if (!result.ok) {
        done(result);
        return;
      }
      const window = result.replayed.map(({ zxid, bytes }) => ({ zxid: zxidFrom(zxid), bytes }));
      this.committedLog.reset(window);
      this.#context.trace('Recovered', {
        lastZxid: result.lastZxid,
        acceptedEpoch: result.acceptedEpoch,
        currentEpoch: result.currentEpoch,
        snapshotZxid: result.snapshotZxid,
      });
      this.onRecovered?.();
      done({ ok: true });
    });
  }

  /**
   * Keeps the state in memory after a role, and brings it to where `recover` would: everything that is logged
   * is first made durable and then applied, committed or not. `unapplied` has the logged transactions that the
   * tree lacks. A snapshot that is being written goes on.
   */
  retain(unapplied: readonly DecidedTxn[], done: () => void): void {
    this.storage.whenDurable(() => {
      // A role may end while a transaction is being applied, so continue in an event of its own.
      this.#context.setTimer('replica/retain', 0, () => {
        this.held?.hold(unapplied.map(({ txn }) => txn));
        for (const { bytes, txn, zxid } of unapplied) {
          if (this.held === undefined) this.database.apply(txn);
          this.committedLog.add({ zxid, bytes });
        }
        const { lastInMemory, storage } = this;
        const { lastLogged } = storage;
        assert(lastInMemory === lastLogged, 'the tree has all that is logged, and nothing else', {
          lastInMemory,
          lastLogged,
        });
        this.#context.trace('Retained', { lastZxid: lastLogged });
        done();
      });
    });
  }

  /**
   * Puts the members of the ensemble into /zookeeper/config. The node has them without a transaction when a server starts,
   * and when they become active by other means than their own transaction.
   */
  showMembers(members: QuorumVerifier): void {
    this.database.setConfigData(members.toText(), members.version, this.#context.wallMs());
  }

  /** Removes all transactions after `zxid`, and loads the state again. */
  truncate(zxid: Zxid, done: (result: StorageResult) => void): void {
    this.storage.truncate(zxid, (result) => {
      if (!result.ok) {
        // If the server went on, it would keep transactions that the ensemble does not have (ZOOKEEPER-3701).
        this.needsSnapshot = true;
        done(result);
        return;
      }
      this.#context.trace('Truncated', { zxid });
      this.recover((recovered) => {
        if (recovered.ok || this.storage.health === 'damaged') done(recovered);
        else this.#context.halt(13, `recovery after TRUNC failed: ${recovered.reason}`);
      });
    });
  }

  /** Makes the snapshot of a leader, which the database holds, the whole history on disk. */
  saveSnapshot(zxid: Zxid, done: () => void): void {
    this.installedZxid = zxid;
    this.committedLog.reset([]);
    const installed = (result: StorageResult): void => {
      if (!result.ok) {
        this.#context.halt(10, `the leader's snapshot cannot be saved: ${result.reason}`);
        return;
      }
      this.needsSnapshot = false;
      this.divergence.replaced();
      this.#context.trace('SnapshotInstalled', { zxid });
      done();
    };
    this.storage.installSnapshot(this.database, installed, this.divergence.isFound);
  }

  /** Appends a transaction to the log. It is durable when storage reports so. See `Storage.append`. */
  log(decided: DecidedTxn, changeCount?: number): void {
    this.storage.append(decided.zxid, decided.bytes, changeCount);
    this.storage.flush();
  }

  /** Applies a committed transaction, sends its reply and watch events, and takes a snapshot when one is due. */
  apply(decided: DecidedTxn): Applied {
    const request = this.clients?.takeRequest(decided.txn.header);
    const isWatched = this.clients?.hasWatches() === true;
    const audience = { isAnswered: request !== undefined, isWatched };
    const applied = this.database.apply(decided.txn, audience);
    if (applied.isDigestEqual !== undefined)
      this.divergence.compared(decided.zxid, applied.isDigestEqual, audience.isAnswered);
    this.committedLog.add({ zxid: decided.zxid, bytes: decided.bytes });
    if (this.#context.config.isTraced) this.#traceApplied(decided, applied);
    this.clients?.applied(decided, applied, request);
    if (this.storage.shouldSnapshot()) this.takeSnapshot();
    return applied;
  }

  #traceApplied(decided: DecidedTxn, applied: Applied): void {
    this.#context.trace('TxnApplied', {
      zxid: decided.zxid,
      op: opName(decided.txn.header.type),
      digest: this.database.treeDigest,
    });
    if (applied.createdSession !== undefined) {
      const timeoutMs = this.database.sessions.get(applied.createdSession) ?? 0;
      this.#context.trace('SessionCreated', {
        session: applied.createdSession,
        timeoutMs,
      });
    }
    if (applied.closedSession !== undefined) {
      this.#context.trace('SessionClosed', { session: applied.closedSession });
    }
  }

  /** Takes a snapshot, unless a snapshot view is open already. The next transaction tries again. */
  takeSnapshot(done?: () => void): void {
    if (this.database.isSnapshotOpen) return;
    const zxid = this.lastProcessed;
    const startedMs = this.#context.now();
    this.#context.trace('SnapshotStarted', { zxid });
    this.storage.takeSnapshot(this.database, (result) => {
      this.#context.metrics.snapshottime.add(this.#context.now() - startedMs);
      if (result.ok) {
        this.#context.trace('SnapshotTaken', { zxid });
        done?.();
      } else this.#context.halt(10, `the snapshot at ${formatHex(zxid)} failed: ${result.reason}`);
    });
  }
}
