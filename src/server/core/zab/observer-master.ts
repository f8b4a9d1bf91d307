/**
 * The part of a follower that observers follow, so that the leader need not send them every transaction. It has the leader's end of
 * their connections, on the port `observerMasterPort`. Its epoch is that of the follower, and its history what the follower
 * has applied. It passes the requests of the observers on to the leader, for which they come from this follower.
 * Upstream: ObserverMaster.
 */
import type { ConnectionEvent, ConnectionId } from '../../../base/core.ts';
import { OpCode, opName } from '../../../wire/client.ts';
import { PacketType } from '../../../wire/quorum.ts';
import { epochOf, formatHex, type Zxid, zxidOf } from '../../../wire/zxid.ts';
import { peerListenHost, type ServerAddress } from '../context/config.ts';
import type { CoreContext } from '../context/context.ts';
import { HeartbeatTimer, Listener } from '../context/seam.ts';
import type { Membership } from '../membership/membership.ts';
import { type Request, requestKind } from '../pipeline/request.ts';
import type { DecidedTxn, Replica } from '../replica/replica.ts';
import type { LeaderRequests } from './leader-requests.ts';
import { type LeaderSide, LearnerHandler } from './learner-handler.ts';
import { LearnerSync } from './learner-sync.ts';
import { PacketConnection } from './packet-connection.ts';

const TIMER = HeartbeatTimer.observerMaster;

/** Chooses the server from which a learner gets the history. It outlives the learner's roles. */
export class MasterChoice {
  #last: number | undefined;

  /**
   * With `observerMasterPort`, an observer takes the followers in turn, from a random one on. So it does not wait twice in a row for one
   * that is down. Other learners take `leader`.
   */
  next(
    { config, prng }: CoreContext,
    membership: Membership,
    leader: number,
  ): ServerAddress | undefined {
    const { observerMasterPort: quorumPort } = config;
    const { active, isObserver } = membership;
    const followers = active.voters.filter((sid) => sid !== leader);
    if (!isObserver || quorumPort === undefined || followers.length === 0)
      return membership.find(leader);
    const place = followers.indexOf(this.#last ?? leader);
    this.#last = place < 0 ? prng.pick(followers) : followers[(place + 1) % followers.length];
    return { ...(active.members.get(this.#last as number) as ServerAddress), quorumPort };
  }
}

export class ObserverMaster implements LeaderSide {
  readonly #context: CoreContext;
  readonly #replica: Replica;
  readonly #membership: Membership;
  readonly #requests: LeaderRequests;
  readonly #epoch: number;
  readonly #sync: LearnerSync;
  readonly #handlers = new Map<ConnectionId, LearnerHandler>();
  /** Handlers of the observers that receive every INFORM. */
  readonly #observers = new Set<LearnerHandler>();
  #halfTicks = 0;

  constructor(
    context: CoreContext,
    replica: Replica,
    membership: Membership,
    requests: LeaderRequests,
    epoch: number,
  ) {
    this.#context = context;
    this.#replica = replica;
    this.#membership = membership;
    this.#requests = requests;
    this.#epoch = epoch;
    this.#sync = new LearnerSync(this.#context, this.#replica, {
      mayBegin: () => true,
      begin: (handler) => {
        this.#observers.add(handler);
        return { outstanding: [], newLeader: this.#members() };
      },
    });
    requests.acceptObservers();
    this.#listen();
    this.#scheduleTick();
  }

  /** A follower does not listen on the quorum port, so this is its only port for learners. */
  #listen(): void {
    const { config } = this.#context;
    const host = peerListenHost(config, this.#membership.own);
    this.#context.listen(Listener.quorum, host, config.observerMasterPort ?? 0);
  }

  hostChanged(): void {
    this.#context.unlisten(Listener.quorum);
    this.#listen();
  }

  #members(): Uint8Array {
    const { active } = this.#membership;
    const version = active.version === 0n ? zxidOf(this.#epoch, 0) : active.version;
    return new TextEncoder().encode(active.withVersion(version).toText());
  }

  get #tick(): number {
    return Math.floor(this.#halfTicks / 2);
  }

  // --- connections -----------------------------------------------------------------------------

  owns(connection: ConnectionId): boolean {
    return this.#handlers.has(connection);
  }

  accepted(connection: ConnectionId): void {
    const packets = new PacketConnection(this.#context, connection);
    const handler = new LearnerHandler(this.#context, this, packets, {
      configVersion: this.#membership.latest.version,
      currentTick: () => this.#tick,
    });
    this.#handlers.set(connection, handler);
  }

  handle(event: ConnectionEvent): void {
    this.#handlers.get(event.connection)?.handle(event);
  }

  handlerClosed(handler: LearnerHandler): void {
    this.#handlers.delete(handler.connection.id);
    this.#observers.delete(handler);
  }

  // --- synchronization -------------------------------------------------------------------------

  learnerArrived(handler: LearnerHandler): void {
    if (!handler.isObserver) {
      handler.close('only an observer can follow a follower');
      return;
    }
    // A late write on an older connection would pass for one of a session that was resumed on the new connection.
    handler.replaceAmong(this.#handlers.values());
    handler.proposeEpoch(this.#epoch);
  }

  epochAcked(handler: LearnerHandler, _epoch: number, lastZxid: Zxid): void {
    const { lastProcessed } = this.#replica;
    // It has followed a faster server of this epoch. To cut it back would take back what its clients have read.
    if (epochOf(lastZxid) === this.#epoch && lastZxid > lastProcessed) {
      handler.close(`it has ${formatHex(lastZxid)}, and this follower ${formatHex(lastProcessed)}`);
    } else this.#sync.synchronize(handler);
  }

  newLeaderAcked(handler: LearnerHandler): void {
    handler.activate();
  }

  // --- broadcast -------------------------------------------------------------------------------

  /** Sends an applied transaction to the observers. `successor`: see `LearnerHandler.inform`. */
  inform({ zxid, bytes, txn }: DecidedTxn, successor?: number): void {
    if (txn.header.type === OpCode.closeSession) this.#requests.sessionEnded(txn.header.clientId);
    for (const handler of [...this.#observers]) handler.inform(zxid, bytes, successor);
  }

  /** Observers acknowledge nothing but NEWLEADER. */
  acked(): void {}

  requested(handler: LearnerHandler, request: Request): void {
    const kind = requestKind(request.type, 'learner');
    if (kind === 'sync') {
      const answered = (): void => handler.send({ type: PacketType.sync, zxid: 0n });
      this.#requests.sync(request, answered);
    } else if (kind === 'write' || kind === 'session') this.#requests.forward(request, handler.sid);
    else handler.close(`a learner forwards no ${opName(request.type)}`);
  }

  touched(sessionId: bigint, timeoutMs: number): void {
    this.#requests.touch(sessionId, timeoutMs);
  }

  revalidate(
    handler: LearnerHandler,
    sessionId: bigint,
    timeoutMs: number,
    done: (isValid: boolean) => void,
  ): void {
    this.#requests.revalidate(sessionId, timeoutMs, done, handler.sid);
  }

  #scheduleTick(): void {
    this.#context.setTimer(TIMER, this.#context.config.tickTimeMs / 2, () => {
      this.#halfTicks++;
      for (const handler of [...this.#handlers.values()]) handler.ping(this.#replica.lastProcessed);
      this.#scheduleTick();
    });
  }

  stop(): void {
    this.#context.cancelTimer(TIMER);
    this.#context.unlisten(Listener.quorum);
    this.#sync.stop();
    for (const handler of [...this.#handlers.values()])
      handler.close('the follower stops following');
  }
}
