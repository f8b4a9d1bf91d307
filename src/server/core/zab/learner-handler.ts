/**
 * The leader's end of one learner connection: discovery, synchronization and live traffic of that learner.
 * The handler reports the learner's messages to the leader. Only the leader counts quorums.
 *
 *   FOLLOWERINFO or OBSERVERINFO → · ← LEADERINFO · ACKEPOCH → · ← DIFF|TRUNC|SNAP … NEWLEADER · ACK → · ← UPTODATE
 *
 * Upstream: LearnerHandler.
 */

import type { ConnectionEvent } from '../../../base/core.ts';
import { decode, encode, int, long, MalformedError, ustring } from '../../../wire/jute.ts';
import {
  decodeForwarded,
  decodeTouches,
  encodePacket,
  LEARNER_PROTOCOL_VERSION,
  LearnerInfo,
  PacketType,
  packetName,
  type QuorumPacket,
  RevalidateRequest,
  SNAPSHOT_SIGNATURE,
} from '../../../wire/quorum.ts';
import { encodeSnapshotStream } from '../../../wire/storage.ts';
import { counterOf, epochOf, formatHex, type Zxid, zxidFrom, zxidOf } from '../../../wire/zxid.ts';
import type { CoreContext } from '../context/context.ts';
import type { SnapshotView } from '../context/snapshot-port.ts';
import { thresholdsOf } from '../context/thresholds.ts';
import type { Request } from '../pipeline/request.ts';
import type { CommittedTxn } from '../storage/committed-log.ts';
import type { Outgoing, PacketConnection } from './packet-connection.ts';
import type { SyncChoice } from './sync-choice.ts';

/** The leader, as a handler sees it: the handler reports each message of its learner by one of these calls. */
export interface LeaderSide {
  /** Size of the open proposals. A learner that lacks only these is not behind. */
  readonly uncommittedBytes?: number;
  /**
   * The learner has sent its sid and accepted epoch. The leader calls `proposeEpoch` once the new epoch is
   * decided.
   */
  learnerArrived(handler: LearnerHandler, acceptedEpoch: number): void;
  epochAcked(handler: LearnerHandler, currentEpoch: number, lastZxid: Zxid): void;
  newLeaderAcked(handler: LearnerHandler): void;
  acked(handler: LearnerHandler, zxid: Zxid): void;
  requested(handler: LearnerHandler, request: Request): void;
  touched(sessionId: bigint, timeoutMs: number): void;
  /** Whether the session lives. `done` may be called in this step or a later one. */
  revalidate(
    handler: LearnerHandler,
    sessionId: bigint,
    timeoutMs: number,
    done: (isValid: boolean) => void,
  ): void;
  /** The learner has answered `askRound`. */
  roundAnswered?(): void;
  handlerClosed(handler: LearnerHandler): void;
}

/** FOLLOWERINFO and OBSERVERINFO have 40 bytes. */
const FIRST_PACKET_MAX_BYTES = 1024;

type Phase = 'arriving' | 'epoch' | 'syncing' | 'acking' | 'live';

export class LearnerHandler {
  readonly connection: PacketConnection;
  sid = -1;
  /** An observer receives committed transactions only, and acknowledges none. */
  isObserver = false;
  phase: Phase = 'arriving';
  lastZxid = 0n as Zxid;
  /** The learner must send something until this tick of the leader. Otherwise it no longer counts as synced. */
  deadlineTick: number;
  isClosed = false;
  /** The last round of `askRound` that the learner has answered. */
  answeredRound = 0;
  /** Transactions that the leader has read from its log for this learner. Undefined if it has not tried. */
  history: readonly CommittedTxn[] | undefined;
  readonly #context: CoreContext;
  readonly #leader: LeaderSide;
  readonly #configVersion: bigint;
  readonly #currentTick: () => number;
  #epoch = 0;
  #lastProposed = 0n as Zxid;
  /**
   * Since when the learner owes an ACK (of NEWLEADER or of a proposal) and has made no progress. Undefined
   * if it owes none.
   */
  #owingSinceMs: number | undefined;

  constructor(
    context: CoreContext,
    leader: LeaderSide,
    connection: PacketConnection,
    options: { readonly configVersion: bigint; readonly currentTick: () => number },
  ) {
    this.#context = context;
    this.#leader = leader;
    this.connection = connection;
    this.#configVersion = options.configVersion;
    this.#currentTick = options.currentTick;
    const { initLimit, syncLimit } = context.config;
    this.deadlineTick = options.currentTick() + initLimit + syncLimit;
  }

  handle(event: ConnectionEvent): void {
    if (event.type === 'bytes-received') this.#received(event.bytes);
    else if (event.type === 'bytes-drained') this.drained(event.sizeBytes);
    else if (event.type === 'connection-closed') this.#lost();
  }

  #received(bytes: Uint8Array): void {
    try {
      this.connection.received(bytes);
      for (;;) {
        const packet = this.isClosed ? undefined : this.connection.next();
        if (packet === undefined) break;
        this.#handle(packet);
      }
      // Otherwise every stranger could make the server keep megabytes.
      if (this.phase === 'arriving' && this.connection.input.sizeBytes > FIRST_PACKET_MAX_BYTES) {
        this.close('its first packet is too long');
      }
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      this.close(error.message);
    }
  }

  drained(sizeBytes: number): void {
    if (!this.connection.drained(sizeBytes)) return;
    // The learner has received bytes that had to wait for it. So it is alive, although its answers are
    // still to come.
    this.#heard();
    if (this.#owingSinceMs !== undefined) this.#owingSinceMs = this.#context.now();
  }

  #heard(): void {
    this.deadlineTick = Math.max(
      this.deadlineTick,
      this.#currentTick() + this.#context.config.syncLimit,
    );
  }

  #handle(packet: QuorumPacket): void {
    this.#heard();
    switch (this.phase) {
      case 'arriving':
        this.#arrived(packet);
        return;
      case 'epoch':
        this.#epochAcked(packet);
        return;
      case 'syncing':
        // Before the ACK of NEWLEADER, ignore answers to PINGs (upstream sends none) and ACKs of the history that was just
        // sent. A follower of version 3.8.0 may send those (ZOOKEEPER-4685).
        if (packet.type === PacketType.ack && (packet.zxid & 0xffffffffn) === 0n) {
          this.#newLeaderAcked(packet);
        }
        return;
      default:
        this.#live(packet);
    }
  }

  #arrived(packet: QuorumPacket): void {
    this.isObserver = packet.type === PacketType.observerInfo;
    if ((packet.type !== PacketType.followerInfo && !this.isObserver) || packet.data === null) {
      this.close(`${packetName(packet.type)} came instead of FOLLOWERINFO`);
      return;
    }
    const info = decode(LearnerInfo, packet.data);
    this.sid = Number(info.sid);
    if (info.protocolVersion < LEARNER_PROTOCOL_VERSION) {
      this.close(`learner protocol version ${info.protocolVersion} is too old`);
      return;
    }
    if (info.configVersion > this.#configVersion) {
      this.close('the learner has a newer configuration than the leader');
      return;
    }
    this.phase = 'epoch';
    this.#leader.learnerArrived(this, Number(packet.zxid >> 32n));
  }

  /** Closes the older connections of the same learner. */
  replaceAmong(handlers: Iterable<LearnerHandler>): void {
    for (const other of [...handlers]) {
      if (other !== this && other.sid === this.sid) other.close('replaced by a newer connection');
    }
  }

  /** Sends LEADERINFO with the new epoch. */
  proposeEpoch(epoch: number): void {
    this.#epoch = epoch;
    const data = encode(int, LEARNER_PROTOCOL_VERSION);
    this.send({ type: PacketType.leaderInfo, zxid: zxidOf(epoch, 0), data });
  }

  #epochAcked(packet: QuorumPacket): void {
    if (packet.type !== PacketType.ackEpoch || packet.data === null || this.#epoch === 0) {
      this.close(`${packetName(packet.type)} came instead of ACKEPOCH`);
      return;
    }
    this.lastZxid = zxidFrom(packet.zxid);
    this.phase = 'syncing';
    this.#leader.epochAcked(this, decode(int, packet.data), this.lastZxid);
  }

  /**
   * Queues in one step everything that brings the learner up to date: the chosen transactions or the
   * snapshot, NEWLEADER, and the outstanding proposals (not for observers). Later proposals and commits queue behind them. With
   * SNAP, all of these packets wait until the whole snapshot has been sent.
   *
   * Upstream sends the outstanding proposals before NEWLEADER. Followers of version 3.8.0 then fail at their COMMIT, and write the
   * same transactions into their log again (ZOOKEEPER-4394).
   */
  synchronize(sync: {
    readonly choice: SyncChoice;
    /** Of the leader's tree. It is the data of DIFF and TRUNC, which Apache's learners ignore. */
    readonly digest: bigint;
    /** See the event SyncChosen. */
    readonly windowStart?: Zxid | undefined;
    readonly snapshot: SnapshotView | undefined;
    readonly outstanding: ReadonlyArray<{ readonly zxid: Zxid; readonly bytes: Uint8Array }>;
    readonly newLeader: Uint8Array;
    readonly onSnapshotSent: () => void;
  }): void {
    const { choice, snapshot } = sync;
    this.#context.metrics.counts[choice.mode === 'SNAP' ? 'snapCount' : 'diffCount']++;
    this.#context.trace('SyncChosen', {
      learner: this.sid,
      mode: choice.mode,
      learnerZxid: this.lastZxid,
      zxid: choice.mode === 'SNAP' ? (snapshot?.zxid ?? 0n) : choice.zxid,
      ...(choice.mode === 'SNAP' || this.history?.[0] === undefined
        ? {}
        : { history: this.history[0].zxid }),
      ...(sync.windowStart === undefined ? {} : { windowStart: sync.windowStart }),
    });
    this.history = [];
    this.#owingSinceMs = this.#context.now();
    if (snapshot !== undefined) {
      this.send({ type: PacketType.snap, zxid: snapshot.zxid });
      this.connection.synchronize(snapshotChunks(snapshot, this.#context), sync.onSnapshotSent);
    } else if (choice.mode !== 'SNAP') {
      const type = choice.mode === 'DIFF' ? PacketType.diff : PacketType.trunc;
      this.send({ type, zxid: choice.zxid, data: encode(long, sync.digest) });
      this.connection.synchronize(historyChunks(choice.send), () => undefined);
    }
    this.send({ type: PacketType.newLeader, zxid: zxidOf(this.#epoch, 0), data: sync.newLeader });
    // An observer gets them by INFORM, once they are committed.
    for (const { zxid, bytes } of this.isObserver ? [] : sync.outstanding) {
      this.propose(zxid, proposalOf({ zxid, bytes }, this.#context));
    }
  }

  #newLeaderAcked(packet: QuorumPacket): void {
    if (zxidFrom(packet.zxid) !== zxidOf(this.#epoch, 0)) {
      this.close(`ACK of ${formatHex(packet.zxid)} came instead of the one of NEWLEADER`);
      return;
    }
    this.phase = 'acking';
    this.#acked(0n as Zxid);
    this.#leader.newLeaderAcked(this);
  }

  activate(): void {
    this.phase = 'live';
    this.send({ type: PacketType.upToDate, zxid: -1n });
  }

  #live(packet: QuorumPacket): void {
    switch (packet.type) {
      case PacketType.ack: {
        const zxid = zxidFrom(packet.zxid);
        this.#acked(zxid);
        // After UPTODATE a learner acknowledges NEWLEADER a second time. Ignore that ACK.
        if (counterOf(zxid) !== 0) this.#leader.acked(this, zxid);
        return;
      }
      case PacketType.ping:
        for (const [sessionId, timeoutMs] of decodeTouches(packet.data ?? new Uint8Array(0))) {
          this.#leader.touched(sessionId, timeoutMs);
        }
        if (epochOf(zxidFrom(packet.zxid)) === 0) {
          this.answeredRound = Number(packet.zxid);
          this.#leader.roundAnswered?.();
        }
        return;
      case PacketType.revalidate:
        this.#revalidate(packet);
        return;
      case PacketType.request:
        this.#request(packet);
        return;
      default:
        this.#context.log('warn', 'ignored a packet of a learner', {
          sid: this.sid,
          packet: packetName(packet.type),
        });
    }
  }

  #revalidate(packet: QuorumPacket): void {
    if (packet.data === null)
      throw new MalformedError('no data', { record: 'Revalidate', offset: 0 });
    const { sessionId, timeoutMs } = decode(RevalidateRequest, packet.data);
    this.#leader.revalidate(this, sessionId, timeoutMs, (isValid) => {
      const data = new Uint8Array(9);
      const view = new DataView(data.buffer);
      view.setBigInt64(0, sessionId);
      view.setUint8(8, isValid ? 1 : 0);
      this.send({ type: PacketType.revalidate, zxid: -1n, data });
    });
  }

  #request(packet: QuorumPacket): void {
    if (packet.data === null) throw new MalformedError('no data', { record: 'Request', offset: 0 });
    const { sessionId, cxid, type, body } = decodeForwarded(packet.data);
    this.#leader.requested(this, {
      origin: { kind: 'learner', sid: this.sid },
      sessionId,
      cxid,
      type,
      body,
      authinfo: packet.authinfo ?? [],
    });
  }

  #acked(zxid: Zxid): void {
    this.#owingSinceMs = zxid >= this.#lastProposed ? undefined : this.#context.now();
  }

  /** `packet` comes from `proposalOf`. */
  propose(zxid: Zxid, packet: Outgoing): void {
    this.#lastProposed = zxid;
    this.#owingSinceMs ??= this.#context.now();
    this.send(packet);
  }

  /**
   * Sends a committed transaction to an observer. For a change of the members, `successor` is the server that leads from then
   * on.
   */
  inform(zxid: Zxid, bytes: Uint8Array, successor?: number): void {
    if (successor === undefined) {
      this.send({ type: PacketType.inform, zxid, data: bytes });
      return;
    }
    const data = new Uint8Array(8 + bytes.length);
    data.set(encode(long, BigInt(successor)));
    data.set(bytes, 8);
    this.send({ type: PacketType.informAndActivate, zxid, data });
  }

  send(packet: Outgoing): void {
    if (this.isClosed || this.connection.send(packet, this.#leader.uncommittedBytes)) return;
    this.close('the learner does not keep up: its queue is full');
  }

  /**
   * Sends a PING, or closes the connection if an ACK is overdue. A learner that answers pings but does not
   * acknowledge has a stuck disk. An observer owes no ACK, so it has to answer pings: otherwise its clients would
   * wait for answers to requests that get lost on the way.
   */
  ping(lastProposed: Zxid): void {
    const { tickTimeMs, initLimit, syncLimit } = this.#context.config;
    const now = this.#context.now();
    const isUnknown = this.phase === 'arriving' || this.phase === 'epoch';
    if (isUnknown && this.#currentTick() > this.deadlineTick) {
      this.close('it has not introduced itself within initLimit and syncLimit');
      return;
    }
    const limit = this.phase === 'syncing' ? initLimit : syncLimit;
    if (now - (this.#owingSinceMs ?? now) > tickTimeMs * limit) {
      const [owed, name] =
        this.phase === 'syncing' ? ['NEWLEADER', 'initLimit'] : ['a proposal', 'syncLimit'];
      this.close(`${owed} has not been acknowledged within ${name}`);
      return;
    }
    if (this.isObserver && this.phase === 'live' && this.#currentTick() > this.deadlineTick) {
      this.close('the observer was silent for longer than syncLimit');
      return;
    }
    if (this.phase === 'acking' || this.phase === 'live') {
      this.connection.sendFirst({ type: PacketType.ping, zxid: lastProposed });
    }
  }

  /**
   * Sends a PING whose answer can be recognized. Learners, also Apache's, return the zxid of a PING and have no other use for it.
   * So the round is sent as a zxid of epoch 0, which no leader has. It must not overtake UPTODATE, because a learner ignores
   * pings until then.
   */
  askRound(round: number): void {
    if (this.phase === 'live') this.send({ type: PacketType.ping, zxid: zxidOf(0, round) });
  }

  isSynced(tick: number): boolean {
    return this.phase === 'live' && tick <= this.deadlineTick;
  }

  close(reason: string): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#context.log('warn', 'closed the connection of a learner', { sid: this.sid, reason });
    this.#context.close(this.connection.id);
    this.#ended();
  }

  /** The connection has ended, but not by a call of `close`. */
  #lost(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#ended();
  }

  #ended(): void {
    this.connection.abandon();
    this.#leader.handlerClosed(this);
  }
}

/** The result can be sent to every learner. A large proposal is encoded here, so that all of them share its bytes. */
export function proposalOf({ zxid, bytes }: CommittedTxn, { config }: CoreContext): Outgoing {
  const packet = { type: PacketType.proposal, zxid, data: bytes };
  return bytes.length < thresholdsOf(config).sharedProposalBytes ? packet : encodePacket(packet);
}

function* snapshotChunks(view: SnapshotView, { config }: CoreContext): Generator<Uint8Array, void> {
  yield* encodeSnapshotStream(view, thresholdsOf(config).snapshotChunkBytes);
  yield encode(ustring, SNAPSHOT_SIGNATURE);
}

/** Encodes committed transactions one at a time, because the history may be larger than any queue. */
function* historyChunks(txns: readonly CommittedTxn[]): Generator<Uint8Array, void> {
  for (const { zxid, bytes } of txns) {
    yield encodePacket({ type: PacketType.proposal, zxid, data: bytes });
    yield encodePacket({ type: PacketType.commit, zxid });
  }
}
