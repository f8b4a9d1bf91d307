/**
 * The follower: the learner's end of discovery, synchronization and broadcast. An observer is a follower
 * without a vote. After its synchronization it receives only committed transactions (INFORM), which it logs
 * and applies at once. It acknowledges none, because no quorum counts it.
 *
 * At NEWLEADER the order of the steps matters. A wrong order has caused several data losses upstream
 * (ZOOKEEPER-3911, 4643, 4646, 4785).
 * 1. The follower makes the leader's history (snapshot, log) durable on its own disk.
 * 2. It saves the current epoch.
 * 3. It acknowledges NEWLEADER.
 *
 * This acknowledgement does not cover proposals that were not committed before NEWLEADER. The follower logs
 * and acknowledges them one by one after UPTODATE.
 *
 * If the role ends before the broadcast phase, the server reads its state back from disk before it votes
 * again. So no half-applied synchronization survives.
 * Upstream: Learner, Follower, Observer, FollowerZooKeeperServer.
 */

import { assert } from '../../../base/assert.ts';
import type { ConnectionEvent, ConnectionId } from '../../../base/core.ts';
import { ErrorCode } from '../../../wire/error-code.ts';
import { encode, int, JuteReader, MalformedError } from '../../../wire/jute.ts';
import {
  LEARNER_PROTOCOL_VERSION,
  LearnerInfo,
  PacketType,
  packetName,
  type QuorumPacket,
  type SentPacket,
} from '../../../wire/quorum.ts';
import { decodeTxn } from '../../../wire/txn.ts';
import { epochOf, formatHex, ZXID_ZERO, type Zxid, zxidFrom, zxidOf } from '../../../wire/zxid.ts';
import type { ClientPort } from '../clients/client-port.ts';
import type { ServingRole } from '../clients/serving.ts';
import type { CoreContext } from '../context/context.ts';
import type { Holdings } from '../context/holdings.ts';
import { thresholdsOf } from '../context/thresholds.ts';
import type { Membership } from '../membership/membership.ts';
import type { Request } from '../pipeline/request.ts';
import { isWellFormed } from '../pipeline/well-formed.ts';
import { DIVERGED } from '../replica/divergence.ts';
import type { DecidedTxn, Replica } from '../replica/replica.ts';
import { isSuccessor } from '../storage/replay.ts';
import { FollowedMembers } from './followed-members.ts';
import type { Healing } from './healing.ts';
import { LeaderRequests } from './leader-requests.ts';
import { type MasterChoice, ObserverMaster } from './observer-master.ts';
import { PacketConnection } from './packet-connection.ts';
import { type ReceivedProposal, ReceivedProposals } from './proposal.ts';
import { ReceivedSnapshot } from './received-snapshot.ts';
import type { EndRole, Role } from './role.ts';

/** Together about a second. The pause is short, because a new leader listens a moment after its election. */
const DIAL_ATTEMPTS = 100;
const DIAL_PAUSE_MS = 10;
/** The queue to the leader has this much more room if it carries the requests of observers too. */
const OBSERVERS_QUEUE_BYTES = 128 << 20;

const SYNC_MODES: readonly number[] = [PacketType.diff, PacketType.trunc, PacketType.snap];

type Phase = 'connecting' | 'discovery' | 'synchronization' | 'snapshot' | 'waiting' | 'broadcast';

export class Follower implements Role, ServingRole {
  readonly mode: 'follower' | 'observer';
  readonly #context: CoreContext;
  readonly #replica: Replica;
  readonly #clientPort: ClientPort;
  readonly #membership: Membership;
  readonly #members: FollowedMembers;
  readonly #leader: number;
  /** Set if this server has lost data. It then observes, and serves no clients. */
  readonly #healing: Healing | undefined;
  readonly #onEnd: EndRole;
  readonly #onActivated: (epoch: number) => void;
  readonly #requests = new LeaderRequests((packet) => this.#send(packet));
  /**
   * Received proposals that are not applied yet. Before NEWLEADER they are part of the leader's history,
   * later they are new transactions.
   */
  readonly #pending = new ReceivedProposals();
  /**
   * Transactions that are logged but not yet acknowledged, in order. A commit may arrive before this
   * server's own disk has the transaction.
   */
  readonly #unacked: Zxid[] = [];
  /** Set while the follower waits until the log is durable up to `zxid`. */
  #awaited: { readonly zxid: Zxid; readonly done: () => void } | undefined;
  #connection: PacketConnection | undefined;
  #snapshot: ReceivedSnapshot | undefined;
  readonly #masters: MasterChoice;
  #masterName: string;
  #observerMaster: ObserverMaster | undefined;
  #phase: Phase = 'connecting';
  #isEnded = false;
  /** True while files are being changed. Received packets then wait unparsed. */
  #isBlocked = false;
  /** True while the connection is not read, because the log has a backlog. A stuck disk thus ends the role like a silent leader. */
  #isThrottled = false;
  /** DIFF, TRUNC or SNAP has arrived. */
  #hasSyncMode = false;
  /** The tree must have it at NEWLEADER. Apache's leaders send none. */
  #leaderDigest: bigint | undefined;
  #attempts = 0;
  #epoch = 0;
  #lastQueued = 0n as Zxid;
  #lastHeardMs = 0;
  #unsubscribe: () => void = () => undefined;

  constructor(options: {
    readonly context: CoreContext;
    readonly replica: Replica;
    readonly clientPort: ClientPort;
    readonly membership: Membership;
    readonly leader: number;
    readonly masters: MasterChoice;
    readonly healing?: Healing | undefined;
    readonly onEnd: EndRole;
    readonly onActivated: (epoch: number) => void;
  }) {
    this.#context = options.context;
    this.#replica = options.replica;
    this.#clientPort = options.clientPort;
    this.#membership = options.membership;
    this.#healing = options.healing;
    this.mode = options.membership.isObserver || options.healing ? 'observer' : 'follower';
    this.#leader = options.leader;
    this.#members = new FollowedMembers({
      leave: (...why) => this.#end(...why),
      ...options,
    });
    this.#onEnd = options.onEnd;
    this.#masters = options.masters;
    this.#masterName = `leader ${options.leader}`;
    this.#onActivated = options.onActivated;
  }

  get holdings(): Holdings {
    return {
      ...this.#requests.holdings,
      proposals: this.#pending.all().length,
      'bytes of committed proposals': this.#pending.committedBytes,
      'unacknowledged proposals': this.#unacked.length,
    };
  }

  get unapplied(): readonly DecidedTxn[] | undefined {
    if (this.#phase !== 'broadcast') return undefined;
    // A change of the members is logged after it is saved. If the role ends before, this server never had it.
    const { lastLogged } = this.#replica.storage;
    return this.#pending.all().filter(({ zxid }) => zxid <= lastLogged);
  }

  start(): void {
    this.#unsubscribe = this.#replica.storage.onFlushed((zxid) => this.#flushed(zxid));
    this.#lastHeardMs = this.#context.now();
    this.#watchSilence();
    // Members that this server has just heard of must be on its disk before any history with a later change.
    this.#membership.whenSaved(() => {
      if (!this.#isEnded) this.#dial();
    });
  }

  // --- connection ------------------------------------------------------------------------------

  #dial(): void {
    const master = this.#masters.next(this.#context, this.#membership, this.#leader);
    if (master === undefined) {
      this.#end(
        'leader-not-member',
        `the elected leader ${this.#leader} is not in the configuration`,
      );
      return;
    }
    if (master.sid !== this.#leader) this.#masterName = `follower ${master.sid}`;
    this.#attempts++;
    const id = this.#context.dial(master.host, master.quorumPort);
    this.#connection = new PacketConnection(this.#context, id);
  }

  owns(connection: ConnectionId): boolean {
    return this.#connection?.id === connection || this.#observerMaster?.owns(connection) === true;
  }
  accepted(connection: ConnectionId): void {
    if (this.#observerMaster === undefined) this.#context.close(connection);
    else this.#observerMaster.accepted(connection);
  }
  hostChanged(): void {
    this.#observerMaster?.hostChanged();
  }
  listenFailed(reason: string): void {
    this.#context.log('error', 'observers cannot follow this server', { reason });
  }

  handle(event: ConnectionEvent): void {
    if (this.#connection?.id !== event.connection) {
      this.#observerMaster?.handle(event);
      return;
    }
    switch (event.type) {
      case 'connection-established':
        this.#begin();
        break;
      case 'bytes-received':
        this.#received(event.bytes);
        break;
      case 'bytes-drained':
        this.#connection?.drained(event.sizeBytes);
        break;
      case 'connection-closed':
        this.#lost(event.reason);
        break;
      default:
    }
  }

  #lost(reason: string): void {
    const wasConnecting = this.#phase === 'connecting';
    this.#connection = undefined;
    if (wasConnecting && this.#attempts < DIAL_ATTEMPTS) {
      // The leader may still be reading its own disk, so dial again.
      this.#context.setTimer('follower/dial', DIAL_PAUSE_MS, () => this.#dial());
      return;
    }
    this.#end('connection-lost', `the connection to leader ${this.#leader} ended: ${reason}`);
  }

  /**
   * Ends the role when the leader has sent nothing for syncLimit ticks (initLimit ticks until the follower
   * has acknowledged NEWLEADER).
   */
  #watchSilence(): void {
    const { tickTimeMs, initLimit, syncLimit } = this.#context.config;
    const isEarly = this.#phase !== 'broadcast' && this.#phase !== 'waiting';
    const limitMs = tickTimeMs * (isEarly ? initLimit : syncLimit);
    const silentMs = this.#isBlocked ? 0 : this.#context.now() - this.#lastHeardMs;
    if (silentMs >= limitMs) {
      const [code, what] = this.#isThrottled
        ? (['disk-stalled', 'the disk of this server flushed nothing'] as const)
        : (['leader-silent', `${this.#masterName} was silent`] as const);
      this.#end(code, `${what} for ${silentMs} ms`, { silentMs });
      return;
    }
    const nextMs = Math.min(limitMs - silentMs, tickTimeMs);
    this.#context.setTimer('follower/silence', nextMs, () => this.#watchSilence());
  }

  #send(packet: SentPacket): void {
    const extraBytes = this.#observerMaster === undefined ? 0 : OBSERVERS_QUEUE_BYTES;
    if (this.#connection?.send(packet, extraBytes) === false) {
      this.#end('queue-full', 'the leader does not take our packets: the queue to it is full');
    }
  }

  #received(bytes: Uint8Array): void {
    const connection = this.#connection;
    if (connection === undefined) return;
    this.#lastHeardMs = this.#context.now();
    this.#guard(() => {
      connection.received(bytes);
      this.#pump();
    });
    this.#throttle();
  }

  /** Reads from the leader no faster than the disk writes. Called after each chunk and each flush. */
  #throttle(): void {
    const connection = this.#connection;
    if (connection === undefined || this.#isBlocked) return;
    const { isBacklogged } = this.#replica.storage;
    if (this.#isThrottled) this.#lastHeardMs = this.#context.now();
    if (isBacklogged) this.#context.pauseReading(connection.id);
    else if (this.#isThrottled) this.#context.resumeReading(connection.id);
    this.#isThrottled = isBacklogged;
  }

  /** If the leader sends bytes that do not parse, the role ends. The server itself goes on. */
  #guard(action: () => void): void {
    try {
      action();
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      this.#end(
        'protocol-broken',
        `leader ${this.#leader} sent what does not parse: ${error.message}`,
      );
    }
  }

  #pump(): void {
    while (!this.#isEnded && !this.#isBlocked) {
      if (this.#phase === 'snapshot') {
        if (!this.#readSnapshot()) return;
        continue;
      }
      const packet = this.#connection?.next();
      if (packet === undefined) return;
      this.#packet(packet);
    }
  }

  /** Runs `work`, and handles no packet until it calls `done`. The connection is not read meanwhile. */
  #block(work: (done: () => void) => void): void {
    const connection = this.#connection;
    assert(!this.#isBlocked && connection !== undefined, 'one thing blocks at a time');
    this.#isBlocked = true;
    this.#context.pauseReading(connection.id);
    work(() => {
      if (this.#isEnded) return;
      this.#isBlocked = false;
      // This server was not reading, so this time must not count as silence of the leader.
      this.#lastHeardMs = this.#context.now();
      this.#context.resumeReading(connection.id);
      this.#guard(() => this.#pump());
    });
  }

  #packet(packet: QuorumPacket): void {
    switch (this.#phase) {
      case 'discovery':
        this.#leaderInfo(packet);
        return;
      case 'synchronization':
        this.#synchronize(packet);
        this.#spillHistory();
        return;
      case 'waiting':
        this.#waitForActivation(packet);
        return;
      case 'broadcast':
        this.#live(packet);
        return;
      default:
        this.#end('protocol-broken', `${packetName(packet.type)} came out of turn`);
    }
  }

  // --- discovery -------------------------------------------------------------------------------

  #begin(): void {
    this.#phase = 'discovery';
    const { storage } = this.#replica;
    this.#context.trace('Connected', { leader: this.#leader });
    this.#send({
      type: this.mode === 'follower' ? PacketType.followerInfo : PacketType.observerInfo,
      zxid: zxidOf(storage.acceptedEpoch, 0),
      data: encode(LearnerInfo, {
        sid: BigInt(this.#healing?.sid ?? this.#context.config.sid),
        protocolVersion: LEARNER_PROTOCOL_VERSION,
        configVersion: this.#membership.active.version,
      }),
    });
  }

  #leaderInfo(packet: QuorumPacket): void {
    if (packet.type !== PacketType.leaderInfo) {
      this.#end('protocol-broken', `${packetName(packet.type)} came instead of LEADERINFO`);
      return;
    }
    const { storage } = this.#replica;
    this.#epoch = epochOf(zxidFrom(packet.zxid));
    // No quorum counts the promise of an observer. So only an epoch that was established binds it, and not one
    // whose leader was lost before a quorum had accepted it.
    const oldest = this.mode === 'follower' ? storage.acceptedEpoch : storage.currentEpoch;
    if (this.#epoch < oldest) {
      this.#end('earlier-epoch', `the leader proposes epoch ${this.#epoch}, older than ${oldest}`);
      return;
    }
    if (this.#epoch <= storage.acceptedEpoch) {
      // This server has accepted the epoch before. The -1 keeps the leader from counting the
      // acknowledgement as a new promise.
      this.#context.trace('EpochKnown', { epoch: this.#epoch });
      this.#ackEpoch(-1);
      return;
    }
    this.#block((done) => {
      storage.saveAcceptedEpoch(this.#epoch, () => {
        if (this.#isEnded) return;
        this.#context.trace('AcceptedEpochSaved', { epoch: this.#epoch });
        this.#ackEpoch(storage.currentEpoch);
        done();
      });
    });
  }

  get #needsSnapshot(): boolean {
    return this.#replica.needsSnapshot || this.#replica.divergence.asksForSnapshot(this.#epoch);
  }

  #ackEpoch(currentEpoch: number): void {
    const { storage } = this.#replica;
    const needsSnapshot = this.#needsSnapshot;
    const zxid = needsSnapshot ? ZXID_ZERO : storage.lastLogged;
    assert(
      storage.acceptedEpoch >= this.#epoch,
      'an epoch is on the disk before it is acknowledged',
      { epoch: this.#epoch },
    );
    this.#phase = 'synchronization';
    this.#lastQueued = zxid;
    this.#send({ type: PacketType.ackEpoch, zxid, data: encode(int, currentEpoch) });
  }

  // --- synchronization -------------------------------------------------------------------------

  #synchronize(packet: QuorumPacket): void {
    if (packet.type === PacketType.ping) return;
    // The mode comes first, and once. A later one would replace the history below the received proposals.
    if (SYNC_MODES.includes(packet.type) === this.#hasSyncMode) {
      this.#end('protocol-broken', `${packetName(packet.type)} came out of turn`);
      return;
    }
    if (!this.#hasSyncMode && packet.data?.length === 8)
      this.#leaderDigest = new JuteReader(packet.data).long();
    this.#hasSyncMode = true;
    const zxid = zxidFrom(packet.zxid);
    switch (packet.type) {
      case PacketType.diff:
        if (this.#needsSnapshot)
          this.#end('protocol-broken', 'a DIFF came where only a snapshot helps');
        else this.#context.trace('SyncReceived', { mode: 'DIFF', zxid });
        return;
      case PacketType.trunc:
        this.#truncate(zxid);
        return;
      case PacketType.snap:
        if (this.#endsForEpoch(packet)) return;
        this.#context.trace('SyncReceived', { mode: 'SNAP', zxid });
        this.#phase = 'snapshot';
        this.#snapshot = new ReceivedSnapshot(this.#replica.database, zxid, this.#context.config);
        return;
      case PacketType.proposal:
        this.#queue(packet);
        return;
      case PacketType.commit:
      case PacketType.commitAndActivate:
        this.#committed(packet);
        return;
      case PacketType.inform:
      case PacketType.informAndActivate:
        this.#informed(packet);
        return;
      case PacketType.newLeader:
        this.#newLeader(zxid, packet.data);
        return;
      default:
        this.#end('protocol-broken', `${packetName(packet.type)} came during synchronization`);
    }
  }

  /**
   * Logs the oldest part of a long DIFF before NEWLEADER, which flushes it with the rest. A change of the members has to wait, because
   * the members of NEWLEADER must be saved first.
   */
  #spillHistory(): void {
    if (this.#isEnded || this.#isBlocked || this.#phase !== 'synchronization') return;
    while (this.#pending.committedBytes > thresholdsOf(this.#context.config).diffBytes) {
      const { oldest } = this.#pending;
      if (oldest === undefined || this.#members.isChange(oldest.decided.txn)) return;
      this.#pending.takeCommitted();
      this.#replica.log(oldest.decided);
      this.#replica.apply(oldest.decided);
      if (this.#endsDiverged()) return;
    }
  }

  #truncate(zxid: Zxid): void {
    this.#context.trace('SyncReceived', { mode: 'TRUNC', zxid });
    this.#block((done) => {
      this.#replica.truncate(zxid, (result) => {
        if (this.#isEnded) return;
        this.#lastQueued = zxid;
        if (result.ok) done();
        else
          this.#end(
            'truncation-failed',
            `TRUNC to ${formatHex(zxid)} cannot be done: ${result.reason}`,
          );
      });
    });
  }

  /** Returns true when the snapshot is complete and its installation has begun, and false while bytes are missing. */
  #readSnapshot(): boolean {
    const snapshot = this.#snapshot;
    const connection = this.#connection;
    if (snapshot === undefined || connection === undefined) return false;
    if (!snapshot.read(connection)) return false;
    const { zxid } = snapshot;
    this.#snapshot = undefined;
    this.#lastQueued = zxid;
    this.#phase = 'synchronization';
    this.#block((done) => this.#replica.saveSnapshot(zxid, done));
    return true;
  }

  /** A history holds nothing of a later epoch than its leader's. */
  #endsForEpoch({ type, zxid }: QuorumPacket): boolean {
    const epoch = epochOf(zxid as Zxid);
    if (epoch >= 0 && epoch <= this.#epoch) return false;
    this.#end(
      'protocol-broken',
      `${packetName(type)} of epoch ${epoch}, but ${this.#epoch} was agreed`,
    );
    return true;
  }

  #queue(packet: QuorumPacket): void {
    this.#context.metrics.counts.learnerProposalReceivedCount++;
    const zxid = zxidFrom(packet.zxid);
    const bytes = packet.data ?? new Uint8Array(0);
    // Recovery refuses a log with a gap, so a proposal that would leave a gap is refused here.
    if (!isSuccessor(this.#lastQueued, zxid)) {
      this.#end(
        'protocol-broken',
        `proposal ${formatHex(zxid)} does not follow ${formatHex(this.#lastQueued)}`,
      );
      return;
    }
    if (this.#endsForEpoch(packet)) return;
    const txn = decodeTxn(bytes);
    if (txn.header.zxid !== zxid) {
      this.#end(
        'protocol-broken',
        `transaction ${formatHex(txn.header.zxid)} came instead of ${formatHex(zxid)}`,
      );
      return;
    }
    this.#lastQueued = zxid;
    this.#context.trace('ProposalReceived', { zxid });
    this.#pending.push({ zxid, txn, bytes });
  }

  /**
   * Observers only: an INFORM is a proposal and its commit in one packet. In INFORMANDACTIVATE the next leader stands
   * before the transaction.
   */
  #informed(packet: QuorumPacket): void {
    const { type, data } = packet;
    const isChange = type === PacketType.informAndActivate && data !== null;
    this.#queue(isChange ? { ...packet, data: data.subarray(8) } : packet);
    const entry = this.#pending.newest;
    if (this.#isEnded || entry === undefined) return;
    if (this.#markCommitted(entry.decided.zxid) === undefined) return;
    if (isChange) entry.successor = Number(new JuteReader(data).long());
    if (this.#phase !== 'broadcast') return;
    const logAndApply = (): void => {
      this.#log(entry.decided);
      this.#applyCommitted();
    };
    if (isChange) this.#blockUntilSaved((saved) => this.#membership.whenSaved(saved), logAndApply);
    else logAndApply();
  }

  #committed(packet: QuorumPacket): void {
    const entry = this.#markCommitted(zxidFrom(packet.zxid));
    if (entry === undefined || packet.type !== PacketType.commitAndActivate) return;
    entry.successor = Number(new JuteReader(packet.data ?? new Uint8Array(0)).long());
  }

  #markCommitted(zxid: Zxid): ReceivedProposal | undefined {
    this.#context.metrics.counts.learnerCommitReceivedCount++;
    const entry = this.#pending.commit(zxid);
    if (entry === undefined) {
      this.#end('protocol-broken', `COMMIT of ${formatHex(zxid)} matches no proposal`);
      return undefined;
    }
    this.#context.trace('CommitReceived', { zxid });
    return entry;
  }

  #newLeader(zxid: Zxid, data: Uint8Array | null): void {
    if (epochOf(zxid) !== this.#epoch) {
      this.#end(
        'protocol-broken',
        `NEWLEADER of epoch ${epochOf(zxid)}, but ${this.#epoch} was agreed`,
      );
      return;
    }
    this.#context.trace('NewLeaderReceived', { epoch: this.#epoch });
    this.#block((done) =>
      this.#members.announce(data, () => {
        if (!this.#isEnded) this.#takeHistory(zxid, done);
      }),
    );
  }

  #takeHistory(zxid: Zxid, done: () => void): void {
    const { storage } = this.#replica;
    let last = storage.lastLogged;
    while (this.#pending.hasCommitted) {
      const { decided } = this.#pending.takeCommitted();
      storage.append(decided.zxid, decided.bytes);
      this.#replica.apply(decided);
      last = decided.zxid;
    }
    const { database, divergence, lastProcessed } = this.#replica;
    // A leader without a transaction cannot be asked for a snapshot.
    if (this.#leaderDigest !== undefined && lastProcessed > ZXID_ZERO)
      divergence.compared(lastProcessed, database.treeDigest === this.#leaderDigest, true);
    if (this.#endsDiverged()) return;
    this.#whenFlushed(last, () => {
      storage.saveCurrentEpoch(this.#epoch, () => {
        if (this.#isEnded) return;
        this.#context.trace('CurrentEpochSaved', { epoch: this.#epoch });
        this.#assertSynchronized();
        this.#phase = 'waiting';
        this.#context.trace('NewLeaderAcked', { epoch: this.#epoch });
        this.#send({ type: PacketType.ack, zxid });
        done();
      });
    });
  }

  #endsDiverged(): boolean {
    const { divergence } = this.#replica;
    if (this.#isEnded || !divergence.isFound) return false;
    if (divergence.leaves(this.#epoch)) {
      this.#end('diverged', `${DIVERGED}, and a snapshot will replace it`, {
        successor: this.#leader,
      });
    } else {
      this.#context.halt(3, DIVERGED);
      this.stop();
    }
    return true;
  }

  /** The promise of the ACK of NEWLEADER. */
  #assertSynchronized(): void {
    const { lastProcessed, storage } = this.#replica;
    const { lastFlushed, currentEpoch } = storage;
    assert(
      !this.#pending.hasCommitted && lastFlushed >= lastProcessed,
      'the history of the leader is on the disk before NEWLEADER is acknowledged',
      { lastFlushed, lastProcessed },
    );
    assert(
      currentEpoch === this.#epoch,
      'the current epoch is on the disk before NEWLEADER is acknowledged',
      { currentEpoch, epoch: this.#epoch },
    );
  }

  #whenFlushed(zxid: Zxid, done: () => void): void {
    const { storage } = this.#replica;
    if (storage.lastFlushed >= zxid) {
      done();
      return;
    }
    this.#awaited = { zxid, done };
    storage.flush();
  }

  #waitForActivation(packet: QuorumPacket): void {
    switch (packet.type) {
      case PacketType.proposal:
        this.#proposed(packet, () => undefined);
        return;
      case PacketType.commit:
      case PacketType.commitAndActivate:
        this.#committed(packet);
        return;
      case PacketType.inform:
      case PacketType.informAndActivate:
        this.#informed(packet);
        return;
      case PacketType.ping:
        return;
      case PacketType.upToDate:
        this.#activate();
        return;
      default:
        this.#end('protocol-broken', `${packetName(packet.type)} came before UPTODATE`);
    }
  }

  #activate(): void {
    this.#members.activateAnnounced(this.#pending.all());
    if (this.#isEnded) return;
    if (this.#membership.isChangeable) this.#replica.showMembers(this.#membership.active);
    this.#send({ type: PacketType.ack, zxid: zxidOf(this.#epoch, 0) });
    if (this.#isEnded) return;
    this.#phase = 'broadcast';
    this.#context.trace('LearnerActivated', { epoch: this.#epoch, leader: this.#leader });
    this.#context.log('info', this.mode === 'follower' ? 'following' : 'observing', {
      leader: this.#leader,
      epoch: this.#epoch,
    });
    this.#onActivated(this.#epoch);
    if (this.#healing === undefined) this.#clientPort.serve(this);
    if (this.mode === 'follower' && this.#context.config.observerMasterPort !== undefined) {
      this.#observerMaster = new ObserverMaster(
        this.#context,
        this.#replica,
        this.#membership,
        this.#requests,
        this.#epoch,
      );
    }
    // Proposals that are left over from the synchronization are logged and acknowledged like new ones.
    for (const decided of this.#pending.all()) this.#log(decided);
    this.#applyCommitted();
    if (this.#healing !== undefined) this.#requests.forward(this.#healing.barrier);
  }

  /**
   * Logs a transaction. The follower acknowledges it when storage reports it durable, even if it is already
   * committed by then.
   */
  #log(decided: DecidedTxn): void {
    assert(this.#phase === 'broadcast', 'new proposals are logged after UPTODATE', {
      zxid: decided.zxid,
    });
    if (this.mode === 'follower') this.#unacked.push(decided.zxid);
    this.#replica.log(decided);
  }

  /** A reply may let a client send a request that the leader does not take, which ends the role. */
  #applyCommitted(): void {
    while (!this.#isEnded && this.#pending.hasCommitted) {
      const { decided, successor } = this.#pending.takeCommitted();
      const { zxid } = decided;
      assert(
        zxid <= this.#replica.storage.lastLogged,
        'a transaction is logged before it is applied',
        { zxid },
      );
      this.#replica.apply(decided);
      this.#observerMaster?.inform(decided, successor);
      if (successor !== undefined) this.#members.commit(decided.txn, successor);
      this.#healing?.committed(decided.txn.header);
      if (this.#healing?.isConfirmed) this.#end('healed', 'this server has its data again');
      this.#endsDiverged();
    }
  }

  /** Waits until `save` has called back, and does `action` before the next packet. */
  #blockUntilSaved(save: (saved: () => void) => void, action: () => void): void {
    this.#block((done) => {
      save(() => {
        if (this.#isEnded) return;
        this.#guard(action);
        done();
      });
    });
  }

  // --- broadcast -------------------------------------------------------------------------------

  #live(packet: QuorumPacket): void {
    switch (packet.type) {
      case PacketType.proposal:
        this.#proposed(packet, (decided) => this.#log(decided));
        return;
      case PacketType.commit:
      case PacketType.commitAndActivate:
        this.#committed(packet);
        if (!this.#isEnded) this.#applyCommitted();
        return;
      case PacketType.inform:
      case PacketType.informAndActivate:
        this.#informed(packet);
        return;
      case PacketType.ping:
        this.#connection?.sendFirst({
          type: PacketType.ping,
          zxid: packet.zxid,
          data: this.#requests.takeTouches(),
        });
        return;
      case PacketType.revalidate:
        this.#requests.revalidated(packet.data ?? new Uint8Array(0));
        return;
      case PacketType.sync:
        this.#requests.synced();
        return;
      case PacketType.upToDate:
        return;
      default:
        this.#context.log('warn', 'ignored a packet of the leader', {
          packet: packetName(packet.type),
        });
    }
  }

  /** Queues a new proposal. Proposed members are saved before the transaction can be logged, and so acknowledged. */
  #proposed(packet: QuorumPacket, action: (decided: DecidedTxn) => void): void {
    this.#queue(packet);
    const decided = this.#pending.newest?.decided;
    if (this.#isEnded || decided === undefined) return;
    if (this.#members.isChange(decided.txn)) this.#proposeChange(decided, action);
    else action(decided);
  }

  #proposeChange(decided: DecidedTxn, action: (decided: DecidedTxn) => void): void {
    const save = (saved: () => void): void => this.#members.propose(decided.txn, saved);
    this.#blockUntilSaved(save, () => action(decided));
  }

  /** Acknowledges the transactions that are now durable on this disk, one by one and in order. */
  #flushed(through: Zxid): void {
    if (this.#isEnded) return;
    this.#throttle();
    if (this.#awaited !== undefined && through >= this.#awaited.zxid) {
      const { done } = this.#awaited;
      this.#awaited = undefined;
      done();
      return;
    }
    if (this.#phase !== 'broadcast') return;
    this.#acknowledge(through);
  }

  #acknowledge(through: Zxid): void {
    const later = this.#unacked.findIndex((zxid) => zxid > through);
    for (const zxid of this.#unacked.splice(0, later === -1 ? this.#unacked.length : later)) {
      assert(
        zxid <= this.#replica.storage.lastFlushed,
        'a proposal is on the disk before it is acknowledged',
        { zxid },
      );
      this.#context.trace('TxnFlushed', { zxid });
      this.#context.trace('ProposalAcked', { zxid });
      this.#connection?.sendFirst({ type: PacketType.ack, zxid });
    }
  }

  // --- clients ---------------------------------------------------------------------------------

  submitWrite(request: Request): number | undefined {
    if (!isWellFormed(request)) return ErrorCode.MarshallingError;
    this.#requests.forward(request);
    return undefined;
  }

  submitSync(request: Request): boolean {
    this.#requests.sync(request, () => this.#clientPort.syncAnswered(request));
    return true;
  }

  checkSession(): 'ok' {
    return 'ok';
  }

  touch(sessionId: bigint, timeoutMs: number): boolean {
    this.#requests.touch(sessionId, timeoutMs);
    return true;
  }

  reopen(sessionId: bigint, timeoutMs: number, done: (isValid: boolean) => void): void {
    this.#requests.revalidate(sessionId, timeoutMs, done);
  }

  // --- end -------------------------------------------------------------------------------------

  #end(...why: Parameters<EndRole>): void {
    if (this.#isEnded) return;
    this.stop();
    this.#onEnd(...why);
  }

  stop(): void {
    this.#isEnded = true;
    this.#unsubscribe();
    this.#observerMaster?.stop();
    this.#context.cancelTimer('follower/silence');
    this.#context.cancelTimer('follower/dial');
    if (this.#connection !== undefined) this.#context.close(this.#connection.id);
    this.#connection = undefined;
  }
}
