/**
 * Turns write requests into transactions. This runs only where writes are ordered (leader, standalone), one
 * request at a time, in the order of the zxids. A request that fails its checks becomes an error
 * transaction with a zxid of its own, so that all servers answer and count alike.
 * Upstream: PrepRequestProcessor.
 */

import { CreateSessionTxn, OpCode, ReconfigRequest } from '../../../wire/client.ts';
import { ErrorCode } from '../../../wire/error-code.ts';
import {
  DIGEST_VERSION,
  encodeTxn,
  type SubTxn,
  type Txn,
  type TxnBody,
} from '../../../wire/txn.ts';
import type { Zxid } from '../../../wire/zxid.ts';
import { asSuperUser } from '../access/acl.ts';
import type { Holdings } from '../context/holdings.ts';
import type { Database } from '../tree/database.ts';
import { stampOf } from '../tree/future-stat.ts';
import { type Decision, decide, type RequestContext, recordDeletions } from './decide.ts';
import { type Operation, readMulti, readOperation, tryDecode } from './operation.ts';
import { type FutureNode, OutstandingChanges } from './outstanding-changes.ts';
import type { QuotaCheck } from './quota-check.ts';
import { decideReconfig, type ReconfigRules } from './reconfig.ts';
import type { Origin, Request } from './request.ts';

/** `local`: only the server of the request knows the session. It may write, but own no node. */
export type SessionCheck = (
  sessionId: bigint,
  origin: Origin,
) => 'ok' | 'expired' | 'moved' | 'local';

export type Prepared =
  /** `bytes` is the transaction as it is logged and sent. */
  | { readonly txn: Txn; readonly bytes: Uint8Array }
  /** The session has moved to another server: its old connection is closed, no zxid is taken. */
  | { readonly moved: true }
  /** The body doesn't parse: marshalling error, no zxid is taken. */
  | { readonly malformed: true };

/** Features that the configuration turns on. */
export interface PrepFeatures {
  /** Schemes that ACLs may name beside those that every server has: `sasl`, `x509`. */
  readonly schemes: ReadonlySet<string>;
  /** Undefined: the members of the ensemble cannot be changed. */
  readonly reconfig: ReconfigRules | undefined;
  /** Nodes may have a TTL. */
  readonly hasTtlNodes: boolean;
  readonly skipsAcl: boolean;
  readonly exceedsQuota: QuotaCheck;
}

const noFeatures: PrepFeatures = {
  schemes: new Set(),
  reconfig: undefined,
  hasTtlNodes: false,
  skipsAcl: false,
  exceedsQuota: () => false,
};

export class Prep {
  readonly #database: Database;
  readonly #changes: OutstandingChanges;
  readonly #checkSession: SessionCheck;
  readonly #features: PrepFeatures;
  /** Sessions whose closing is decided but not applied, with its zxid. The earliest are first. */
  readonly #closing = new Map<bigint, bigint>();
  /** Many requests come in the same millisecond, and a bigint is slow to make. */
  #time = { wallMs: 0, long: 0n };

  constructor(
    database: Database,
    checkSession: SessionCheck,
    features: Partial<PrepFeatures> = {},
  ) {
    this.#database = database;
    this.#changes = new OutstandingChanges(database);
    this.#checkSession = checkSession;
    this.#features = { ...noFeatures, ...features };
  }

  /** Pending changes of nodes that are decided and not applied. */
  get outstandingCount(): number {
    return this.#changes.count;
  }

  get holdings(): Holdings {
    return { ...this.#changes.holdings, 'closing sessions': this.#closing.size };
  }

  /** Returns a node as it will be when all decided transactions are applied. */
  futureNode(path: string): FutureNode | undefined {
    return this.#changes.get(path);
  }

  /** `zxid` is taken if, and only if, a transaction comes back. */
  prepare(request: Request, zxid: Zxid, wallMs: number): Prepared {
    this.#changes.mark();
    // All parts of a multi ask, and the answer cannot change between them.
    let refusal: number | undefined;
    if (wallMs !== this.#time.wallMs) this.#time = { wallMs, long: BigInt(wallMs) };
    const timeMs = this.#time.long;
    const context: RequestContext = {
      changes: this.#changes,
      zxid,
      timeMs,
      stamp: stampOf(zxid, timeMs),
      sessionId: request.sessionId,
      authinfo: this.#features.skipsAcl ? asSuperUser(request.authinfo) : request.authinfo,
      schemes: this.#features.schemes,
      hasTtlNodes: this.#features.hasTtlNodes,
      exceedsQuota: this.#features.exceedsQuota,
      checkSession: (isOwner = false) => {
        refusal ??= this.#sessionError(request);
        return refusal === ErrorCode.EphemeralOnLocalSession && !isOwner ? ErrorCode.Ok : refusal;
      },
    };
    const body = this.#decide(context, request);
    if (body === undefined) return { malformed: true };
    if (body === ErrorCode.SessionMoved) return { moved: true };
    const txn: TxnBody = typeof body === 'number' ? errorPart(body) : body;
    if (txn.type === OpCode.closeSession) {
      this.#closing.delete(request.sessionId);
      this.#closing.set(request.sessionId, zxid);
    }
    return this.#complete(context, request, txn);
  }

  #complete(
    { zxid, timeMs }: RequestContext,
    { sessionId, cxid }: Request,
    body: TxnBody,
  ): Prepared {
    const header = { clientId: sessionId, cxid, zxid, time: timeMs, type: body.type };
    const digest = { version: DIGEST_VERSION, treeDigest: this.#changes.digest };
    const txn = body.type === OpCode.error ? { header, txn: body } : { header, txn: body, digest };
    return { txn, bytes: encodeTxn(txn) };
  }

  /** Returns a transaction, an error code, or undefined if the body does not parse. */
  #decide(context: RequestContext, request: Request): TxnBody | number | undefined {
    const { type, body, origin } = request;
    switch (type) {
      case OpCode.createSession: {
        const session = tryDecode(CreateSessionTxn, body);
        return session === undefined ? undefined : { type, body: session };
      }
      case OpCode.closeSession:
        return { type, body: { paths: this.#closeSession(context) } };
      case OpCode.reconfig: {
        const { reconfig } = this.#features;
        if (reconfig !== undefined) return decideReconfig(context, reconfig, body);
        return tryDecode(ReconfigRequest, body) && ErrorCode.ReconfigDisabled;
      }
      case OpCode.multi: {
        const operations = readMulti(body, this.#database.tree);
        return operations === undefined ? undefined : this.#decideMulti(context, operations);
      }
      case OpCode.check:
        return ErrorCode.Unimplemented;
      case OpCode.deleteContainer:
        if (origin.kind !== 'internal') return ErrorCode.Unimplemented;
        if (request.isStillDue?.() === false) return ErrorCode.BadVersion;
        break;
      default:
    }
    const operation = readOperation(type, body, this.#database.tree);
    return operation === undefined ? undefined : decide(context, operation);
  }

  #sessionError({ sessionId, origin }: Request): number {
    if (origin.kind === 'internal') return ErrorCode.Ok;
    if (this.#closing.size > 0 && this.#closing.has(sessionId)) return ErrorCode.SessionExpired;
    switch (this.#checkSession(sessionId, origin)) {
      case 'ok':
        return ErrorCode.Ok;
      case 'expired':
        return ErrorCode.SessionExpired;
      case 'moved':
        return ErrorCode.SessionMoved;
      case 'local':
        return ErrorCode.EphemeralOnLocalSession;
    }
  }

  /**
   * Decides a multi: all of its parts happen, or none. The parts share zxid and time, and each part sees
   * the changes of the earlier ones. If a part fails, all recorded changes are taken back, including the
   * parents' counters. The transaction keeps the earlier parts as they are. Its error parts make every
   * server apply none of them.
   */
  #decideMulti(context: RequestContext, operations: readonly Operation[]): TxnBody | number {
    const parts: SubTxn[] = [];
    let isFailed = false;
    for (const operation of operations) {
      const decision: Decision = isFailed
        ? ErrorCode.RuntimeInconsistency
        : decide(context, operation);
      if (typeof decision !== 'number') {
        // Before 3.8.2, Apache's servers cannot apply a create2 in a multi, and skip the whole multi (ZOOKEEPER-4026).
        const isCreate2 = decision.type === OpCode.create2;
        parts.push(isCreate2 ? { ...decision, type: OpCode.create } : decision);
        continue;
      }
      if (!isFailed) this.#changes.rollback();
      if (decision === ErrorCode.SessionMoved) return decision;
      isFailed = true;
      parts.push(errorPart(decision));
    }
    return { type: OpCode.multi, body: parts };
  }

  /**
   * Deletes the session's ephemerals in the future tree, applied or still pending, except those that are
   * already being deleted.
   */
  #closeSession(context: RequestContext): string[] {
    const listed: string[] = [];
    let sizeBytes = 0;
    const paths = this.#changes.ephemeralsOf(context.sessionId);
    recordDeletions(context, paths);
    for (const path of paths) {
      // A UTF-16 unit of a path takes at most three bytes.
      sizeBytes += 4 + path.length * 3;
      if (sizeBytes <= this.#database.thresholds.closeListBytes) listed.push(path);
    }
    return listed;
  }

  /** The database holds the transactions up to `zxid`. */
  applied(zxid: Zxid): void {
    this.#changes.applied(zxid);
    for (const [sessionId, closedAt] of this.#closing) {
      if (closedAt > zxid) break;
      this.#closing.delete(sessionId);
    }
  }

  /** Forgets all pending changes, so that only the database counts. */
  reset(): void {
    this.#changes.reset();
    this.#closing.clear();
  }
}

function errorPart(err: number): SubTxn {
  return { type: OpCode.error, body: { err } };
}
