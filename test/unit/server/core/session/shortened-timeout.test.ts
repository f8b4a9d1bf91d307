/** A client may resume its session with another timeout than before. */
import { expect, test } from 'vitest';
import { sessionPassword } from '../../../../../src/server/core/session/session-id.ts';
import { ConnectRequest, encodeFrame } from '../../../../../src/wire/client.ts';
import { ServerRig } from '../../../../support/server/server-rig.ts';

const TICK_MS = 1000;
const servers = [
  { sid: 1, host: 'h', quorumPort: 2888, electionPort: 3888, role: 'participant' },
] as const;

test.each([
  ['a single server', {}, 'globalSessionCount'],
  ['a leader', { servers }, 'globalSessionCount'],
  ['a server with local sessions', { servers, localSessions: 'fixed' }, 'localSessionCount'],
] as const)('%s ends a session after its new, shorter timeout', (_, config, count) => {
  const rig = new ServerRig(config);
  rig.pass(1000);
  const { sessionId } = rig.connect(20 * TICK_MS);
  const request = {
    protocolVersion: 0,
    lastZxidSeen: 0n,
    timeoutMs: 2 * TICK_MS,
    sessionId,
    password: sessionPassword(sessionId),
  };
  rig.dial(encodeFrame((writer) => ConnectRequest.write(writer, request)));
  rig.pass(2 * TICK_MS - 1);
  expect(rig.core.status()[count]).toBe(1);
  rig.pass(TICK_MS + 1);
  expect(rig.core.status()[count]).toBe(0);
});
