/** Followers join Apache's leaders too, which send some packets in another order than ours. */
import { expect, test } from 'vitest';
import { OpCode } from '../../../../../src/wire/client.ts';
import { encode, int } from '../../../../../src/wire/jute.ts';
import { LEARNER_PROTOCOL_VERSION, PacketType } from '../../../../../src/wire/quorum.ts';
import { encodeTxn } from '../../../../../src/wire/txn.ts';
import { type Zxid, zxidOf } from '../../../../../src/wire/zxid.ts';
import { FollowerRig } from '../../../../support/server/leader-rig.ts';

const NEW_EPOCH = zxidOf(1, 0);

function newSession(zxid: Zxid): Uint8Array {
  const header = { clientId: 7n, cxid: 0, zxid, time: 0n, type: OpCode.createSession };
  return encodeTxn({ header, txn: { type: OpCode.createSession, body: { timeoutMs: 20_000 } } });
}

test('a proposal may come before NEWLEADER, and its COMMIT before UPTODATE', () => {
  const rig = new FollowerRig();
  const protocol = encode(int, LEARNER_PROTOCOL_VERSION);
  expect(rig.receive(PacketType.leaderInfo, NEW_EPOCH, protocol)).toEqual([
    'FOLLOWERINFO',
    'ACKEPOCH',
  ]);
  const [one, two] = [zxidOf(1, 1), zxidOf(1, 2)];
  rig.receive(PacketType.diff, zxidOf(0, 0));
  rig.receive(PacketType.proposal, one, newSession(one));
  expect(rig.receive(PacketType.newLeader, NEW_EPOCH)).toEqual(['ACK']);
  expect(rig.replica.storage.lastLogged).toBe(0n);
  rig.receive(PacketType.commit, one);
  rig.receive(PacketType.proposal, two, newSession(two));
  // NEWLEADER again, and both proposals.
  expect(rig.receive(PacketType.upToDate, NEW_EPOCH)).toEqual(['ACK', 'ACK', 'ACK']);
  expect(rig.replica.lastProcessed).toBe(one);
  rig.receive(PacketType.commit, two);
  expect(rig.replica.lastProcessed).toBe(two);
});
