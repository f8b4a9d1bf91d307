/**
 * One leader core whose learners are scripted packet by packet, or one follower core with a scripted leader. The test
 * decides when the disk completes, when a learner takes what it is sent, and how time passes.
 */

import { expect } from 'vitest';
import type { ConnectionId } from '../../../src/base/core.ts';
import { Prng } from '../../../src/base/prng.ts';
import { ClientPort } from '../../../src/server/core/clients/client-port.ts';
import type { ServerConfig } from '../../../src/server/core/context/config.ts';
import type { CoreContext } from '../../../src/server/core/context/context.ts';
import { ServerMetrics } from '../../../src/server/core/context/server-metrics.ts';
import { Membership } from '../../../src/server/core/membership/membership.ts';
import { QuorumVerifier } from '../../../src/server/core/quorum/quorum-verifier.ts';
import { Replica } from '../../../src/server/core/replica/replica.ts';
import { Storage } from '../../../src/server/core/storage/storage.ts';
import { Follower } from '../../../src/server/core/zab/follower.ts';
import { Leader } from '../../../src/server/core/zab/leader.ts';
import { MasterChoice } from '../../../src/server/core/zab/observer-master.ts';
import { OpCode } from '../../../src/wire/client.ts';
import { encode, int } from '../../../src/wire/jute.ts';
import {
  encodePacket,
  LEARNER_PROTOCOL_VERSION,
  LearnerInfo,
  PacketType,
  packetName,
  SNAPSHOT_SIGNATURE,
  tryReadPacket,
} from '../../../src/wire/quorum.ts';
import { type Zxid, zxidOf } from '../../../src/wire/zxid.ts';
import { CrashDisk } from './crash-disk.ts';
import { configOf } from './scripted-ensemble.ts';

const SID = 3;
export const OBSERVER = 4;

/** What a role of a server needs, on an empty disk. */
class RoleRig {
  readonly replica: Replica;
  readonly clientPort: ClientPort;
  readonly membership: Membership;
  readonly context: CoreContext;
  readonly acts: string[] = [];
  isLogFrozen = false;
  readonly #disk = new CrashDisk();
  readonly #files: Array<Parameters<CoreContext['file']>> = [];
  readonly #sent = new Map<ConnectionId, Uint8Array[]>();
  readonly closed = new Set<ConnectionId>();
  readonly paused = new Set<ConnectionId>();
  readonly #timers = new Map<string, { readonly atMs: number; readonly fire: () => void }>();
  #now = 0;
  #nextConnection = 1;

  constructor(settings: Partial<ServerConfig> = {}) {
    this.context = this.#makeContext(settings);
    const { context } = this;
    const replica = new Replica(context, new Storage(context));
    this.replica = replica;
    replica.recover((recovered) => expect(recovered).toEqual({ ok: true }));
    this.settle();
    this.clientPort = new ClientPort(context, replica, () => undefined);
    this.membership = new Membership(SID, new QuorumVerifier(context.config.servers));
  }

  #makeContext(settings: Partial<ServerConfig>): CoreContext {
    const ignored = (): void => undefined;
    return {
      config: { ...configOf(SID, 500, [OBSERVER]), isTraced: true, ...settings },
      metrics: new ServerMetrics(),
      prng: new Prng(1),
      now: () => this.#now,
      wallMs: () => 1_700_000_000_000,
      dial: () => this.openConnection(),
      send: (connection, bytes) => this.#sent.get(connection)?.push(bytes),
      close: (connection) => this.closed.add(connection),
      pauseReading: (connection) => this.paused.add(connection),
      resumeReading: (connection) => this.paused.delete(connection),
      listen: ignored,
      unlisten: ignored,
      setTimer: (timer, afterMs, fire) => {
        this.#timers.set(timer, { atMs: this.#now + afterMs, fire });
      },
      cancelTimer: (timer) => this.#timers.delete(timer),
      file: (...operation) => this.#files.push(operation),
      afterTurn: (then) => then(),
      afterStep: (then) => then(),
      trace: (act) => this.acts.push(act),
      log: ignored,
      halt: (code, reason) => expect.fail(`${code} ${reason}`),
    };
  }

  /** Carries out what the disk has been asked for; a frozen log keeps its transactions waiting. */
  settle(): void {
    for (;;) {
      const ready = this.#files.findIndex(([{ path }]) => !(this.isLogFrozen && isLog(path)));
      const [operation] = ready < 0 ? [] : this.#files.splice(ready, 1);
      if (operation === undefined) return;
      const [request, done] = operation;
      done(this.#disk.execute(request));
    }
  }

  /** Lets half a tick pass, after which a leader sends its heartbeats. */
  passHalfTick(): void {
    this.#now += configOf(SID, 500).tickTimeMs / 2;
    for (const [name, timer] of [...this.#timers]) {
      if (timer.atMs > this.#now || this.#timers.get(name) !== timer) continue;
      this.#timers.delete(name);
      timer.fire();
    }
    this.settle();
  }

  openConnection(): ConnectionId {
    const connection = this.#nextConnection as ConnectionId;
    this.#nextConnection += 2;
    this.#sent.set(connection, []);
    return connection;
  }

  /** What a connection was sent since the last call, by name; a snapshot's stream is left out. */
  received(connection: ConnectionId): string[] {
    const names: string[] = [];
    let isStream = false;
    for (const bytes of this.#sent.get(connection) ?? []) {
      if (isStream) {
        isStream = new TextDecoder().decode(bytes.subarray(4)) !== SNAPSHOT_SIGNATURE;
        continue;
      }
      const type = tryReadPacket(bytes, 0)?.packet.type ?? 0;
      isStream = type === PacketType.snap;
      names.push(packetName(type));
    }
    this.#sent.set(connection, []);
    return names;
  }
}

/** A leader on its own, among three servers and an observer. */
export class LeaderRig extends RoleRig {
  readonly leader: Leader;
  onEnd = (reason: string): void => expect.fail(reason);

  constructor(settings: Partial<ServerConfig> = {}) {
    super(settings);
    this.leader = new Leader({
      context: this.context,
      replica: this.replica,
      clientPort: this.clientPort,
      membership: this.membership,
      onEnd: (_, reason) => this.onEnd(reason),
      onEstablished: () => undefined,
    });
    this.leader.start();
  }

  connect(sid: number, acceptedEpoch: number): ScriptedLearner {
    const connection = this.openConnection();
    this.leader.accepted(connection);
    const learner = new ScriptedLearner(this, connection);
    const type = sid === OBSERVER ? PacketType.observerInfo : PacketType.followerInfo;
    learner.send(type, zxidOf(acceptedEpoch, 0), {
      data: encode(LearnerInfo, {
        sid: BigInt(sid),
        protocolVersion: LEARNER_PROTOCOL_VERSION,
        configVersion: 0n,
      }),
    });
    return learner;
  }

  propose(type: number = OpCode.createSession, body = encode(int, 20_000)): void {
    const origin = { kind: 'internal' as const };
    const request = { origin, sessionId: 7n, cxid: 0, type, body, authinfo: [] };
    expect(this.leader.submitWrite(request)).toBeUndefined();
    this.settle();
  }
}

/** A follower whose leader is scripted. */
export class FollowerRig extends RoleRig {
  readonly follower: Follower;
  onEnd = (reason: string): void => expect.fail(reason);
  readonly #connection = 1 as ConnectionId;

  constructor() {
    super();
    this.follower = new Follower({
      masters: new MasterChoice(),
      context: this.context,
      replica: this.replica,
      clientPort: this.clientPort,
      membership: this.membership,
      leader: 1,
      onEnd: (_, reason) => this.onEnd(reason),
      onActivated: () => undefined,
    });
    this.follower.start();
    this.follower.handle({ type: 'connection-established', connection: this.#connection });
  }

  /** Returns the names of the packets that the follower answers. */
  receive(type: number, zxid: Zxid, data: Uint8Array | null = null): string[] {
    const bytes = encodePacket({ type, zxid, data });
    this.follower.handle({ type: 'bytes-received', connection: this.#connection, bytes });
    this.settle();
    return this.received(this.#connection);
  }
}

const isLog = (path: string): boolean => path.includes('/log.');

export class ScriptedLearner {
  readonly #rig: LeaderRig;
  readonly connection: ConnectionId;

  constructor(rig: LeaderRig, connection: ConnectionId) {
    this.#rig = rig;
    this.connection = connection;
  }

  send(type: number, zxid: Zxid, { data }: { readonly data?: Uint8Array } = {}): void {
    const bytes = encodePacket({ type, zxid, data: data ?? null });
    this.#rig.leader.handle({ type: 'bytes-received', connection: this.connection, bytes });
    this.#rig.settle();
  }

  ackEpoch(currentEpoch: number, lastZxid: Zxid): void {
    this.send(PacketType.ackEpoch, lastZxid, { data: encode(int, currentEpoch) });
  }

  /** Takes so many bytes of what it was sent. */
  take(sizeBytes: number): void {
    this.#rig.leader.handle({ type: 'bytes-drained', connection: this.connection, sizeBytes });
    this.#rig.settle();
  }

  ack(zxid: Zxid): void {
    this.send(PacketType.ack, zxid);
  }

  received(): string[] {
    return this.#rig.received(this.connection);
  }
}
