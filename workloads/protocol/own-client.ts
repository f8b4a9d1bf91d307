/** This project's client with a server that falls silent or sends nonsense, with a wrong password, and at its limits. */

import { zk } from '../../src/client/core/zk.ts';
import type { Program } from '../../src/program/program.ts';
import { SASL_USER } from '../../src/systems/zookeeper/nodes/client-rules.ts';
import { encodeFrame, encodeReply, SaslToken, Xid } from '../../src/wire/client.ts';
import { MISSING, ROOT } from './fixtures.ts';
import { Guest } from './guest.ts';
import { bytesOf } from './requests.ts';
import { expectEqual, type Visit } from './visit.ts';

/** The server falls silent once in each state of the client. */
export function* silentServer(visit: Visit): Program<void> {
  const thirdMs = visit.prng.int(4, 6) * visit.cluster.tickTimeMs;
  const guest = new Guest(visit, { sessionTimeoutMs: 3 * thirdMs });
  const givesUp = (what: string, dueMs: number): void => {
    const waitedMs = guest.silenceUntil(`give up ${what}`, () => !guest.hasConnection);
    expectEqual(`the time in ms after which Umpire's client gave up ${what}`, waitedMs, dueMs);
    guest.redial();
  };
  givesUp('a dial', thirdMs);
  // After a round of all hosts, the client allows for a slow ensemble.
  for (const thirds of [1, 1, 1, 2]) {
    guest.establish();
    givesUp('a handshake', thirds * thirdMs);
  }
  expectEqual(
    "the number of hosts that Umpire's client reports as failed",
    guest.core.failures.size,
    3,
  );
  yield* guest.connect();
  if (visit.cluster.hasUsers === 1) {
    guest.nowMs += visit.prng.int(1, 100);
    yield* guest.listen(() => guest.core.session.sessionId !== 0n);
    givesUp('a login', 2 * thirdMs);
    yield* guest.connect();
  }
  yield* guest.run(zk.connected());
  guest.nowMs += visit.prng.int(1, 100);
  yield* guest.run(zk.exists(ROOT));
  const heardMs = guest.nowMs;
  givesUp('a silent server', 2 * thirdMs);
  const pingMs = (guest.sendsMs.find((atMs) => atMs > heardMs) ?? 0) - heardMs;
  expectEqual(
    "the time in ms until the ping of Umpire's client",
    pingMs,
    thirdMs > 2000 ? thirdMs - 1000 : thirdMs,
  );
  guest.silenceUntil('give up its session', () => guest.core.session.state === 'lost');
  expectEqual(
    "the time in ms after which Umpire's client gave up its session",
    guest.nowMs - heardMs,
    4 * thirdMs,
  );
}

export function* clientLimits(visit: Visit): Program<void> {
  const guest = new Guest(visit, { maxRequestBytes: 600, maxReplyBytes: 400 });
  const expectOutcome = (what: string, actual: unknown, due: unknown): void =>
    expectEqual(`the outcome of ${what} in Umpire's client`, actual, due);
  const program = guest.submit(
    zk.pipeline([{ op: 'create', path: MISSING, data: null, mode: 'ephemeral' }]),
  );
  guest.step({ type: 'program-cancelled', program });
  yield* guest.connect();
  expectOutcome(
    'a create that was cancelled before it was sent',
    yield* guest.run(zk.delete(MISSING)),
    'NoNode',
  );
  const own = `${ROOT}/${guest.core.session.sessionId}`;
  expectOutcome(
    'too large a request',
    yield* guest.run(zk.create(own, new Uint8Array(600))),
    'MarshallingError',
  );
  yield* guest.run(zk.create(own, new Uint8Array(400), { mode: 'ephemeral' }));
  expectOutcome('too large a reply', yield* guest.run(zk.getData(own)), 'MarshallingError');
  expectOutcome('the next request', yield* guest.run(zk.getEphemerals(ROOT)), [own]);
  guest.submit(zk.exists(own));
  guest.receive(
    visit.prng.pick([
      encodeReply({ xid: 999, zxid: 0n, err: -101 }),
      encodeFrame((writer) => writer.int(1)),
    ]),
  );
  expectOutcome('a reply that fits no request', guest.core.session.state, 'disconnected');
  guest.redial();
  yield* guest.connect();
  yield* guest.run(zk.close());
  const stranger = new Guest(visit, { sasl: { ...SASL_USER, password: 'wrong' } });
  yield* stranger.connect();
  expectOutcome(
    'a request after a wrong password',
    yield* stranger.run(zk.exists(ROOT)),
    'AuthFailed',
  );
}

/** A server that does not know the password cannot end a login. */
export function* forgedLogin(visit: Visit): Program<void> {
  const guest = new Guest(visit, {});
  yield* guest.connect();
  // It has sent the handshake, the first token, and the answer to the challenge.
  yield* guest.listen(() => guest.sendsMs.length === 3);
  const token = visit.prng.pick([null, bytesOf('rspauth=0')]);
  guest.receive(encodeReply({ xid: Xid.sasl, zxid: 0n, err: 0 }, SaslToken, { token }));
  expectEqual(
    "the state of Umpire's client after a forged proof",
    guest.core.session.state,
    'lost',
  );
}

/** The server hangs up at a request above its limit. The third time, the client names the cause. */
export function* oversizedRequest(visit: Visit): Program<void> {
  const guest = new Guest(visit, {});
  const data = new Uint8Array(visit.cluster.maxFrameSizeBytes ?? 0);
  for (const due of ['ConnectionLoss', 'ConnectionLoss', 'MarshallingError']) {
    yield* guest.connect();
    yield* guest.run(zk.connected());
    const write = guest.submit(zk.setData(MISSING, data));
    const login = guest.submit(zk.addAuth('digest', 'bob:right'));
    yield* guest.hungUp('a request above its limit');
    const errors = [yield* guest.outcomeOf(write), yield* guest.outcomeOf(login)];
    expectEqual("the outcome of an oversized request and the next in Umpire's client", errors, [
      due,
      'ConnectionLoss',
    ]);
    guest.redial();
  }
  expectEqual(
    "the outcome of a close without a connection in Umpire's client",
    yield* guest.run(zk.close()),
    'ConnectionLoss',
  );
}
