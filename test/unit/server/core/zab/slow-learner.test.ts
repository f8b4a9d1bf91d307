/** A learner behind a slow link, under large writes: it lives, and the leader must see that. */
import { expect, test } from 'vitest';
import type { ConnectionId } from '../../../../../src/base/core.ts';
import { LearnerHandler } from '../../../../../src/server/core/zab/learner-handler.ts';
import { PacketConnection } from '../../../../../src/server/core/zab/packet-connection.ts';
import { CreateRequest, OPEN_ACL, OpCode } from '../../../../../src/wire/client.ts';
import { encode } from '../../../../../src/wire/jute.ts';
import { zxidOf } from '../../../../../src/wire/zxid.ts';
import { LeaderRig, type ScriptedLearner } from '../../../../support/server/leader-rig.ts';

const LARGE_BYTES = 900_000;

/** A leader with two active followers and a session. */
function open(): { rig: LeaderRig; quick: ScriptedLearner; slow: ScriptedLearner } {
  const rig = new LeaderRig();
  const [quick, slow] = [rig.connect(1, 0), rig.connect(2, 0)];
  for (const learner of [quick, slow]) {
    learner.ackEpoch(0, zxidOf(0, 0));
    learner.ack(zxidOf(1, 0));
  }
  rig.propose();
  for (const learner of [quick, slow]) learner.ack(zxidOf(1, 1));
  expect(slow.received().at(-1)).toBe('COMMIT');
  return { rig, quick, slow };
}

/** The transactions 2, 3, … of the epoch, committed by the quick follower. */
function write(rig: LeaderRig, quick: ScriptedLearner, count: number): void {
  for (let number = 2; number < 2 + count; number++) {
    const request = { path: `/n${number}`, data: new Uint8Array(LARGE_BYTES), acl: OPEN_ACL };
    rig.propose(OpCode.create, encode(CreateRequest, { ...request, flags: 0 }));
    quick.ack(zxidOf(1, number));
    quick.take(LARGE_BYTES);
  }
}

test('a heartbeat overtakes the proposals that wait', () => {
  const { rig, quick, slow } = open();
  write(rig, quick, 10);
  expect(slow.received()).toEqual(['PROPOSAL', 'COMMIT', 'PROPOSAL']);
  rig.passHalfTick();
  expect(slow.received()).toEqual(['PING']);
  slow.take(2 * LARGE_BYTES);
  expect(slow.received()[0]).toBe('COMMIT');
});

test('a learner that takes the backlog slowly stays, one that takes nothing does not', () => {
  const { rig, quick, slow } = open();
  const pass = (halfTicks: number, takenBytes: number): void => {
    for (let count = 0; count < halfTicks; count++) {
      quick.send(5, zxidOf(1, 0));
      if (takenBytes > 0) slow.take(takenBytes);
      rig.passHalfTick();
    }
  };
  write(rig, quick, 10);
  // 9 MB at 200 kB a half tick: four times syncLimit without an answer.
  pass(40, 200_000);
  expect(rig.closed.has(slow.connection)).toBe(false);
  expect(rig.leader.syncedFollowerCount).toBe(2);
  pass(9, 0);
  expect(rig.closed.has(slow.connection)).toBe(false);
  pass(3, 0);
  expect(rig.closed.has(slow.connection)).toBe(true);
});

test('a history larger than any queue is sent as the learner takes it', () => {
  const { rig } = open();
  const connection = new PacketConnection(rig.context, 99 as ConnectionId);
  const options = { configVersion: 0n, currentTick: () => 0 };
  const handler = new LearnerHandler(rig.context, rig.leader, connection, options);
  const bytes = new Uint8Array(1 << 20);
  const send = Array.from({ length: 1000 }, (_, index) => ({ zxid: zxidOf(1, index + 2), bytes }));
  handler.synchronize({
    digest: 0n,
    choice: { mode: 'DIFF', zxid: zxidOf(1, 1001), send },
    snapshot: undefined,
    outstanding: [],
    newLeader: new Uint8Array(0),
    onSnapshotSent: () => undefined,
  });
  for (let taken = 0; taken < 20; taken++) handler.drained(bytes.length);
  expect(handler.isClosed).toBe(false);
});
