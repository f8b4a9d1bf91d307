/**
 * The work of the one server that orders writes (the leader, or a standalone server). It turns requests
 * into transactions against pending changes, numbers them, and decides which sessions are alive.
 * Upstream: PrepRequestProcessor, LeaderSessionTracker, ZooKeeperServer.expire.
 */

import { OpCode } from '../../../wire/client.ts';
import { ErrorCode } from '../../../wire/error-code.ts';
import { intAt } from '../../../wire/jute.ts';
import { encodeTxn, type Txn } from '../../../wire/txn.ts';
import {
  COUNTER_MAX,
  epochOf,
  formatHex,
  nextZxid,
  type Zxid,
  zxidOf,
} from '../../../wire/zxid.ts';
import { optionalSchemes } from '../context/config.ts';
import type { CoreContext } from '../context/context.ts';
import type { Holdings } from '../context/holdings.ts';
import { thresholdsOf } from '../context/thresholds.ts';
import { ContainerCheck } from '../pipeline/container-check.ts';
import { Prep, type SessionCheck } from '../pipeline/prep.ts';
import { quotaCheck } from '../pipeline/quota-check.ts';
import type { LeadingEnsemble } from '../pipeline/reconfig.ts';
import type { Request } from '../pipeline/request.ts';
import type { DecidedTxn, Replica } from '../replica/replica.ts';
import { type SessionOwner, SessionTracker } from '../session/session-tracker.ts';
import { ownerKind } from '../tree/znode.ts';

export class Primary {
  readonly tracker: SessionTracker;
  readonly #context: CoreContext;
  readonly #replica: Replica;
  readonly #prep: Prep;
  readonly #submit: (request: Request) => void;
  readonly #containers: ContainerCheck;
  /** Sessions that ended lately, by the time until which their last requests may still arrive. */
  readonly #ended = new Map<bigint, number>();
  #lastZxid: Zxid;
  #lastOfEpoch: Zxid;
  #isActive = true;

  /**
   * `lastZxid` is the zxid before the first one that will be assigned. `ensemble` is the leader that uses this object; a
   * standalone server has none.
   */
  constructor(
    context: CoreContext,
    replica: Replica,
    lastZxid: Zxid,
    submit: (request: Request) => void,
    ensemble?: LeadingEnsemble,
  ) {
    const { reconfig } = context.config;
    this.#context = context;
    this.#replica = replica;
    this.#lastZxid = lastZxid;
    this.#lastOfEpoch = this.#lastOf(epochOf(lastZxid));
    this.#submit = submit;
    this.tracker = new SessionTracker(context.config.tickTimeMs, () => this.#scheduleExpiry());
    // Every known session starts with a full timeout, because clients could not reach it while there was no
    // leader.
    for (const [sessionId, timeoutMs] of replica.database.sessions) {
      this.tracker.add(sessionId, timeoutMs, context.now());
    }
    // An old fuzzy snapshot may contain ephemerals of unknown sessions. Such a session expires like any
    // other, in a transaction that every server applies.
    for (const owner of replica.database.tree.ephemeralOwners()) {
      if (ownerKind(owner) !== 'session' || replica.database.sessions.has(owner)) continue;
      this.tracker.add(owner, context.config.minSessionTimeoutMs, context.now());
    }
    this.#prep = new Prep(
      replica.database,
      (sessionId, origin) => this.#checkSession(sessionId, origin),
      {
        schemes: optionalSchemes(context.config),
        reconfig: reconfig && { minVoters: reconfig.minVoters, ensemble },
        hasTtlNodes: context.config.hasTtlNodes,
        skipsAcl: context.config.skipsAcl === true,
        exceedsQuota: quotaCheck(context, () => replica.database.tree),
      },
    );
    this.#containers = new ContainerCheck(context, {
      tree: () => replica.database.tree,
      future: (path) => this.#prep.futureNode(path),
      submit,
    });
    this.#scheduleExpiry();
  }

  get lastZxid(): Zxid {
    return this.#lastZxid;
  }
  /** The counter of the zxid is used up: the next transaction needs a new epoch. */
  get isExhausted(): boolean {
    return this.#lastZxid >= this.#lastOfEpoch;
  }

  get holdings(): Holdings {
    return {
      ...this.#prep.holdings,
      'tracked sessions that the database lacks':
        this.tracker.count - this.#replica.database.sessions.size,
    };
  }

  /** Only for a standalone server. A leader has to be elected for its epoch. */
  beginEpoch(): void {
    const epoch = epochOf(this.#lastZxid) + 1;
    this.#lastZxid = zxidOf(epoch, 0);
    this.#lastOfEpoch = this.#lastOf(epoch);
  }

  #lastOf(epoch: number): Zxid {
    return zxidOf(epoch, this.#context.config.txnsPerEpoch ?? COUNTER_MAX);
  }

  /**
   * Decides a write. A request that fails its checks becomes an error transaction, which takes a zxid like
   * any other; one that does not even parse takes none (`malformed`).
   */
  decide(request: Request): DecidedTxn | 'malformed' {
    const { now, wallMs } = { now: this.#context.now(), wallMs: this.#context.wallMs() };
    if (request.type === OpCode.createSession && request.body.length >= 4) {
      this.tracker.add(request.sessionId, intAt(request.body, 0), now);
      this.tracker.setOwner(request.sessionId, ownerOf(request.origin));
      this.#scheduleExpiry();
    }
    const zxid = nextZxid(this.#lastZxid);
    const prepared = this.#prep.prepare(request, zxid, wallMs);
    if ('malformed' in prepared) return 'malformed';
    const txn = 'moved' in prepared ? movedTxn(request, zxid, wallMs) : prepared.txn;
    this.#lastZxid = zxid;
    if (txn.header.type === OpCode.closeSession) {
      this.tracker.setClosing(request.sessionId);
      if (request.origin.kind === 'internal') this.#reportExpiry(request.sessionId);
    }
    return { zxid, txn, bytes: 'bytes' in prepared ? prepared.bytes : encodeTxn(txn) };
  }

  /**
   * Decides a request of a learner that does not parse. The learner waits for an answer, so the request
   * takes a zxid.
   */
  decideMalformed(request: Request): DecidedTxn {
    const zxid = nextZxid(this.#lastZxid);
    this.#lastZxid = zxid;
    const txn = errorTxn(request, zxid, this.#context.wallMs(), ErrorCode.MarshallingError);
    return { zxid, txn, bytes: encodeTxn(txn) };
  }

  applied(decided: DecidedTxn): void {
    this.#prep.applied(decided.zxid);
    if (decided.txn.header.type === OpCode.closeSession) {
      this.tracker.remove(decided.txn.header.clientId);
      if (this.#context.config.localSessions !== 'none') {
        this.#rememberEnd(decided.txn.header.clientId);
      }
    }
  }

  /** Learners forward requests of a session until they have applied its end. Such a session must not look like a local one. */
  #rememberEnd(sessionId: bigint): void {
    const { tickTimeMs, initLimit, syncLimit } = this.#context.config;
    const now = this.#context.now();
    for (const [ended, untilMs] of this.#ended) {
      if (untilMs > now) break;
      this.#ended.delete(ended);
    }
    this.#ended.set(sessionId, now + 2 * (initLimit + syncLimit) * tickTimeMs);
  }

  #checkSession(sessionId: bigint, origin: Request['origin']): ReturnType<SessionCheck> {
    const check = this.tracker.checkSession(sessionId, ownerOf(origin));
    if (check !== 'expired' || this.#context.config.localSessions === 'none') return check;
    const isKnown = this.tracker.has(sessionId) || this.#ended.has(sessionId);
    return isKnown ? check : 'local';
  }

  touch(sessionId: bigint, timeoutMs: number): boolean {
    return this.tracker.touch(sessionId, timeoutMs, this.#context.now());
  }

  checkSession(request: Request): 'ok' | 'expired' | 'moved' {
    const check = this.#checkSession(request.sessionId, request.origin);
    return check === 'local' ? 'ok' : check;
  }

  /**
   * A client reconnects to its session, here or through `learner` (a sid). Returns false if the session has
   * expired; otherwise the session changes its owner.
   */
  revalidate(sessionId: bigint, timeoutMs: number, learner?: number): boolean {
    const isValid = this.touch(sessionId, timeoutMs);
    if (isValid) this.tracker.setOwner(sessionId, learner ?? 'local');
    this.#context.trace('SessionRevalidated', {
      session: sessionId,
      valid: isValid,
      via: learner ?? this.#context.config.sid,
      lastDecided: this.#lastZxid,
    });
    return isValid;
  }

  /** Only once its end is decided: a leader that has to step down instead leaves the session to the next one. */
  #reportExpiry(sessionId: bigint): void {
    this.#context.metrics.counts.staleSessionsExpired++;
    this.#context.log('info', 'session expired', { session: formatHex(sessionId) });
    this.#context.trace('SessionExpired', { session: sessionId });
  }

  #scheduleExpiry(): void {
    if (!this.#isActive) return;
    const deadline = this.tracker.nextDeadline();
    if (deadline === undefined) return;
    this.#context.setTimer('session/expiry', deadline - this.#context.now(), () => this.#expire());
  }

  #expire(): void {
    if (!this.#isActive) return;
    const { expiryBatch } = thresholdsOf(this.#context.config);
    for (const sessionId of this.tracker.expired(this.#context.now(), expiryBatch)) {
      this.#submit({
        origin: { kind: 'internal' },
        sessionId,
        cxid: 0,
        type: OpCode.closeSession,
        body: new Uint8Array(0),
        authinfo: [],
      });
    }
    this.#scheduleExpiry();
  }

  stop(): void {
    this.#isActive = false;
    this.#context.cancelTimer('session/expiry');
    this.#containers.stop();
  }
}

/**
 * Names the server through which a request came. A write that comes through another server than the owner
 * of its session is "moved".
 */
function ownerOf(origin: Request['origin']): SessionOwner {
  return origin.kind === 'learner' ? origin.sid : origin.kind;
}

function movedTxn(request: Request, zxid: Zxid, wallMs: number): Txn {
  return errorTxn(request, zxid, wallMs, ErrorCode.SessionMoved);
}

function errorTxn(request: Request, zxid: Zxid, wallMs: number, err: number): Txn {
  return {
    header: {
      clientId: request.sessionId,
      cxid: request.cxid,
      zxid,
      time: BigInt(wallMs),
      type: OpCode.error,
    },
    txn: { type: OpCode.error, body: { err } },
  };
}
