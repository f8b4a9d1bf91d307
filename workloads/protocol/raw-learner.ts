/** A learner on a plain socket. It is not a member, and sends only what its visit asks for. */

import { zk } from '../../src/client/core/zk.ts';
import type { Program } from '../../src/program/program.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import { encode, int } from '../../src/wire/jute.ts';
import {
  encodePacket,
  LEARNER_PROTOCOL_VERSION,
  LearnerInfo,
  PacketType,
  type SentPacket,
  tryReadPacket,
} from '../../src/wire/quorum.ts';
import { epochOf, zxidFrom, zxidOf } from '../../src/wire/zxid.ts';
import { ROOT } from './fixtures.ts';
import { expectEqual, type Link, type Visit } from './visit.ts';

/** Above the sid of any member. */
const FIRST_SID = 90;

/** Returns undefined if a server in this mode takes no learners. */
export function learnerPort({ cluster }: Visit, mode: string): number | undefined {
  if (mode === 'leader') return zookeeper.ports.quorum;
  return mode === 'follower' ? cluster.observerMasterPort : undefined;
}

export class RawLearner {
  readonly link: Link;
  /** The first zxid of the server's epoch, which stands for NEWLEADER. */
  newLeader = 0n;
  readonly #visit: Visit;

  constructor(visit: Visit, link: Link) {
    this.#visit = visit;
    this.link = link;
  }

  /** Sends the first packet. Learners with the same `number` have the same sid. */
  static *dial(
    visit: Visit,
    port: number,
    number: number,
    type: number = PacketType.observerInfo,
  ): Program<RawLearner> {
    const learner = new RawLearner(visit, yield* visit.established(visit.dial(port)));
    const sid = BigInt(FIRST_SID + number);
    const info = { sid, protocolVersion: LEARNER_PROTOCOL_VERSION, configVersion: 0n };
    learner.send({ type, zxid: 0n, data: encode(LearnerInfo, info) });
    return learner;
  }

  /** Goes as far as LEADERINFO. */
  static *arrive(...dialing: Parameters<typeof RawLearner.dial>): Program<RawLearner> {
    const learner = yield* RawLearner.dial(...dialing);
    let bytes = new Uint8Array(0);
    for (;;) {
      const chunk = yield* learner.#visit.receive(learner.link, 'the first packet of a learner');
      bytes = Uint8Array.of(...bytes, ...chunk);
      const packet = tryReadPacket(bytes, 0)?.packet;
      if (packet === undefined) continue;
      expectEqual('the type of the first packet for a learner', packet.type, PacketType.leaderInfo);
      learner.newLeader = zxidOf(epochOf(zxidFrom(packet.zxid)), 0);
      return learner;
    }
  }

  send(packet: SentPacket): void {
    if (this.link.closedMs === undefined) this.#visit.send(this.link, encodePacket(packet));
  }

  /** Sends ACKEPOCH. */
  claim(lastZxid: bigint): void {
    this.send({ type: PacketType.ackEpoch, zxid: lastZxid, data: encode(int, -1) });
  }

  /** Claims a recent history, so that little has to be sent, and waits for the first byte of the rest. Returns when it asked. */
  *synchronize(): Program<number> {
    const { stat } = yield* zk.setData(ROOT, '');
    const askedMs = yield* zk.now();
    this.claim(stat.mzxid);
    yield* this.#visit.receive(this.link, 'ACKEPOCH');
    return askedMs;
  }

  /** Also acknowledges NEWLEADER. */
  *join(): Program<number> {
    const askedMs = yield* this.synchronize();
    this.send({ type: PacketType.ack, zxid: this.newLeader });
    return askedMs;
  }
}
