/**
 * Who may be counted by a leader. Learners are scripted packet by packet, and the leader's log stands still
 * until the test lets it continue. Both mistakes that are shut out here lose acknowledged writes; the model of the
 * running server found them (its mutants `knownEpochCounts` and `staleAcksCount`).
 */
import { expect, test } from 'vitest';
import type { ConnectionId } from '../../../../../src/base/core.ts';
import { zxidOf } from '../../../../../src/wire/zxid.ts';
import { LeaderRig, OBSERVER } from '../../../../support/server/leader-rig.ts';

test('who had accepted the epoch before, from whomever, does not count toward its quorum', () => {
  const rig = new LeaderRig();
  const one = rig.connect(1, 0);
  const two = rig.connect(2, 0);
  rig.settle();
  expect(one.received()).toEqual(['LEADERINFO']);
  expect(two.received()).toEqual(['LEADERINFO']);

  // An earlier leader of this epoch has the promise of 1; its history is not reported.
  one.ackEpoch(-1, zxidOf(1, 1));
  expect(rig.acts).not.toContain('CurrentEpochSaved');
  expect(one.received()).toEqual([]);
  expect(rig.closed.size).toBe(0);

  two.ackEpoch(0, zxidOf(0, 0));
  expect(rig.acts).toContain('CurrentEpochSaved');
  expect(one.received()).toEqual(['SNAP', 'NEWLEADER']);
  expect(two.received()).toEqual(['DIFF', 'NEWLEADER']);
});

test('what a learner acknowledged before it was cut back does not count any more', () => {
  const rig = new LeaderRig();
  const learner = rig.connect(1, 0);
  learner.ackEpoch(0, zxidOf(0, 0));
  learner.ack(zxidOf(1, 0));
  expect(learner.received()).toEqual(['LEADERINFO', 'DIFF', 'NEWLEADER', 'UPTODATE']);

  rig.isLogFrozen = true;
  rig.propose();
  learner.ack(zxidOf(1, 1));
  expect(learner.received()).toEqual(['PROPOSAL']);
  expect(rig.acts).toContain('AckReceived');

  // It comes back with the transaction, which the leader has not committed and lets it throw away.
  const again = rig.connect(1, 1);
  again.ackEpoch(-1, zxidOf(1, 1));
  // Before NEWLEADER, the COMMIT would break followers of version 3.8.0.
  expect(again.received()).toEqual(['LEADERINFO', 'SNAP', 'NEWLEADER', 'PROPOSAL']);

  // Now only the leader's own disk has it.
  rig.isLogFrozen = false;
  rig.settle();
  expect(rig.acts).toContain('TxnFlushed');
  expect(rig.acts).not.toContain('ProposalCommitted');

  again.ack(zxidOf(1, 0));
  again.ack(zxidOf(1, 1));
  expect(rig.acts).toContain('ProposalCommitted');
  expect(again.received()).toEqual(['UPTODATE', 'COMMIT']);
});

test('a learner may acknowledge the history that it was sent before NEWLEADER', () => {
  const rig = new LeaderRig();
  const learner = rig.connect(1, 0);
  learner.ackEpoch(0, zxidOf(0, 0));
  learner.ack(zxidOf(0, 1));
  expect(learner.received()).toEqual(['LEADERINFO', 'DIFF', 'NEWLEADER']);
  learner.ack(zxidOf(1, 0));
  expect(learner.received()).toEqual(['UPTODATE']);
});

test('a learner with a longer history is refused only until a quorum has accepted the epoch', () => {
  const rig = new LeaderRig();
  const early = rig.connect(1, 0);
  early.ackEpoch(0, zxidOf(0, 7));
  expect(rig.closed.size).toBe(1);

  rig.connect(2, 0).ackEpoch(0, zxidOf(0, 0));
  expect(rig.acts).toContain('CurrentEpochSaved');
  const late = rig.connect(1, 0);
  late.ackEpoch(0, zxidOf(0, 7));
  expect(rig.closed.size).toBe(1);
  expect(late.received()).toEqual(['LEADERINFO', 'SNAP', 'NEWLEADER']);
});

test('a voter that has accepted a newer epoch can join only after a new election', () => {
  const rig = new LeaderRig();
  const learner = rig.connect(1, 0);
  learner.ackEpoch(0, zxidOf(0, 0));
  learner.ack(zxidOf(1, 0));
  // The promise of an observer does not count.
  rig.connect(OBSERVER, 2);

  const reasons: string[] = [];
  rig.onEnd = (reason) => reasons.push(reason);
  rig.connect(2, 2);
  expect(reasons).toEqual(['server 2 has accepted epoch 2']);
});

test('connections without an identity end', () => {
  const rig = new LeaderRig();
  const learner = rig.connect(1, 0);
  learner.ackEpoch(0, zxidOf(0, 0));
  learner.ack(zxidOf(1, 0));
  const [silent, large] = [90, 92] as [ConnectionId, ConnectionId];
  for (const connection of [silent, large]) rig.leader.accepted(connection);

  // The head of a packet with 2 MB of data.
  const bytes = new Uint8Array(2000);
  bytes.set([0, 0x1f, 0, 0], 12);
  rig.leader.handle({ type: 'bytes-received', connection: large, bytes });
  expect([...rig.closed]).toEqual([large]);

  const { initLimit, syncLimit } = rig.context.config;
  const pass = (halfTicks: number): void => {
    for (let count = 0; count < halfTicks; count++) {
      learner.send(5, zxidOf(1, 0));
      rig.passHalfTick();
    }
  };
  pass(2 * (initLimit + syncLimit));
  expect(rig.closed.has(silent)).toBe(false);
  pass(2);
  expect([...rig.closed]).toEqual([large, silent]);
});

test.each([true, false])(
  'leaderServes=%s decides whether a leader takes clients',
  (servesAsLeader) => {
    const rig = new LeaderRig({ servesAsLeader });
    const learner = rig.connect(1, 0);
    learner.ackEpoch(0, zxidOf(0, 0));
    learner.ack(zxidOf(1, 0));
    expect(learner.received()).toContain('UPTODATE');
    expect(rig.clientPort.isServing).toBe(servesAsLeader);
  },
);
