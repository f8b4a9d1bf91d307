/** Large transactions fill each window and queue of a server long before their number does. */
import { expect, test } from 'vitest';
import { HeldTxns } from '../../../../../src/server/core/replica/held-txns.ts';
import { CommittedLog } from '../../../../../src/server/core/storage/committed-log.ts';
import { ReplayWindow } from '../../../../../src/server/core/storage/replay-window.ts';
import { PacketConnection } from '../../../../../src/server/core/zab/packet-connection.ts';
import { OpCode, SetDataRequest } from '../../../../../src/wire/client.ts';
import { encode, int } from '../../../../../src/wire/jute.ts';
import { LEARNER_PROTOCOL_VERSION, PacketType } from '../../../../../src/wire/quorum.ts';
import { encodeTxn, type Txn } from '../../../../../src/wire/txn.ts';
import { ZXID_ZERO, zxidOf } from '../../../../../src/wire/zxid.ts';
import { CrashDisk } from '../../../../support/server/crash-disk.ts';
import { FollowerRig, LeaderRig } from '../../../../support/server/leader-rig.ts';
import { request, ServerRig } from '../../../../support/server/server-rig.ts';

/** 32 MB are exceeded by 34 of these. */
const data = new Uint8Array(1_000_000);
const upTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1);

function largeTxn(counter: number): Txn {
  const type = OpCode.setData;
  return {
    header: { clientId: 7n, cxid: counter, zxid: zxidOf(1, counter), time: 0n, type },
    txn: { type, body: { path: '/', data, version: counter } },
  };
}

test('the committed log keeps 32 MB, and does not overwrite what a learner still gets', () => {
  const log = new CommittedLog(500);
  const bytes = new Uint8Array(4_300_000);
  const firstBytes = (txns = log.entries): unknown[] => txns.map((txn) => txn.bytes[0]);
  let early = log.entries;
  for (const counter of upTo(12)) {
    log.add({ zxid: zxidOf(1, counter), bytes: bytes.fill(counter, 0, 1) });
    if (counter === 3) early = log.entries;
    expect(log.isLimitedByBytes).toBe(counter > 3);
  }
  expect(firstBytes()).toEqual([7, 8, 9, 10, 11, 12]);
  expect(firstBytes(early)).toEqual([1, 2, 3]);
});

test('a replay keeps the newest 32 MB', () => {
  const window = new ReplayWindow(500);
  for (const counter of upTo(100)) window.add({ zxid: zxidOf(1, counter), bytes: data });
  expect(window.all().map(({ zxid }) => zxid)).toEqual(upTo(34).map((n) => zxidOf(1, 66 + n)));
});

test('a recovery holds 32 MB back, and otherwise gives up reading without a leader', () => {
  const { context, replica } = new FollowerRig();
  const held = new HeldTxns(context, replica.storage, replica.database);
  held.hold([]);
  const target = held.target();
  for (const counter of upTo(35)) {
    target.apply(largeTxn(counter));
    expect(held.isTreeCommitted).toBe(counter < 34);
  }
  expect([held.last, replica.lastProcessed]).toEqual([undefined, zxidOf(1, 35)]);
});

test('128 MB wait for a learner, and as much more as its synchronization has', () => {
  const rig = new FollowerRig();
  const acceptedAfter = (chunks: number): number => {
    const connection = new PacketConnection(rig.context, rig.openConnection());
    connection.synchronize(
      upTo(chunks)
        .map(() => data)
        .values(),
      () => undefined,
    );
    connection.drained((chunks - 2) * data.length);
    return upTo(300).filter(() => connection.send(data)).length;
  };
  expect([acceptedAfter(2), acceptedAfter(52)]).toEqual([136, 186]);
});

test('many sessions have 32 MB of requests waiting, and all get their answers', () => {
  const rig = new ServerRig();
  const clients = upTo(40).map(() => rig.connect());
  rig.isDiskFrozen = true;
  for (const client of clients) client.send(request.setData(1, '/missing', data));
  expect(rig.core.status().outstanding).toBe(34);
  rig.isDiskFrozen = false;
  rig.settle();
  for (const client of clients) expect(client.replies()).toHaveLength(1);
});

/** Both followers have acknowledged 40 large proposals, and the leader's own disk has none. */
function leaderWithBacklog(): LeaderRig {
  const rig = new LeaderRig();
  const followers = [rig.connect(1, 0), rig.connect(2, 0)];
  for (const follower of followers) {
    follower.ackEpoch(0, ZXID_ZERO);
    follower.ack(zxidOf(1, 0));
  }
  rig.isLogFrozen = true;
  const body = encode(SetDataRequest, { path: '/', data, version: -1 });
  for (const counter of upTo(40)) {
    rig.propose(OpCode.setData, body);
    for (const follower of followers) follower.ack(zxidOf(1, counter));
  }
  return rig;
}

test('a leader commits only 32 MB ahead of its disk', () => {
  const rig = leaderWithBacklog();
  expect(rig.replica.lastProcessed).toBeLessThan(zxidOf(1, 35));
  rig.isLogFrozen = false;
  rig.settle();
  expect(rig.replica.lastProcessed).toBe(zxidOf(1, 40));
});

function reasonsWithinSyncLimit(rig: LeaderRig | FollowerRig): string[] {
  const reasons: string[] = [];
  rig.onEnd = (reason) => reasons.push(reason);
  for (const _ of upTo(2 * rig.context.config.syncLimit + 2)) rig.passHalfTick();
  return reasons;
}

test('a leader whose stuck disk holds up the writes steps down', () => {
  expect(reasonsWithinSyncLimit(leaderWithBacklog())).toEqual([expect.stringContaining('disk')]);
});

function synchronizingFollower(): FollowerRig {
  const rig = new FollowerRig();
  rig.receive(PacketType.leaderInfo, zxidOf(1, 0), encode(int, LEARNER_PROTOCOL_VERSION));
  rig.receive(PacketType.diff, ZXID_ZERO);
  return rig;
}

function followerWithBacklog(): FollowerRig {
  const rig = synchronizingFollower();
  rig.receive(PacketType.newLeader, zxidOf(1, 0));
  rig.receive(PacketType.upToDate, ZXID_ZERO);
  rig.isLogFrozen = true;
  for (const n of upTo(35)) rig.receive(PacketType.proposal, zxidOf(1, n), encodeTxn(largeTxn(n)));
  return rig;
}

test('a follower reads only 32 MB ahead of its disk', () => {
  const rig = followerWithBacklog();
  expect(rig.paused.size).toBe(1);
  rig.isLogFrozen = false;
  rig.settle();
  expect(rig.paused.size).toBe(0);
});

test('a follower that does not read because its disk is stuck stops serving', () => {
  expect(reasonsWithinSyncLimit(followerWithBacklog())).toEqual([expect.stringContaining('disk')]);
});

test('a follower keeps 64 MB of a DIFF in memory', () => {
  const rig = synchronizingFollower();
  for (const n of upTo(70)) {
    rig.receive(PacketType.proposal, zxidOf(1, n), encodeTxn(largeTxn(n)));
    rig.receive(PacketType.commit, zxidOf(1, n));
  }
  expect(rig.replica.storage.lastFlushed).toBe(zxidOf(1, 3));
  rig.isLogFrozen = true;
  expect(rig.receive(PacketType.newLeader, zxidOf(1, 0))).toEqual([]);
  expect(rig.replica.storage.lastLogged).toBe(zxidOf(1, 70));
});

/** Writes values of 10 kB, and counts the files of a kind afterwards. */
function filesAfter(rig: ServerRig, writes: number, prefix: string): number {
  const client = rig.connect();
  for (const xid of upTo(writes)) client.send(request.setData(xid, '/', data.subarray(0, 10_000)));
  return rig.fileNames.filter((name) => name.startsWith(prefix)).length;
}

test('snapSizeLimitInKb counts the bytes since the last snapshot, across restarts', () => {
  const disk = new CrashDisk();
  const life = (writes: number): number =>
    filesAfter(new ServerRig({ snapSizeLimitBytes: 100_000 }, disk), writes, 'snapshot.');
  expect(life(4)).toBe(1);
  life(4);
  expect(life(2)).toBe(2);
});

test('txnLogSizeLimitInKb begins new log files, and a restart reads all of them', () => {
  const disk = new CrashDisk();
  expect(filesAfter(new ServerRig({ logSizeLimitBytes: 25_000 }, disk), 10, 'log.')).toBe(4);
  const { stat } = new ServerRig({}, disk).connect().ask({ op: 'getData', path: '/' });
  expect(stat?.version).toBe(10);
});
