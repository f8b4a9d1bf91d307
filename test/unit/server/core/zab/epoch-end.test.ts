/** The counter of a zxid has an end, and so have the epochs. */
import { expect, test } from 'vitest';
import { isSuccessor } from '../../../../../src/server/core/storage/replay.ts';
import { Primary } from '../../../../../src/server/core/zab/primary.ts';
import { OpCode } from '../../../../../src/wire/client.ts';
import { encode, int } from '../../../../../src/wire/jute.ts';
import { EPOCH_MAX, formatHex, type Zxid, zxidOf } from '../../../../../src/wire/zxid.ts';
import { CrashDisk } from '../../../../support/server/crash-disk.ts';
import { LeaderRig } from '../../../../support/server/leader-rig.ts';
import { ServerRig } from '../../../../support/server/server-rig.ts';

test('the last zxid of an epoch is upstream’s', () => {
  const { context, replica } = new LeaderRig();
  const primary = new Primary(context, replica, zxidOf(7, 0xfffffffc), () => undefined);
  const decide = (): Zxid | undefined => {
    const origin = { kind: 'internal' as const };
    const [type, body] = [OpCode.createSession, encode(int, 20_000)];
    const decided = primary.decide({ origin, sessionId: 7n, cxid: 0, type, body, authinfo: [] });
    return decided === 'malformed' ? undefined : decided.zxid;
  };
  const zxids: Array<Zxid | undefined> = [];
  while (!primary.isExhausted) zxids.push(decide());
  expect(zxids).toEqual([zxidOf(7, 0xfffffffd), zxidOf(7, 0xfffffffe)]);
  primary.beginEpoch();
  expect(decide()).toBe(zxidOf(8, 1));
});

test('a standalone server goes on in the next epoch, also after a restart', () => {
  const disk = new CrashDisk();
  const zxids: string[] = [];
  for (const round of [1, 2]) {
    const client = new ServerRig({ txnsPerEpoch: 3 }, disk).connect();
    for (const name of ['a', 'b']) {
      const path = `/${name}${round}`;
      client.ask({ op: 'create', path, data: null, mode: 'persistent' });
      const { stat } = client.ask({ op: 'exists', path }) as { stat: { czxid: bigint } };
      zxids.push(formatHex(stat.czxid));
    }
  }
  // Each round has created a session first.
  expect(zxids).toEqual(['0x2', '0x3', '0x100000002', '0x100000003']);
});

test('a log may cross the end of an epoch as Apache’s standalone server does', () => {
  expect(isSuccessor(zxidOf(1, 0xffffffff), zxidOf(2, 0))).toBe(true);
  expect(isSuccessor(zxidOf(1, 0xfffffffe), zxidOf(2, 1))).toBe(true);
  expect(isSuccessor(zxidOf(1, 0xfffffffe), zxidOf(2, 0))).toBe(false);
});

test('an ensemble reaches the last epoch, and reports that no other is left', () => {
  const rig = new LeaderRig();
  const learner = rig.connect(1, EPOCH_MAX - 1);
  learner.ackEpoch(0, zxidOf(0, 0));
  learner.ack(zxidOf(EPOCH_MAX, 0));
  rig.propose();
  learner.ack(zxidOf(EPOCH_MAX, 1));
  expect(learner.received()).toEqual([
    ...['LEADERINFO', 'DIFF', 'NEWLEADER', 'UPTODATE', 'PROPOSAL', 'COMMIT'],
  ]);
  expect(() => new LeaderRig().connect(1, EPOCH_MAX)).toThrow('copy the data into a new ensemble');
});

test('a leader that steps down at the end of its epoch has not expired the session that made it do so', () => {
  const rig = new LeaderRig({ txnsPerEpoch: 1 });
  const learner = rig.connect(1, 0);
  learner.ackEpoch(0, zxidOf(0, 0));
  learner.ack(zxidOf(1, 0));
  rig.propose(OpCode.createSession, encode(int, 100));
  learner.ack(zxidOf(1, 1));
  expect(() => {
    for (let halfTick = 0; halfTick < 4; halfTick++) rig.passHalfTick();
  }).toThrow('the zxid counter of this epoch is used up');
  expect(rig.acts).not.toContain('SessionExpired');
});
