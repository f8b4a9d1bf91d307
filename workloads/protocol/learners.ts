/** Learners that fall silent or break the protocol. They visit a leader, and a follower that takes observers. */

import { zk } from '../../src/client/core/zk.ts';
import type { Program } from '../../src/program/program.ts';
import { ensembleOf } from '../../src/systems/zookeeper/nodes/cluster.ts';
import { encodeForwarded, PacketType, type SentPacket } from '../../src/wire/quorum.ts';
import { ROOT } from './fixtures.ts';
import { learnerPort, RawLearner } from './raw-learner.ts';
import { request } from './requests.ts';
import { TRAVEL_MS } from './silence.ts';
import { Disturbed, expectBetween, expectEqual, type Visit } from './visit.ts';

/** The silence began between `earliestMs` and `latestMs`. */
interface Silence {
  readonly learner: RawLearner;
  readonly awaited: string;
  readonly limitTicks: number;
  readonly earliestMs: number;
  readonly latestMs: number;
}

/** Each learner falls silent at another step, so that only one timeout can end its connection. Returns the mode of the server. */
export function* silentLearners(visit: Visit): Program<string> {
  const { tickTimeMs, initLimit, syncLimit } = ensembleOf(visit.cluster);
  const mode = yield* visit.mode();
  const port = learnerPort(visit, mode);
  if (port === undefined) return mode;
  const silences: Silence[] = [];
  function* fallSilent(
    learner: RawLearner,
    awaited: string,
    limitTicks: number,
    earliestMs: number,
  ): Program<void> {
    silences.push({ learner, awaited, limitTicks, earliestMs, latestMs: yield* zk.now() });
  }

  const slow = yield* RawLearner.arrive(visit, port, 0);
  yield* fallSilent(slow, 'the ACK of NEWLEADER', initLimit, yield* slow.synchronize());

  const observer = yield* RawLearner.arrive(visit, port, 1);
  yield* observer.join();
  const pinging = [observer];

  if (mode === 'leader') {
    const follower = yield* RawLearner.arrive(visit, port, 2, PacketType.followerInfo);
    const joinedMs = yield* follower.join();
    yield* visit.wait(TRAVEL_MS);
    yield* zk.setData(ROOT, '');
    yield* fallSilent(follower, 'the ACK of a proposal', syncLimit, joinedMs);
    pinging.push(follower);
  }

  const mute = yield* RawLearner.arrive(visit, port, 3);
  yield* fallSilent(mute, 'ACKEPOCH', initLimit + syncLimit, mute.link.openedMs ?? 0);

  // A new learner has more time, so the observer goes on until that time is over.
  for (let tick = 0; tick <= Math.max(initLimit, syncLimit); tick++) {
    yield* visit.wait(tickTimeMs);
    for (const one of pinging) one.send({ type: PacketType.ping, zxid: one.newLeader });
  }
  yield* fallSilent(observer, 'a silent observer', syncLimit, yield* zk.now());

  for (const silence of silences) yield* expectGivenUp(visit, silence);
  return mode;
}

function* expectGivenUp(visit: Visit, silence: Silence): Program<void> {
  const { learner, awaited, limitTicks, earliestMs, latestMs } = silence;
  const { tickTimeMs } = visit.cluster;
  // The server counts whole ticks, and looks twice in each.
  const mostMs = latestMs - earliestMs + (limitTicks + 1.5) * tickTimeMs + TRAVEL_MS;
  const closedMs = yield* visit.closed(learner.link, `its wait for ${awaited}`, mostMs);
  expectBetween(
    `the time in ms that the server waited for ${awaited}`,
    closedMs - earliestMs,
    limitTicks * tickTimeMs - 1,
    mostMs,
  );
}

/** The server must close the connection after each mistake, and sooner than any timeout would. Returns its mode. */
export function* wrongLearners(visit: Visit): Program<string> {
  const mode = yield* visit.mode();
  const port = learnerPort(visit, mode);
  if (port === undefined) return mode;
  const refused = ({ link }: RawLearner, mistake: string): Program<number> =>
    visit.closed(link, mistake, visit.cluster.tickTimeMs + TRAVEL_MS);

  const replaced = yield* RawLearner.arrive(visit, port, 0);
  const hasty = yield* RawLearner.arrive(visit, port, 0);
  yield* refused(replaced, 'a newer connection of its learner');
  hasty.send({ type: PacketType.ping, zxid: hasty.newLeader });
  yield* refused(hasty, 'a PING in place of ACKEPOCH');

  const confused = yield* RawLearner.arrive(visit, port, 0);
  yield* confused.synchronize();
  confused.send({ type: PacketType.ack, zxid: confused.newLeader + (1n << 32n) });
  yield* refused(confused, 'the ACK of another epoch');

  const read = encodeForwarded({ ...request('getData', ROOT), sessionId: 1n, cxid: 1 });
  const mistakes: Readonly<Record<string, SentPacket>> = {
    'a forwarded read': { type: PacketType.request, zxid: -1n, data: read },
    'a REQUEST without data': { type: PacketType.request, zxid: -1n },
    'a REVALIDATE without data': { type: PacketType.revalidate, zxid: -1n },
  };
  for (const [mistake, packet] of Object.entries(mistakes)) {
    const learner = yield* RawLearner.arrive(visit, port, 0);
    yield* learner.join();
    learner.send(packet);
    yield* refused(learner, mistake);
  }
  if (mode === 'leader') return mode;

  const voter = yield* RawLearner.dial(visit, port, 0, PacketType.followerInfo);
  yield* refused(voter, 'FOLLOWERINFO at a follower');
  const ahead = yield* RawLearner.arrive(visit, port, 0);
  ahead.claim(ahead.newLeader + 1_000_000n);
  yield* refused(ahead, 'an observer that is ahead of it');
  const answers = [voter, ahead].flatMap(({ link }) => link.chunks);
  expectEqual('the number of answers to these learners', answers.length, 0, Disturbed);
  return mode;
}
