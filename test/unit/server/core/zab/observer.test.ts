/** An observer hears of each committed transaction, forwards the writes of its clients, and decides nothing. */
import { expect, test } from 'vitest';
import { readReply } from '../../../../../src/wire/client.ts';
import { FrameReader } from '../../../../../src/wire/frame-reader.ts';
import { PacketType } from '../../../../../src/wire/quorum.ts';
import { zxidOf } from '../../../../../src/wire/zxid.ts';
import { CrashDisk } from '../../../../support/server/crash-disk.ts';
import {
  LeaderRig,
  OBSERVER,
  type ScriptedLearner,
} from '../../../../support/server/leader-rig.ts';
import { configOf, ScriptedEnsemble } from '../../../../support/server/scripted-ensemble.ts';
import { request } from '../../../../support/server/server-rig.ts';

test('no quorum counts an observer, whatever it acknowledges', () => {
  const rig = new LeaderRig();
  const observer = rig.connect(OBSERVER, 0);
  observer.ackEpoch(0, zxidOf(0, 0));
  // The leader itself and the observer are two of four servers, but one of three voters.
  expect(rig.acts).not.toContain('EpochProposed');

  const voter = rig.connect(1, 0);
  expect(rig.acts).toContain('EpochProposed');
  const later = rig.connect(OBSERVER, 0);
  later.ackEpoch(0, zxidOf(0, 0));
  expect(rig.acts).not.toContain('CurrentEpochSaved');
  voter.ackEpoch(0, zxidOf(0, 0));
  expect(later.received()).toEqual(['LEADERINFO', 'DIFF', 'NEWLEADER']);
  later.ack(zxidOf(1, 0));
  expect(rig.acts).not.toContain('LeaderEstablished');
  voter.ack(zxidOf(1, 0));
  expect(later.received()).toEqual(['UPTODATE']);
  expect(voter.received()).toEqual(['LEADERINFO', 'DIFF', 'NEWLEADER', 'UPTODATE']);

  rig.propose();
  later.ack(zxidOf(1, 1));
  expect(rig.acts).not.toContain('ProposalCommitted');
  expect(later.received()).toEqual([]);
  voter.ack(zxidOf(1, 1));
  expect(voter.received()).toEqual(['PROPOSAL', 'COMMIT']);
  expect(later.received()).toEqual(['INFORM']);
  expect([rig.leader.syncedFollowerCount, rig.leader.syncedObserverCount]).toEqual([1, 1]);
});

test('an observer that answers no ping is closed after syncLimit', () => {
  const rig = new LeaderRig();
  const voter = rig.connect(1, 0);
  const observer = rig.connect(OBSERVER, 0);
  for (const learner of [voter, observer]) {
    learner.ackEpoch(0, zxidOf(0, 0));
    learner.ack(zxidOf(1, 0));
  }
  const pass = (halfTicks: number, answering: readonly ScriptedLearner[]): void => {
    for (let count = 0; count < halfTicks; count++) {
      for (const learner of answering) learner.send(PacketType.ping, zxidOf(1, 0));
      rig.passHalfTick();
    }
  };
  pass(40, [voter, observer]);
  expect(rig.closed.size).toBe(0);
  const { syncLimit } = rig.context.config;
  pass(2 * syncLimit - 2, [voter]);
  expect(rig.closed.size).toBe(0);
  pass(4, [voter]);
  expect([...rig.closed]).toEqual([observer.connection]);
});

test('an observer that joins between a proposal and its commit gets the transaction once', () => {
  const rig = new LeaderRig();
  const voter = rig.connect(1, 0);
  voter.ackEpoch(0, zxidOf(0, 0));
  voter.ack(zxidOf(1, 0));
  rig.propose();
  const observer = rig.connect(OBSERVER, 0);
  observer.ackEpoch(0, zxidOf(0, 0));
  expect(observer.received()).toEqual(['LEADERINFO', 'DIFF', 'NEWLEADER']);
  voter.ack(zxidOf(1, 1));
  observer.ack(zxidOf(1, 0));
  expect(observer.received()).toEqual(['INFORM', 'UPTODATE']);
});

test('clients of an observer write through the leader, and read what is committed', () => {
  const ensemble = new ScriptedEnsemble(0);
  const disks = new Map([1, 2, 3].map((sid) => [sid, new CrashDisk()] as const));
  for (const [sid, disk] of disks) {
    ensemble.add({ ...configOf(sid, 500, [3]), isTraced: true }, disk);
  }
  ensemble.start();
  const isServing = (sid: number): boolean => ensemble.core(sid).status().isServing;
  ensemble.run(20_000, () => [1, 2, 3].every(isServing));
  const modes = [1, 2, 3].map((sid) => ensemble.core(sid).status().mode);
  expect(modes).toEqual(['follower', 'leader', 'observer']);

  const frames = new FrameReader(1 << 20);
  const replies: Uint8Array[] = [];
  const send = ensemble.connect(3, (bytes) => {
    frames.push(bytes);
    for (let frame = frames.next(); frame !== undefined; frame = frames.next()) replies.push(frame);
  });
  ensemble.transcript.length = 0;
  send(request.connect(20_000));
  ensemble.run(25_000, () => replies.length === 1);
  send(request.create(1, '/by-an-observer', new Uint8Array(1)));
  ensemble.run(30_000, () => replies.length === 2);
  expect(readReply(replies[1] as Uint8Array).header).toMatchObject({ xid: 1, err: 0 });

  const packets = (from: number, to: number): string[] =>
    ensemble.transcript
      .filter((line) => line.startsWith(`${from} → ${to}`) && !line.includes('PING'))
      .map((line) => line.split(/ +/)[3] ?? '');
  expect(packets(3, 2)).toEqual(['REQUEST', 'REQUEST']);
  expect(packets(2, 3)).toEqual(['INFORM', 'INFORM']);
  const digest = ensemble.digests.get(2);
  expect([digest, ensemble.digests.get(3)]).toEqual([expect.any(String), digest]);
});
