/**
 * The leader: discovery, synchronization and broadcast of ZAB.
 *
 *   discovery        wait for accepted epochs of a quorum; save the new epoch (max + 1), then send it
 *   acknowledgement  wait until a quorum has accepted it; then save it as current epoch
 *   synchronization  bring each learner up to date, send NEWLEADER, wait for a quorum of ACKs
 *   broadcast        PROPOSAL → ACK of a quorum → COMMIT, in zxid order
 *
 * A change of the members is a proposal too. From this proposal on, until it is committed, each decision needs a quorum
 * of the old and one of the new members (see membership.ts). Its commit may name another server as the next leader.
 * Upstream: Leader, LearnerHandler.
 */

import { assert } from '../../../base/assert.ts';
import type { ConnectionEvent, ConnectionId } from '../../../base/core.ts';
import { OpCode, opName } from '../../../wire/client.ts';
import { ErrorCode } from '../../../wire/error-code.ts';
import { encode, long } from '../../../wire/jute.ts';
import { PacketType } from '../../../wire/quorum.ts';
import { EPOCH_MAX, epochOf, formatHex, type Zxid, zxidOf } from '../../../wire/zxid.ts';
import type { ClientPort } from '../clients/client-port.ts';
import type { ServingRole } from '../clients/serving.ts';
import { peerListenHost, type ServerAddress } from '../context/config.ts';
import type { CoreContext } from '../context/context.ts';
import type { Holdings } from '../context/holdings.ts';
import { HeartbeatTimer, Listener } from '../context/seam.ts';
import type { Membership } from '../membership/membership.ts';
import { membersOf } from '../pipeline/reconfig.ts';
import { type Request, requestKind } from '../pipeline/request.ts';
import type { QuorumVerifier } from '../quorum/quorum-verifier.ts';
import type { DecidedTxn, Replica } from '../replica/replica.ts';
import type { SessionTracker } from '../session/session-tracker.ts';
import { isSuccessor } from '../storage/replay.ts';
import { isRestored } from '../storage/restored-epoch.ts';
import { LeadershipCheck } from './leadership-check.ts';
import { type LeaderSide, LearnerHandler, proposalOf } from './learner-handler.ts';
import { LearnerSync, type SyncEnd } from './learner-sync.ts';
import { PacketConnection } from './packet-connection.ts';
import { Primary } from './primary.ts';
import { type Proposal, Proposals } from './proposal.ts';
import type { EndRole, Role } from './role.ts';

type Phase = 'discovery' | 'acknowledgement' | 'synchronization' | 'broadcast';

export class Leader implements Role, ServingRole, LeaderSide {
  readonly mode = 'leader';
  readonly #context: CoreContext;
  readonly #replica: Replica;
  readonly #clientPort: ClientPort;
  readonly #membership: Membership;
  readonly #onEnd: EndRole;
  readonly #onEstablished: (epoch: number) => void;
  /** All open connections of learners, in any phase. A sid has one at most. */
  readonly #handlers = new Map<ConnectionId, LearnerHandler>();
  /** Handlers of the learners that receive every PROPOSAL and COMMIT. */
  readonly #forwarding = new Set<LearnerHandler>();
  /** Handlers of the observers, which receive every INFORM. */
  readonly #observers = new Set<LearnerHandler>();
  readonly #sync: LearnerSync;
  readonly #leadership = new LeadershipCheck({
    ask: (round) => {
      for (const handler of [...this.#forwarding]) handler.askRound(round);
    },
    haveAnswered: (round) => {
      const answered = [...this.#forwarding].filter((one) => one.answeredRound === round);
      return this.#membership.containsQuorum([this.#sid, ...answered.map(({ sid }) => sid)]);
    },
  });
  /** By voter, this server included: the epoch that it had accepted before. Fixed once it holds a quorum. */
  readonly #acceptedEpochs = new Map<number, number>();
  /** Voters that have promised the new epoch to this leader, and whose history is not ahead of its own. */
  readonly #epochAcks = new Set<number>();
  /** Voters that have this leader's history and epoch on their disks. */
  readonly #newLeaderAcks = new Set<number>();
  /** Proposals that are not committed. They continue the applied transactions without a gap. */
  readonly #outstanding = new Proposals();
  /** The change of the members that this server has not saved yet. It does not acknowledge this proposal before. */
  #unsavedChange: Zxid | undefined;
  /** Learners that arrived during a change of the members. They are synchronized after its commit. */
  readonly #awaitingChange = new Set<LearnerHandler>();
  /** Requests that wait until the last change of the members is saved, in their order. */
  readonly #heldBack: Array<() => void> = [];
  /** Set when the members have changed so that another server has to lead. */
  #successor: number | undefined;
  /** Epoch and last zxid of this server's own history, as they were when it began to lead. */
  #historyEpoch = 0;
  #historyZxid = 0n as Zxid;
  /** Moves only forward, each time with a quorum. */
  #phase: Phase = 'discovery';
  /** Callbacks of the disk may still run after the end, and must do nothing. */
  #isEnded = false;
  /** The new epoch is on this disk as the accepted one, so learners may get it. */
  #isEpochSaved = false;
  /** The new epoch; 0 until a quorum has reported its accepted epochs. */
  #epoch = 0;
  /** Ticks since the start. The deadlines of learners count in them. */
  #tick = 0;
  /** Pings are sent twice in a tick. True between the first and the second time. */
  #isHalfTick = false;
  /** Ticks for which the log has had a backlog and completed no flush. */
  #stalledTicks = 0;
  /** Decides the writes. Set in the broadcast phase, unless this server is no longer a voter. */
  #primary: Primary | undefined;
  #unsubscribe: () => void = () => undefined;
  lastProposalSizeBytes = 0;
  minProposalSizeBytes = 0;
  maxProposalSizeBytes = 0;

  constructor(options: {
    readonly context: CoreContext;
    readonly replica: Replica;
    readonly clientPort: ClientPort;
    readonly membership: Membership;
    readonly onEnd: EndRole;
    readonly onEstablished: (epoch: number) => void;
  }) {
    this.#context = options.context;
    this.#replica = options.replica;
    this.#clientPort = options.clientPort;
    this.#membership = options.membership;
    this.#onEnd = options.onEnd;
    this.#onEstablished = options.onEstablished;
    this.#sync = new LearnerSync(this.#context, this.#replica, {
      mayBegin: (handler) => this.#mayBeginSync(handler),
      begin: (handler) => this.#beginSync(handler),
    });
  }

  get #sid(): number {
    return this.#context.config.sid;
  }

  get unapplied(): readonly DecidedTxn[] | undefined {
    if (this.#phase !== 'broadcast') return undefined;
    return this.#outstanding.all().map(({ decided }) => decided);
  }

  get holdings(): Holdings {
    const open = [...this.#handlers.values()];
    const served = [...this.#forwarding, ...this.#observers];
    return {
      ...this.#primary?.holdings,
      'bytes of proposals': this.#outstanding.sizeBytes,
      'requests behind a reconfiguration': this.#heldBack.length,
      'learners behind a reconfiguration': this.#awaitingChange.size,
      'closed learners': served.filter((one) => !open.includes(one)).length,
    };
  }

  get uncommittedBytes(): number {
    return this.#outstanding.sizeBytes;
  }

  get tracker(): SessionTracker | undefined {
    return this.#primary?.tracker;
  }

  start(): void {
    const { config } = this.#context;
    const self = this.#membership.active.members.get(this.#sid);
    if (self === undefined) {
      this.#end('leader-not-member', 'this server is not a member of its own configuration');
      return;
    }
    this.#historyEpoch = this.#replica.storage.currentEpoch;
    this.#historyZxid = this.#replica.storage.lastLogged;
    this.#listen(self);
    this.#unsubscribe = this.#replica.storage.onFlushed((zxid) => this.#flushed(zxid));
    this.#scheduleTick();
    const limitMs = config.initLimit * config.tickTimeMs;
    this.#context.setTimer('leader/init', limitMs, () =>
      this.#end('no-quorum', `no quorum within initLimit in the ${this.#phase} phase`),
    );
    this.#acceptedEpoch(this.#sid, this.#replica.storage.acceptedEpoch);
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

  #listen(own: ServerAddress): void {
    this.#context.listen(
      Listener.quorum,
      peerListenHost(this.#context.config, own),
      own.quorumPort,
    );
  }

  listenFailed(reason: string): void {
    this.#end('listen-failed', `the quorum port cannot be opened: ${reason}`);
  }

  handlerClosed(handler: LearnerHandler): void {
    this.#handlers.delete(handler.connection.id);
    this.#forwarding.delete(handler);
    this.#observers.delete(handler);
    this.#awaitingChange.delete(handler);
    // The followers leave when they know the next leader.
    if (this.#successor !== undefined && !this.#hasSyncedQuorum()) this.#resign();
  }

  // --- discovery -------------------------------------------------------------------------------

  /** A voter proposes server `sid` as the leader. It repeats its vote, so one that comes too early can be ignored. */
  rivalAppeared(sid: number, currentEpoch: number): void {
    if (this.#isEpochSaved && isRestored(currentEpoch, this.#replica.storage.currentEpoch)) {
      this.#end('restored', `other data was restored on server ${sid}`);
    }
  }

  learnerArrived(handler: LearnerHandler, acceptedEpoch: number): void {
    if (handler.sid === this.#sid) {
      handler.close('it has the id of the leader: check the myid files');
      return;
    }
    this.#context.trace('FollowerInfoReceived', { from: handler.sid, epoch: acceptedEpoch });
    handler.replaceAmong(this.#handlers.values());
    // The voter follows no older epoch, so it can join only after an election.
    const { sid } = handler;
    if (this.#isEpochSaved && acceptedEpoch > this.#epoch && this.#membership.hasVoter(sid)) {
      if (isRestored(acceptedEpoch, this.#epoch))
        this.#end('restored', `other data was restored on server ${sid}`);
      else this.#end('later-epoch', `server ${sid} has accepted epoch ${acceptedEpoch}`);
      return;
    }
    if (this.#isEpochSaved) handler.proposeEpoch(this.#epoch);
    else this.#acceptedEpoch(handler.sid, acceptedEpoch);
  }

  #acceptedEpoch(sid: number, epoch: number): void {
    if (this.#phase !== 'discovery' || this.#epoch !== 0) return;
    if (this.#membership.hasVoter(sid)) this.#acceptedEpochs.set(sid, epoch);
    const isComplete =
      this.#acceptedEpochs.has(this.#sid) &&
      this.#membership.containsQuorum(this.#acceptedEpochs.keys());
    if (!isComplete) return;
    this.#epoch = Math.max(...this.#acceptedEpochs.values()) + 1;
    if (this.#epoch > EPOCH_MAX) {
      this.#end(
        'epochs-used-up',
        `no epoch is left after ${EPOCH_MAX}: copy the data into a new ensemble`,
      );
      return;
    }
    // Save the epoch before sending it, so that no epoch is ever proposed twice.
    this.#replica.storage.saveAcceptedEpoch(this.#epoch, () => {
      if (this.#isEnded) return;
      this.#versionMembers(() => this.#proposeEpoch());
    });
  }

  /**
   * Where the members can change, their first list gets the version (new epoch, 0), so that later ones are newer. It
   * becomes active with this leader.
   */
  #versionMembers(done: () => void): void {
    const { latest, isChangeable } = this.#membership;
    if (isChangeable && latest.version === 0n) {
      this.#membership.propose(latest.withVersion(zxidOf(this.#epoch, 0)), done);
    } else done();
  }

  #proposeEpoch(): void {
    if (this.#isEnded) return;
    const { acceptedEpoch } = this.#replica.storage;
    assert(acceptedEpoch === this.#epoch, 'an epoch is on the disk before it is proposed', {
      acceptedEpoch,
      epoch: this.#epoch,
    });
    this.#isEpochSaved = true;
    this.#phase = 'acknowledgement';
    this.#context.trace('AcceptedEpochSaved', { epoch: this.#epoch });
    this.#context.trace('EpochProposed', { epoch: this.#epoch });
    for (const handler of this.#handlers.values()) {
      if (handler.phase === 'epoch') handler.proposeEpoch(this.#epoch);
    }
    this.#epochAcks.add(this.#sid);
    this.#checkEpochAcks();
  }

  epochAcked(handler: LearnerHandler, currentEpoch: number, lastZxid: Zxid): void {
    const { storage } = this.#replica;
    this.#context.trace('EpochAckReceived', {
      from: handler.sid,
      epoch: currentEpoch,
      zxid: lastZxid,
    });
    // -1 means that the learner had accepted this epoch before, perhaps from another leader. Its answer is
    // not a new promise and does not report the epoch of its history, so it must not count.
    if (currentEpoch !== -1) {
      // Once a quorum has accepted the epoch, a longer history elsewhere holds nothing committed: it is cut. In the model of ZAB
      // that begins when this server has saved the epoch.
      const isAhead =
        storage.currentEpoch !== this.#epoch &&
        (currentEpoch > this.#historyEpoch ||
          (currentEpoch === this.#historyEpoch && lastZxid > this.#historyZxid));
      if (isRestored(currentEpoch, this.#historyEpoch)) {
        this.#end('restored', `other data was restored on server ${handler.sid}`);
        return;
      }
      if (isAhead) {
        handler.close(
          `its history (epoch ${currentEpoch}, ${formatHex(lastZxid)}) is ahead of the leader's ` +
            `(epoch ${this.#historyEpoch}, ${formatHex(this.#historyZxid)})`,
        );
        return;
      }
      if (this.#membership.hasVoter(handler.sid) && lastZxid !== -1n) {
        this.#epochAcks.add(handler.sid);
      }
    }
    if (this.#phase === 'acknowledgement') this.#checkEpochAcks();
    else if (storage.currentEpoch === this.#epoch) this.#sync.synchronize(handler);
  }

  #checkEpochAcks(): void {
    if (this.#phase !== 'acknowledgement') return;
    if (!this.#membership.containsQuorum(this.#epochAcks)) return;
    this.#phase = 'synchronization';
    this.#replica.storage.saveCurrentEpoch(this.#epoch, () => {
      if (this.#isEnded) return;
      this.#context.trace('CurrentEpochSaved', { epoch: this.#epoch });
      this.#newLeaderAcks.add(this.#sid);
      for (const handler of [...this.#handlers.values()]) {
        if (handler.phase === 'syncing') this.#sync.synchronize(handler);
      }
      this.#checkNewLeaderAcks();
    });
  }

  // --- synchronization -------------------------------------------------------------------------

  #mayBeginSync(handler: LearnerHandler): boolean {
    if (this.#phase !== 'broadcast' || this.#membership.proposed === undefined) return true;
    // NEWLEADER would make the learner activate members that are not committed.
    this.#awaitingChange.add(handler);
    return false;
  }

  #beginSync(handler: LearnerHandler): SyncEnd {
    const { currentEpoch } = this.#replica.storage;
    assert(
      currentEpoch === this.#epoch,
      'a history is sent after a quorum has accepted the epoch',
      { currentEpoch, epoch: this.#epoch },
    );
    // The synchronization may remove transactions from the learner's disk that it has acknowledged. So
    // forget its acknowledgements; the learner sends them again.
    for (const { acks } of this.#outstanding.all()) acks.delete(handler.sid);
    if (handler.isObserver) this.#observers.add(handler);
    else this.#forwarding.add(handler);
    return {
      outstanding: this.#outstanding.all().map(({ decided }) => decided),
      newLeader: new TextEncoder().encode(this.#newLeaderConfig()),
    };
  }

  /** Members without a version are announced with the zxid (new epoch, 0), as upstream does. */
  #newLeaderConfig(): string {
    const { latest } = this.#membership;
    const { version } = latest;
    return latest.withVersion(version === 0n ? zxidOf(this.#epoch, 0) : version).toText();
  }

  newLeaderAcked(handler: LearnerHandler): void {
    this.#context.trace('NewLeaderAckReceived', { from: handler.sid });
    if (this.#membership.hasVoter(handler.sid)) this.#newLeaderAcks.add(handler.sid);
    if (this.#phase === 'broadcast') handler.activate();
    else this.#checkNewLeaderAcks();
    const { openRound } = this.#leadership;
    if (openRound !== undefined) handler.askRound(openRound);
  }

  #checkNewLeaderAcks(): void {
    if (this.#phase !== 'synchronization') return;
    if (!this.#newLeaderAcks.has(this.#sid)) return;
    if (!this.#membership.containsQuorum(this.#newLeaderAcks)) return;
    const { lastLogged } = this.#replica.storage;
    assert(
      lastLogged === this.#historyZxid,
      'a leader is established with the history that it was elected for',
      { lastLogged, historyZxid: this.#historyZxid },
    );
    this.#phase = 'broadcast';
    this.#context.cancelTimer('leader/init');
    const quorum = [...this.#newLeaderAcks].sort((a, b) => a - b);
    this.#context.trace('LeaderEstablished', { epoch: this.#epoch, quorum });
    this.#context.log('info', 'leading', { epoch: this.#epoch, quorum });
    this.#completeChange();
    if (this.#membership.isVoter) {
      const last = zxidOf(this.#epoch, 0);
      this.#primary = new Primary(
        this.#context,
        this.#replica,
        last,
        (request) => this.submitWrite(request),
        this,
      );
      this.#onEstablished(this.#epoch);
      if (this.#context.config.servesAsLeader) this.#clientPort.serve(this);
    }
    for (const handler of this.#handlers.values()) {
      if (handler.phase === 'acking') handler.activate();
    }
  }

  /**
   * The history of this leader is committed now, and with it a change of the members that an earlier leader had begun. If
   * this server is not a voter any more, its followers leave, and it ends with the next tick.
   */
  #completeChange(): void {
    const { proposed, isChangeable } = this.#membership;
    if (!isChangeable) return;
    const moves = proposed !== undefined && !this.#keepsAddress(proposed);
    if (proposed !== undefined) this.#activate(proposed);
    // The connected learners stay, but every other one will dial the new address.
    if (moves && this.#membership.isVoter) {
      this.#context.unlisten(Listener.quorum);
      this.#listen(this.#membership.own);
    }
    this.#replica.showMembers(this.#membership.active);
  }

  // --- broadcast -------------------------------------------------------------------------------

  submitWrite(request: Request): number | undefined {
    const primary = this.#primary;
    if (primary === undefined) return ErrorCode.ConnectionLoss;
    // Requests of a session that becomes known to all need it at once.
    if (request.type !== OpCode.createSession && this.#mustWait(request)) {
      this.#heldBack.push(() => this.#decide(primary, request));
      return undefined;
    }
    if (this.#endsEpoch(primary)) return undefined;
    const decided = primary.decide(request);
    if (decided === 'malformed') return ErrorCode.MarshallingError;
    this.#propose(decided, request);
    return undefined;
  }

  requested(handler: LearnerHandler, request: Request): void {
    if (this.#primary === undefined) return;
    const kind = requestKind(request.type, 'learner');
    if (kind !== 'sync' && kind !== 'write' && kind !== 'session') {
      handler.close(`a learner forwards no ${opName(request.type)}`);
      return;
    }
    if (this.#mustWait(request)) this.#heldBack.push(() => this.#forwarded(handler, request));
    else this.#forwarded(handler, request);
  }

  #forwarded(handler: LearnerHandler, request: Request): void {
    if (request.type === OpCode.sync) this.#syncRequested(handler);
    else if (this.#primary !== undefined) this.#decide(this.#primary, request);
  }

  /** The client waits for a transaction. So it gets one even if its request does not parse. */
  #decide(primary: Primary, request: Request): void {
    if (this.#endsEpoch(primary)) return;
    const decided = primary.decide(request);
    this.#propose(decided === 'malformed' ? primary.decideMalformed(request) : decided, request);
  }

  #endsEpoch({ isExhausted }: Primary): boolean {
    if (isExhausted) this.#end('zxids-used-up', 'the zxid counter of this epoch is used up');
    return isExhausted;
  }

  /**
   * The members of the last change must be in their file before the next change is in the log. Until then that request waits,
   * and all later ones behind it. While a change is not committed, another one is refused instead.
   */
  #mustWait({ type }: Request): boolean {
    if (this.#heldBack.length > 0) return true;
    const { isSaving, proposed } = this.#membership;
    if (type !== OpCode.reconfig || !isSaving || proposed !== undefined) return false;
    this.#membership.whenSaved(() => {
      // Requests that arrive meanwhile are handled in this loop too.
      for (const decide of this.#heldBack) if (!this.#isEnded) decide();
      this.#heldBack.length = 0;
    });
    return true;
  }

  #propose(decided: DecidedTxn, request: Request): void {
    const { zxid } = decided;
    const previous = this.#outstanding.newest?.decided.zxid ?? this.#replica.lastProcessed;
    assert(
      this.#phase === 'broadcast' && epochOf(zxid) === this.#epoch,
      'only the established leader of an epoch proposes in it',
      { zxid },
    );
    assert(isSuccessor(previous, zxid), 'proposals leave no gap', { previous, zxid });
    const proposal: Proposal = {
      decided,
      acks: new Set(),
      syncs: [],
      resumptions: [],
    };
    this.#outstanding.push(proposal);
    const isChange = decided.txn.header.type === OpCode.reconfig;
    if (isChange) this.#saveChange(decided);
    const sent = {
      zxid: decided.zxid,
      op: opName(request.type),
      session: request.sessionId,
      cxid: request.cxid,
    };
    this.#context.trace(
      'ProposalSent',
      isChange ? { ...sent, members: this.#membership.latest.toTraced() } : sent,
    );
    this.#context.metrics.counts.proposalCount++;
    this.#measure(decided.bytes.length);
    const packet = proposalOf(decided, this.#context);
    for (const handler of [...this.#forwarding]) handler.propose(decided.zxid, packet);
    // A learner that is closed here may have ended the role.
    if (!this.#isEnded) this.#replica.log(decided);
  }

  #measure(sizeBytes: number): void {
    const isFirst = this.maxProposalSizeBytes === 0;
    this.lastProposalSizeBytes = sizeBytes;
    this.minProposalSizeBytes = isFirst
      ? sizeBytes
      : Math.min(this.minProposalSizeBytes, sizeBytes);
    this.maxProposalSizeBytes = Math.max(this.maxProposalSizeBytes, sizeBytes);
  }

  /** Adds the leader's own acknowledgement to each transaction that is durable on its own disk. */
  #flushed(through: Zxid): void {
    if (this.#isEnded) return;
    this.#stalledTicks = 0;
    for (const proposal of this.#outstanding.all()) {
      const { zxid } = proposal.decided;
      if (zxid > through || zxid === this.#unsavedChange) break;
      if (proposal.acks.has(this.#sid)) continue;
      this.#context.trace('TxnFlushed', { zxid });
      proposal.acks.add(this.#sid);
    }
    this.#commitReady();
  }

  acked(handler: LearnerHandler, zxid: Zxid): void {
    const proposal = this.#outstanding.get(zxid);
    this.#context.trace('AckReceived', { zxid, from: handler.sid });
    if (proposal === undefined) return;
    proposal.acks.add(handler.sid);
    this.#commitReady();
  }

  #commitReady(): void {
    for (let proposal = this.#outstanding.oldest; proposal; proposal = this.#outstanding.oldest) {
      if (this.#isEnded || !this.#hasQuorum(proposal)) return;
      // Followers with faster disks could commit without end what this server still has to write.
      if (this.#replica.storage.isBacklogged && !proposal.acks.has(this.#sid)) return;
      this.#outstanding.removeOldest();
      this.#commit(proposal);
    }
  }

  /**
   * Proposals before a change of the members need no quorum of the new members. Those after a change that names another
   * leader are left to that one.
   */
  #hasQuorum({ acks, decided }: Proposal): boolean {
    if (this.#successor !== undefined) return false;
    const { active, proposed } = this.#membership;
    const isBefore = proposed === undefined || decided.zxid < proposed.version;
    return (isBefore ? active : this.#membership).containsQuorum(acks);
  }

  #commit(proposal: Proposal): void {
    const { decided } = proposal;
    const { lastProcessed, storage } = this.#replica;
    assert(isSuccessor(lastProcessed, decided.zxid), 'commits are in zxid order, without a gap', {
      lastProcessed,
      zxid: decided.zxid,
    });
    assert(decided.zxid <= storage.lastLogged, 'a leader commits only what it has logged', {
      zxid: decided.zxid,
    });
    this.#context.metrics.counts.commitCount++;
    if (this.#context.config.isTraced) {
      const acks = [...proposal.acks].sort((a, b) => a - b);
      this.#context.trace('ProposalCommitted', { zxid: decided.zxid, acks });
    }
    if (decided.txn.header.type === OpCode.reconfig) this.#commitChange(proposal);
    else {
      const packet = { type: PacketType.commit, zxid: decided.zxid };
      for (const handler of [...this.#forwarding]) handler.send(packet);
      for (const handler of this.#observers) handler.inform(decided.zxid, decided.bytes);
    }
    this.#primary?.applied(decided);
    this.#replica.apply(decided);
    for (const handler of proposal.syncs) handler.send({ type: PacketType.sync, zxid: 0n });
    for (const resume of proposal.resumptions) resume();
    if (decided.txn.header.type === OpCode.reconfig) this.#changeCommitted();
  }

  // --- change of the members -------------------------------------------------------------------

  get members(): Membership {
    return this.#membership;
  }

  /** Whether a quorum of `members` follows this leader and acknowledges proposals. An observer does not. */
  isQuorumSynced(members: QuorumVerifier): boolean {
    return members.containsQuorum(this.#syncedFollowers());
  }

  #saveChange({ txn, zxid }: DecidedTxn): void {
    assert(this.#membership.proposed === undefined, 'the members change one step at a time', {
      zxid,
    });
    this.#unsavedChange = zxid;
    this.#membership.propose(membersOf(txn), () => {
      this.#unsavedChange = undefined;
      this.#flushed(this.#replica.storage.lastFlushed);
    });
  }

  #commitChange({ decided, acks }: Proposal): void {
    const { txn, zxid, bytes } = decided;
    const members = membersOf(txn);
    const isSame = this.#keepsAddress(members);
    const successor = this.#chooseLeader(members, acks, isSame);
    const data = encode(long, BigInt(successor));
    for (const handler of [...this.#forwarding]) {
      handler.send({ type: PacketType.commitAndActivate, zxid, data });
    }
    for (const handler of [...this.#observers]) handler.inform(zxid, bytes, successor);
    this.#activate(members);
    if (successor !== this.#sid || !isSame) this.#successor = successor;
  }

  /** The change is applied too, so it is part of the history that a learner gets. */
  #changeCommitted(): void {
    if (this.#successor === this.#sid) this.#resign();
    if (this.#successor !== undefined) return;
    const awaiting = [...this.#awaitingChange];
    this.#awaitingChange.clear();
    for (const handler of awaiting) this.#sync.synchronize(handler);
    this.#leadership.advance();
  }

  #keepsAddress(members: QuorumVerifier): boolean {
    const { host, quorumPort } = this.#membership.own;
    const self = members.members.get(this.#sid);
    return self?.host === host && self.quorumPort === quorumPort;
  }

  /**
   * This server goes on to lead if it is still a voter at the same address. Otherwise the next leader is the new voter that
   * has acknowledged most of what was proposed. Without any, this server leads at its new address.
   */
  #chooseLeader(members: QuorumVerifier, acks: ReadonlySet<number>, isSame: boolean): number {
    const able = members.voters.filter((sid) => members.hasWeight(sid));
    let best = able.filter((sid) => sid !== this.#sid && acks.has(sid));
    if ((isSame && able.includes(this.#sid)) || best.length === 0) return this.#sid;
    for (const proposal of this.#outstanding.all()) {
      const better = best.filter((sid) => proposal.acks.has(sid));
      if (better.length === 0) break;
      best = better;
    }
    return best[0] as number;
  }

  #activate(members: QuorumVerifier): void {
    const { version, voters } = members;
    this.#membership.activate(members);
    this.#context.trace('MembersActivated', { version, voters: [...voters] });
    this.#context.log('info', 'the members have changed', { members: members.toText() });
  }

  #resign(): void {
    this.#end('handed-over', 'the members have changed, and another server leads', {
      successor: this.#successor,
    });
  }

  #syncRequested(handler: LearnerHandler): void {
    const newest = this.#outstanding.newest;
    if (newest === undefined) handler.send({ type: PacketType.sync, zxid: 0n });
    else newest.syncs.push(handler);
  }

  // --- clients ---------------------------------------------------------------------------------

  submitSync(): boolean {
    return false;
  }
  checkSession(request: Request): 'ok' | 'expired' | 'moved' {
    return this.#primary?.checkSession(request) ?? 'expired';
  }
  touch(sessionId: bigint, timeoutMs: number): boolean {
    return this.#primary?.touch(sessionId, timeoutMs) ?? false;
  }
  touched(sessionId: bigint, timeoutMs: number): void {
    this.#primary?.touch(sessionId, timeoutMs);
  }
  reopen(sessionId: bigint, timeoutMs: number, done: (isValid: boolean) => void): void {
    this.#resume(sessionId, timeoutMs, done);
  }
  revalidate(
    handler: LearnerHandler,
    sessionId: bigint,
    timeoutMs: number,
    done: (isValid: boolean) => void,
  ): void {
    this.#resume(sessionId, timeoutMs, done, handler);
  }

  /**
   * A resumed session sees the outcome of all its earlier writes:
   * - The session gets its new owner first, so writes that are still on their way from another server are refused.
   * - The answer follows the commit of all proposals. A learner receives both in this order.
   * - A quorum confirms this leader, because the session may have written through a later one.
   */
  #resume(
    sessionId: bigint,
    timeoutMs: number,
    done: (isValid: boolean) => void,
    via?: LearnerHandler,
  ): void {
    const move = (): void => {
      if (via?.isClosed === true) return;
      const isValid = this.#primary?.revalidate(sessionId, timeoutMs, via?.sid) ?? false;
      const answer = (): void => {
        if (this.#isEnded) return;
        // The client could send no ping while it waited.
        if (isValid) this.touch(sessionId, timeoutMs);
        done(isValid);
      };
      this.#afterCommits(() => this.#leadership.confirm(answer));
    };
    if (this.#heldBack.length > 0) this.#heldBack.push(move);
    else move();
  }

  #afterCommits(resume: () => void): void {
    const { newest } = this.#outstanding;
    if (newest === undefined) resume();
    else newest.resumptions.push(resume);
  }

  roundAnswered(): void {
    this.#leadership.advance();
  }

  // --- liveness --------------------------------------------------------------------------------

  #scheduleTick(): void {
    this.#context.setTimer(HeartbeatTimer.leader, this.#context.config.tickTimeMs / 2, () =>
      this.#onTick(),
    );
  }

  #onTick(): void {
    if (this.#isEnded) return;
    this.#isHalfTick = !this.#isHalfTick;
    if (!this.#isHalfTick) {
      this.#tick++;
      if (this.#phase === 'broadcast' && !this.#hasSyncedQuorum()) {
        this.#end('quorum-lost', 'not enough synced followers for a quorum');
        return;
      }
      if (
        this.#replica.storage.isBacklogged &&
        ++this.#stalledTicks > this.#context.config.syncLimit
      ) {
        this.#end(
          'disk-stalled',
          'writes wait for the disk of this server, which has flushed none within syncLimit',
        );
        return;
      }
    }
    const lastProposed = this.#primary?.lastZxid ?? zxidOf(this.#epoch, 0);
    for (const handler of [...this.#handlers.values()]) handler.ping(lastProposed);
    this.#scheduleTick();
  }

  #hasSyncedQuorum(): boolean {
    return this.#membership.containsQuorum(this.#syncedFollowers());
  }

  /** With this server. */
  #syncedFollowers(): number[] {
    const synced = [this.#sid];
    for (const handler of this.#handlers.values()) {
      if (!handler.isObserver && handler.isSynced(this.#tick)) synced.push(handler.sid);
    }
    return synced;
  }

  get syncedFollowerCount(): number {
    return this.#countSynced(({ isObserver }) => !isObserver);
  }
  get syncedObserverCount(): number {
    return this.#countSynced(({ isObserver }) => isObserver);
  }
  /** Followers that this server does not know as voters, because their own file lists them as such. */
  get syncedNonVotingFollowerCount(): number {
    return this.#countSynced(
      ({ isObserver, sid }) => !isObserver && !this.#membership.active.isVoter(sid),
    );
  }
  #countSynced(isCounted: (handler: LearnerHandler) => boolean): number {
    const handlers = [...this.#handlers.values()];
    return handlers.filter((one) => one.isSynced(this.#tick) && isCounted(one)).length;
  }
  /** Sync requests that wait for the commit of a proposal. */
  get pendingSyncCount(): number {
    let count = 0;
    for (const { syncs } of this.#outstanding.all()) count += syncs.length;
    return count;
  }
  get learnerCount(): number {
    return this.#handlers.size;
  }

  #end(...why: Parameters<EndRole>): void {
    if (this.#isEnded) return;
    this.stop();
    this.#onEnd(...why);
  }

  stop(): void {
    this.#isEnded = true;
    this.#context.cancelTimer('leader/init');
    this.#context.cancelTimer(HeartbeatTimer.leader);
    this.#sync.stop();
    this.#context.unlisten(Listener.quorum);
    this.#primary?.stop();
    this.#unsubscribe();
    for (const handler of [...this.#handlers.values()]) handler.close('the leader stops leading');
  }
}
