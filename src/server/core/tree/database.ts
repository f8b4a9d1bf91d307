/**
 * The replicated state: the tree, the sessions, and the zxid of the last applied transaction. `apply`
 * accepts every transaction that can be decoded. A transaction from a log, a leader or a damaged file may
 * fail with an error result, but never with an exception. Otherwise one bad transaction would stop every
 * replica.
 * Upstream: ZKDatabase, DataTree.processTxn.
 */

import { assert } from '../../../base/assert.ts';
import { OpCode, type Stat } from '../../../wire/client.ts';
import { DIGEST_VERSION, type Txn } from '../../../wire/txn.ts';
import {
  counterOf,
  type SessionId,
  sessionIdFrom,
  ZXID_ZERO,
  type Zxid,
  zxidFrom,
} from '../../../wire/zxid.ts';
import type { SnapshotLoader, SnapshotView } from '../context/snapshot-port.ts';
import { defaultThresholds, type Thresholds } from '../context/thresholds.ts';
import { type QuorumVerifier, tryParseQuorumVerifier } from '../quorum/quorum-verifier.ts';
import { DataTree } from './data-tree.ts';
import { CONFIG_PATH } from './path.ts';
import { type Audience, applyBody, type PartResult } from './txn-effect.ts';
import type { WatchTrigger } from './watch-trigger.ts';
import { ownerKind } from './znode.ts';

/** The result of a transaction, for its reply, its watch events and the session tables. See `Audience` for what is left out. */
export interface Applied {
  readonly zxid: Zxid;
  /** Type of the transaction; -1 if it records a failure. */
  readonly type: number;
  readonly err: number;
  readonly path: string | undefined;
  readonly stat: Stat | undefined;
  /** Only of a change of the ensemble's members: its client gets the new list. */
  readonly data: Uint8Array | null | undefined;
  /** The results of the parts of a multi. */
  readonly results: readonly PartResult[] | undefined;
  /** In the order in which they happened. */
  readonly events: readonly WatchTrigger[];
  readonly createdSession: SessionId | undefined;
  readonly closedSession: SessionId | undefined;
  /** Whether the tree has the digest that the transaction carries; undefined if it carries none. */
  readonly isDigestEqual: boolean | undefined;
}

/** The digest of the whole tree after a transaction. Servers that applied the same one must have the same digest. */
export interface LoggedDigest {
  readonly zxid: bigint;
  readonly digest: bigint;
}

/** The digest is remembered after each transaction whose zxid is a multiple of this, as upstream does. */
const DIGEST_INTERVAL = 128;
const DIGESTS_MAX = 1024;

const NOBODY: Audience = { isAnswered: false, isWatched: false };

const encoder = new TextEncoder();

export class Database {
  readonly thresholds: Thresholds;
  #tree: DataTree;
  readonly #sessions = new Map<bigint, number>();
  /**
   * By server id (the top byte): the highest session id that any transaction or snapshot has shown.
   */
  readonly #highestSessions = new Map<bigint, bigint>();
  /** A client often has several transactions, one after the other. */
  #lastSeen: bigint | undefined;
  lastProcessedZxid: Zxid = ZXID_ZERO;
  readonly loggedDigests: LoggedDigest[] = [];
  /** Transactions until the next digest is due. A new epoch, which counts from 1, never makes it late. */
  #untilDigest = 0;

  constructor(thresholds = defaultThresholds) {
    this.thresholds = thresholds;
    this.#tree = DataTree.fresh(thresholds);
  }

  /** The current tree. Do not keep a reference: `clear` and a finished load replace it. */
  get tree(): DataTree {
    return this.#tree;
  }
  /** Session id → timeout in milliseconds. */
  get sessions(): ReadonlyMap<bigint, number> {
    return this.#sessions;
  }
  get treeDigest(): bigint {
    return this.#tree.digest;
  }
  /** Number of nodes as `srvr` counts them: upstream's map has the root twice, under "" and under "/". */
  get nodeCount(): number {
    return this.#tree.size + 1;
  }

  /** The result has only what the audience needs. */
  apply(txn: Txn, audience = NOBODY): Applied {
    const { header } = txn;
    const zxid = zxidFrom(header.zxid);
    this.#see(header.clientId);
    const effect = applyBody(this.#tree, header, txn.txn, audience);
    const created = this.#createSession(txn);
    const closed = this.#closeSession(txn);
    // Move the zxid once, after the last part of a multi: a snapshot between the parts must not claim to
    // have them all.
    if (zxid > this.lastProcessedZxid) this.lastProcessedZxid = zxid;
    if (--this.#untilDigest <= 0) this.#logDigest(zxid);
    // Each field by name: this is several times as fast as `...`.
    return {
      zxid,
      type: header.type,
      err: effect.err,
      path: effect.path,
      stat: effect.stat,
      data: effect.data,
      results: effect.results,
      events: effect.events,
      createdSession: created,
      closedSession: closed,
      isDigestEqual: this.#compareDigest(txn),
    };
  }

  #logDigest(zxid: Zxid): void {
    const isBehind = counterOf(zxid) % DIGEST_INTERVAL;
    this.#untilDigest = DIGEST_INTERVAL - isBehind;
    if (isBehind !== 0) return;
    this.loggedDigests.push({ zxid, digest: this.#tree.digest });
    if (this.loggedDigests.length > DIGESTS_MAX) this.loggedDigests.shift();
  }

  #createSession({ header, txn }: Txn): SessionId | undefined {
    if (txn.type !== OpCode.createSession) return undefined;
    this.#sessions.set(header.clientId, txn.body.timeoutMs);
    return sessionIdFrom(header.clientId);
  }

  #closeSession({ header, txn }: Txn): SessionId | undefined {
    if (txn.type !== OpCode.closeSession) return undefined;
    this.#sessions.delete(header.clientId);
    return sessionIdFrom(header.clientId);
  }

  #compareDigest({ digest }: Txn): boolean | undefined {
    if (digest === undefined || digest.version !== DIGEST_VERSION) return undefined;
    return digest.treeDigest === this.#tree.digest;
  }

  #see(sessionId: bigint): void {
    // The first check keeps undefined out of the comparison. V8 would otherwise compile a slow one.
    if (this.#lastSeen !== undefined && sessionId === this.#lastSeen) return;
    this.#lastSeen = sessionId;
    const server = BigInt.asUintN(64, sessionId) >> 56n;
    const highest = this.#highestSessions.get(server);
    if (highest === undefined || BigInt.asUintN(64, sessionId) > BigInt.asUintN(64, highest)) {
      this.#highestSessions.set(server, sessionId);
    }
  }

  /** Session ids that must not be assigned again, nor any lower id of the same server. */
  sessionIdsSeen(): Iterable<bigint> {
    return this.#highestSessions.values();
  }

  /**
   * Fills /zookeeper/config as each server of an ensemble does at its start, without a
   * transaction: the node lies outside the digest and its stamps may differ between servers.
   */
  setConfigData(text: string, configVersion: bigint, wallMs: number): void {
    this.#tree.ensureConfig();
    const change = { version: -1, zxid: configVersion, timeMs: BigInt(wallMs) };
    this.#tree.setData(CONFIG_PATH, encoder.encode(text), change);
  }

  /** The members of the ensemble in /zookeeper/config. Undefined if the node has none. */
  members(): QuorumVerifier | undefined {
    const data = this.#tree.get(CONFIG_PATH)?.data;
    if (data === undefined || data === null || data.length === 0) return undefined;
    return tryParseQuorumVerifier(new TextDecoder().decode(data));
  }

  openSnapshot(): SnapshotView {
    const tree = this.#tree;
    const nodes = tree.openView();
    const sessions = [...this.#sessions];
    const acls = tree.aclEntries();
    const zxid = this.lastProcessedZxid;
    return {
      zxid,
      sessionCount: sessions.length,
      sessions,
      aclCount: acls.length,
      acls,
      nodes,
      // Upstream's digest belongs to a transaction, and before the first one there is none.
      treeDigest: zxid === ZXID_ZERO ? 0n : tree.digest,
      close: () => tree.closeView(),
    };
  }

  get isSnapshotOpen(): boolean {
    return this.#tree.isViewOpen;
  }

  /** Loads a snapshot into a new tree, so that a broken snapshot leaves the current state unchanged. */
  beginLoad(): SnapshotLoader {
    const tree = DataTree.toLoad(this.thresholds);
    const sessions = new Map<bigint, number>();
    let isOpen = true;
    return {
      session: (sessionId, timeoutMs) => {
        sessions.set(sessionId, timeoutMs);
      },
      acl: (key, acl) => tree.loadAcl(key, acl),
      node: (node) => tree.loadNode(node),
      encodedNode: (path, data, view, at, sum) => tree.loadEncodedNode(path, data, view, at, sum),
      finish: (zxid) => {
        assert(isOpen, 'a load finishes once');
        isOpen = false;
        tree.finishLoad();
        this.#replace(tree, sessions, zxidFrom(zxid));
      },
    };
  }

  /** Resets the database to a fresh tree. An open view still shows the old one. */
  clear(): void {
    this.#replace(DataTree.fresh(this.thresholds), new Map(), ZXID_ZERO);
  }

  #replace(tree: DataTree, sessions: ReadonlyMap<bigint, number>, zxid: Zxid): void {
    this.#tree = tree;
    this.#untilDigest = 0;
    this.#sessions.clear();
    for (const [sessionId, timeoutMs] of sessions) {
      this.#sessions.set(sessionId, timeoutMs);
      this.#see(sessionId);
    }
    for (const owner of tree.ephemeralOwners()) {
      if (ownerKind(owner) === 'session') this.#see(owner);
    }
    this.lastProcessedZxid = zxid;
  }
}
