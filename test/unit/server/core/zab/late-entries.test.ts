/** Requests that arrive while a role ends, or while the members of the ensemble change. */
import { expect, test } from 'vitest';
import type { ConnectionId } from '../../../../../src/base/core.ts';
import type { ServingRole } from '../../../../../src/server/core/clients/serving.ts';
import { Listener } from '../../../../../src/server/core/context/seam.ts';
import { sessionPassword } from '../../../../../src/server/core/session/session-id.ts';
import {
  CreateMode,
  CreateRequest,
  encodeRequest,
  OPEN_ACL,
  OpCode,
  PathRequest,
  PathWatchRequest,
} from '../../../../../src/wire/client.ts';
import { zxidOf } from '../../../../../src/wire/zxid.ts';
import { LeaderRig } from '../../../../support/server/leader-rig.ts';
import { request } from '../../../../support/server/server-rig.ts';

/** Connects a client, and returns how it sends. */
function accept(rig: LeaderRig, connection: ConnectionId): (bytes: Uint8Array) => void {
  const { clientPort } = rig;
  const remote = '127.0.0.1:50000';
  clientPort.accepted({
    ...{ type: 'connection-accepted', connection, remote, listener: Listener.client },
  });
  return (bytes) => {
    clientPort.handle({ type: 'bytes-received', connection, bytes });
    rig.settle();
  };
}

test.each([
  ['write', request.create(1, '/a', new Uint8Array(0))],
  ['sync', encodeRequest({ xid: 1, type: OpCode.sync }, PathRequest, { path: '/' })],
])('a %s that ends the role does not block its session in the next one', (_name, bytes) => {
  const rig = new LeaderRig();
  const { clientPort } = rig;
  const role: ServingRole = {
    mode: 'leader',
    submitWrite: () => {
      clientPort.stopServing();
      return undefined;
    },
    submitSync: () => {
      clientPort.stopServing();
      return true;
    },
    checkSession: () => 'ok',
    touch: () => true,
    reopen: (_sessionId, _timeoutMs, done) => done(true),
  };
  clientPort.serve(role);
  const sessionId = 7n;
  const connection = rig.openConnection();
  const send = accept(rig, connection);
  send(request.connect(4000, { sessionId, password: sessionPassword(sessionId) }));
  expect(rig.closed.size).toBe(0);
  send(bytes);
  expect(rig.closed).toContain(connection);
  expect(clientPort.outstandingCount).toBe(0);
});

test('a session becomes known to all also while a change of the members is being saved', () => {
  const rig = new LeaderRig({ localSessions: 'upgraded' });
  const learner = rig.connect(1, 0);
  learner.ackEpoch(0, zxidOf(0, 0));
  learner.ack(zxidOf(1, 0));
  const connection = rig.openConnection();
  const send = accept(rig, connection);
  send(request.connect(4000));
  expect(rig.clientPort.localSessions?.count).toBe(1);

  let saved = (): void => {};
  Object.defineProperty(rig.membership, 'isSaving', { get: () => true });
  rig.membership.whenSaved = (done) => {
    saved = done;
  };
  rig.propose(OpCode.reconfig, new Uint8Array(0));
  const node = { path: '/e', data: null, acl: OPEN_ACL, flags: CreateMode.ephemeral };
  send(encodeRequest({ xid: 1, type: OpCode.create }, CreateRequest, node));
  const look = { path: '/e', watch: false };
  send(encodeRequest({ xid: 2, type: OpCode.exists }, PathWatchRequest, look));
  saved();
  rig.settle();
  for (let counter = 1; counter < 5; counter++) learner.ack(zxidOf(1, counter));
  expect(rig.clientPort.connections.get(connection)?.stats.lastCxid).toBe(2);
});
