/** A peer that breaks the protocol loses its connection. It reaches no assertion. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { OpCode } from '../../../src/wire/client.ts';
import { encode, int } from '../../../src/wire/jute.ts';
import {
  encodeForwarded,
  LEARNER_PROTOCOL_VERSION,
  PacketType,
  RevalidateRequest,
} from '../../../src/wire/quorum.ts';
import { encodeTxn } from '../../../src/wire/txn.ts';
import { ZXID_ZERO, type Zxid, zxidOf } from '../../../src/wire/zxid.ts';
import { FollowerRig, LeaderRig } from '../../support/server/leader-rig.ts';

const { ack, commit, diff, inform, newLeader, proposal, snap, trunc, upToDate } = PacketType;
const [EPOCH, ONE, TWO] = [zxidOf(1, 0), zxidOf(1, 1), zxidOf(1, 2)];

/** A type, a zxid, and the zxid inside of the transaction if it differs. */
type Sent = readonly [number, Zxid, Zxid?];

/** Returns why the follower has ended, if it has. Then the server keeps its memory, as it does before an election. */
function follow(packets: readonly Sent[]): string | undefined {
  const rig = new FollowerRig();
  let ended: string | undefined;
  const retain = (): void => {
    const { unapplied } = rig.follower;
    if (unapplied !== undefined) rig.replica.retain(unapplied, () => undefined);
  };
  rig.onEnd = (reason) => {
    ended = reason;
    retain();
  };
  rig.receive(PacketType.leaderInfo, EPOCH, encode(int, LEARNER_PROTOCOL_VERSION));
  for (const [kind, outer, zxid = outer] of packets) {
    const type = OpCode.createSession;
    const header = { clientId: 7n, cxid: 0, zxid, time: 0n, type };
    rig.receive(kind, outer, encodeTxn({ header, txn: { type, body: { timeoutMs: 4000 } } }));
  }
  if (ended === undefined) retain();
  rig.passHalfTick();
  return ended;
}

const begun: Sent = [diff, ZXID_ZERO];
const first: readonly Sent[] = [
  [proposal, ONE],
  [commit, ONE],
];
const joined: readonly Sent[] = [begun, [newLeader, EPOCH], [upToDate, EPOCH]];

test.each<[string, readonly Sent[]]>([
  ['TRUNC came out of turn', [begun, ...first, [trunc, ZXID_ZERO], ...first, [newLeader, EPOCH]]],
  ['PROPOSAL came out of turn', first],
  ['0x100000002 came instead of', [...joined, [proposal, ONE, TWO]]],
  ['matches no proposal', [...joined, [proposal, ONE], [inform, TWO]]],
  ['PROPOSAL of epoch 2, but 1 was agreed', [...joined, [proposal, zxidOf(2, 1)]]],
  ['SNAP of epoch 2, but 1 was agreed', [[snap, zxidOf(2, 1)]]],
])('a follower leaves: %s', (reason, packets) => {
  expect(follow(packets)).toContain(reason);
});

const zxids = fc.constantFrom(ZXID_ZERO, EPOCH, ONE, TWO, zxidOf(2, 1), zxidOf(-1, -1));

test('a follower survives any packets in the middle of a correct exchange', async () => {
  const correct: readonly Sent[] = [
    begun,
    ...first,
    ...joined.slice(1),
    [proposal, TWO],
    [commit, TWO],
  ];
  const packet = fc.tuple(fc.constantFrom(...Object.values(PacketType)), zxids);
  await fc.assert(
    fc.property(fc.nat(correct.length), fc.array(packet, { maxLength: 2 }), (at, wrong) => {
      expect(() => follow(correct.toSpliced(at, 0, ...wrong))).not.toThrow();
    }),
  );
});

test('a leader survives the packets of its learners in any order', async () => {
  const create = { sessionId: 7n, cxid: 0, type: OpCode.createSession, body: encode(int, 4000) };
  const bodies = new Map<number, Uint8Array>([
    [PacketType.ackEpoch, encode(int, 0)],
    [PacketType.request, encodeForwarded(create)],
    [PacketType.revalidate, encode(RevalidateRequest, { sessionId: 7n, timeoutMs: 4000 })],
  ]);
  const packet = fc.tuple(
    fc.nat(2),
    fc.constantFrom(ack, PacketType.ping, ...bodies.keys()),
    zxids,
  );
  await fc.assert(
    fc.property(fc.nat(2), fc.array(packet, { maxLength: 30, size: 'max' }), (steps, packets) => {
      const rig = new LeaderRig();
      const learners = [1, 2, 4].map((sid) => rig.connect(sid, 0));
      if (steps > 0) learners[0]?.ackEpoch(0, ZXID_ZERO);
      if (steps > 1) learners[0]?.ack(EPOCH);
      for (const [from, type, zxid] of packets) {
        const data = bodies.get(type) ?? new Uint8Array(0);
        expect(() => learners[from]?.send(type, zxid, { data })).not.toThrow();
      }
    }),
  );
});

test('a learner with the id of the leader is refused: its ACK would count as a flush of the leader', () => {
  const rig = new LeaderRig();
  const { connection } = rig.connect(rig.context.config.sid, 0);
  expect(rig.closed).toContain(connection);
});
