/** With a larger `jute.maxbuffer`, a request may be longer than any limit that follows from its default. */
import { expect, test } from 'vitest';
import type { ConnectionId } from '../../../../../src/base/core.ts';
import { Database } from '../../../../../src/server/core/tree/database.ts';
import { PacketConnection } from '../../../../../src/server/core/zab/packet-connection.ts';
import { ReceivedSnapshot } from '../../../../../src/server/core/zab/received-snapshot.ts';
import { OPEN_ACL, OpCode } from '../../../../../src/wire/client.ts';
import { encode, ustring } from '../../../../../src/wire/jute.ts';
import { encodePacket, PacketType, SNAPSHOT_SIGNATURE } from '../../../../../src/wire/quorum.ts';
import { encodeSnapshotStream } from '../../../../../src/wire/storage.ts';
import { zxidOf } from '../../../../../src/wire/zxid.ts';
import { LeaderRig } from '../../../../support/server/leader-rig.ts';
import { ServerRig } from '../../../../support/server/server-rig.ts';

const maxFrameSizeBytes = 5_000_000;
const data = new Uint8Array(4_000_000).fill(120);

function connect(): PacketConnection {
  return new PacketConnection(new LeaderRig({ maxFrameSizeBytes }).context, 1 as ConnectionId);
}

test('a client may write as much as the limit permits', () => {
  const client = new ServerRig({ maxFrameSizeBytes }).connect();
  client.ask({ op: 'create', path: '/a', data, mode: 'persistent' });
  expect(client.ask({ op: 'getData', path: '/a', watch: false }).data).toHaveLength(data.length);
});

test('servers send it to each other', () => {
  const connection = connect();
  connection.received(encodePacket({ type: PacketType.proposal, zxid: 1n, data }));
  expect(connection.next()?.data).toHaveLength(data.length);
});

test('a learner reads it in a snapshot', () => {
  const database = new Database();
  const body = { path: '/a', data, acl: OPEN_ACL, isEphemeral: false, parentCversion: 1 };
  const header = { clientId: 7n, cxid: 1, zxid: 1n, time: 1n, type: OpCode.create };
  database.apply({ header, txn: { type: OpCode.create, body } });
  const connection = connect();
  for (const chunk of encodeSnapshotStream(database.openSnapshot())) connection.received(chunk);
  connection.received(encode(ustring, SNAPSHOT_SIGNATURE));
  const copy = new Database();
  const snapshot = new ReceivedSnapshot(copy, zxidOf(0, 1), { maxFrameSizeBytes });
  expect(snapshot.read(connection)).toBe(true);
  expect(copy.tree.get('/a')?.dataLength).toBe(data.length);
});
