/** A partner of a server falls silent. The server must wait for its timeout, and not much longer. */

import { zk } from '../../src/client/core/zk.ts';
import type { Program } from '../../src/program/program.ts';
import { ensembleOf } from '../../src/systems/zookeeper/nodes/cluster.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import { handshake, RawSession } from './raw-session.ts';
import { request } from './requests.ts';
import { Disturbed, expectBetween, expectEqual, type Link, type Visit } from './visit.ts';

const SESSIONLESS_MS = 10_000;
/** For a round trip on the slowest simulated network. */
export const TRAVEL_MS = 120;
/** For a commit on the slowest simulated disks. */
const COMMIT_MS = 700;

/** Connects to each port of a leader, and never finishes the first message. Other servers lack a port, and are left alone. */
export function* silentStrangers(visit: Visit): Program<string> {
  const { tickTimeMs, initLimit, syncLimit } = ensembleOf(visit.cluster);
  const mode = yield* visit.mode();
  if (mode !== 'leader' && mode !== 'standalone') return mode;
  const client = yield* visit.established(visit.dial());
  visit.send(client, handshake().subarray(0, visit.prng.pick([0, 3, 20])));
  const waits: [port: string, Link, limitMs: number, lateTicks: number][] = [
    ['client', client, SESSIONLESS_MS, 2],
  ];
  // A change of the members may have moved the ports.
  if (mode === 'leader' && visit.cluster.changesMembers === undefined) {
    waits.push(
      ['election', visit.dial(zookeeper.ports.election), syncLimit * tickTimeMs, 0],
      ['quorum', visit.dial(zookeeper.ports.quorum), (initLimit + syncLimit) * tickTimeMs, 1.5],
    );
  }
  for (const [port, link, limitMs, lateTicks] of waits) {
    const mostMs = limitMs + lateTicks * tickTimeMs + TRAVEL_MS;
    const waitedMs =
      (yield* visit.closed(link, `silence at its ${port} port`, mostMs)) - (link.openedMs ?? 0);
    expectBetween(
      `the time in ms that the server waited at its ${port} port`,
      waitedMs,
      limitMs - 1,
      mostMs,
    );
  }
  return mode;
}

/** A ping renews the whole timeout. Then the connection and the session end. */
export function* silentSession(visit: Visit): Program<void> {
  const { tickTimeMs } = visit.cluster;
  const timeoutMs = visit.prng.int(5, 8) * tickTimeMs;
  const session = yield* RawSession.open(visit, { timeoutMs });
  yield* visit.wait(2 * tickTimeMs);
  const lastMs = yield* zk.now();
  yield* session.ask(request('ping'));
  const mostMs = timeoutMs + 2 * tickTimeMs + TRAVEL_MS;
  const closedMs = yield* visit.closed(session.link, 'the timeout of its session', mostMs);
  expectBetween(
    'the time in ms that the server kept a silent session',
    closedMs - lastMs,
    timeoutMs - 1,
    mostMs,
  );
  yield* visit.wait(COMMIT_MS);
  const { granted } = yield* RawSession.connect(visit, session.granted);
  expectEqual(
    'the timeout of a session that was resumed after it had expired',
    granted.timeoutMs,
    0,
    Disturbed,
  );
}
