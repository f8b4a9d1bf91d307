/** Sessions that only shake hands. A server must accept each until its timeout has passed, and refuse it soon afterwards. */

import { zk } from '../../src/client/core/zk.ts';
import type { Program } from '../../src/program/program.ts';
import { handshake, RawSession } from './raw-session.ts';
import { TRAVEL_MS } from './silence.ts';
import { Disturbed, type Visit, WrongAnswer } from './visit.ts';

/** The limits of the simulated servers. */
const SHORTEST_TICKS = 2;
const LONGEST_TICKS = 20;
/** A deadline is rounded up to a tick, and a learner may report the session one tick late. */
const LATE_TICKS = 2;
/** A server that needs longer for a handshake is left alone. */
const ANSWER_MS = 300;

/**
 * Sessions with the shortest timeout come while all others have long ones. Some are new, and some are resumed with a shorter
 * timeout than before. A timer that is set for another session may end one of them in time by chance, but not two in a row.
 */
export function* shortSessions(visit: Visit): Program<void> {
  const { tickTimeMs } = visit.cluster;
  const timeoutMs = SHORTEST_TICKS * tickTimeMs;
  const mostMs = timeoutMs + LATE_TICKS * tickTimeMs + TRAVEL_MS;
  for (const isResumed of [false, false, true, true]) {
    const first = yield* RawSession.connect(visit, {
      timeoutMs: isResumed ? LONGEST_TICKS * tickTimeMs : timeoutMs,
    });
    const again = { ...first.granted, timeoutMs };
    const { link } = isResumed ? yield* RawSession.connect(visit, again) : first;
    visit.control(link, 'close');
    yield* visit.wait(mostMs);
    if ((yield* RawSession.connect(visit, again)).granted.timeoutMs !== 0) {
      throw new Disturbed(
        `a session that was ${isResumed ? 'resumed' : 'created'} with a timeout of ${timeoutMs} ms still lived after ${mostMs} ms of silence`,
      );
    }
  }
}

/**
 * Takes a new session to every server. It has seen no zxid, so a server with old data cannot turn it away for that reason.
 * A server may stay silent, but no fault lets it report the session as expired before the timeout has passed.
 */
export function* roamingSession(visit: Visit): Program<void> {
  const hosts = visit.prng.shuffle(visit.hosts);
  // A leader that is cut off would never grant the session.
  for (const host of hosts) {
    visit.moveTo(host);
    if ((yield* visit.mode()) !== 'leader') break;
  }
  const begunMs = yield* zk.now();
  const { granted, id } = yield* RawSession.connect(visit);
  for (const host of hosts) {
    visit.moveTo(host);
    const session = new RawSession(visit, yield* visit.established(visit.dial()));
    const { link } = session;
    visit.send(link, handshake(granted));
    yield* visit.wait(ANSWER_MS, () => link.chunks.length > 0 || link.closedMs !== undefined);
    if (link.chunks.length === 0) continue;
    yield* session.greeted();
    if (session.granted.timeoutMs !== 0) continue;
    const ageMs = (yield* zk.now()) - begunMs;
    // Servers and clients count whole milliseconds.
    const Failure = ageMs < granted.timeoutMs - 2 ? WrongAnswer : Disturbed;
    throw new Failure(
      `server ${host.server} reported session ${id} as expired at most ${ageMs} ms after its creation, and its timeout is ${granted.timeoutMs} ms`,
    );
  }
}
