import { expect, onTestFinished, test, vi } from 'vitest';
import { Prng } from '../../../../../src/base/prng.ts';
import { Divergence } from '../../../../../src/server/core/replica/divergence.ts';
import { LearnerHandler } from '../../../../../src/server/core/zab/learner-handler.ts';
import { PacketType } from '../../../../../src/wire/quorum.ts';
import { TICK_MS, Trio } from '../../../../support/server/damaged-disks.ts';

/** Servers 2 and 3 use the zxids of the first four writes again. Server 1 is down, and has a later epoch. */
function afterWipe(newWrites, settings = {}) {
  const trio = new Trio(new Prng(1), { createsDatabase: true, commitLogCount: 100, ...settings });
  for (const writes of [4, 0]) {
    trio.start(1, 2, 3);
    trio.awaitServing(1, 2, 3);
    if (writes > 0) trio.write(1, writes);
    trio.losePower(1, 2, 3);
  }
  for (const sid of [2, 3]) for (const path of trio.files(sid)) trio.disk(sid).drop(path);
  trio.start(2, 3);
  trio.awaitServing(2, 3);
  trio.write(2, newWrites);
  return trio;
}

function rejoin(trio, ...sids) {
  trio.start(...sids);
  trio.awaitServing(1, 2, 3);
}

const cases = [
  ['fewer', 1],
  ['as many', 4],
  ['more', 6],
];
const newPaths = (count) => Array.from({ length: count }, (_, index) => `/${5 + index}`);

test.each(cases)(
  'learners with %s transactions of another history take a snapshot before they serve',
  (_, count) => {
    const trio = afterWipe(count);
    rejoin(trio, 1);
    expect([1, 2, 3].map((sid) => trio.hasSetAside(sid, 'diverged'))).toEqual([false, true, true]);
    for (const sid of [1, 2, 3]) expect(trio.missingOn(sid)).toEqual(newPaths(count));
  },
);

test.each(cases)(
  'with %s, and a leader that sends no digest, the next transaction shows it',
  (_, count) => {
    const { send } = LearnerHandler.prototype;
    const spy = vi.spyOn(LearnerHandler.prototype, 'send').mockImplementation(function (packet) {
      send.call(
        this,
        [PacketType.diff, PacketType.trunc].includes(packet.type)
          ? { ...packet, data: null }
          : packet,
      );
    });
    onTestFinished(() => spy.mockRestore());
    const trio = afterWipe(count);
    rejoin(trio, 1);
    trio.missingOn(1);
    trio.awaitServing(1, 2, 3);
    for (const sid of [1, 2, 3]) expect(trio.missingOn(sid)).toEqual(newPaths(count));
  },
);

test.each(cases)(
  'with %s, a power loss at any flush of the repair still ends with one tree',
  (_, count) => {
    for (let flushes = 1; flushes < 100; flushes++) {
      const trio = afterWipe(count);
      if (!trio.interrupt(2, flushes, () => rejoin(trio, 1))) return;
      trio.losePower(1, 2, 3);
      rejoin(trio, 1, 2, 3);
      for (const sid of [1, 2, 3])
        expect(trio.missingOn(sid), `flush ${flushes}`).toEqual(newPaths(count));
    }
    expect.unreachable('The repair does not end.');
  },
);

const haltsOf = (trio) => trio.ensemble.transcript.filter((line) => / halts: the tree/.test(line));

test('a learner that differs again after its repair halts', () => {
  const trio = afterWipe(1);
  const spy = vi.spyOn(Divergence.prototype, 'replaced').mockImplementation(() => {});
  onTestFinished(() => spy.mockRestore());
  trio.start(1);
  trio.pass(30 * TICK_MS);
  expect(haltsOf(trio)).not.toEqual([]);
  expect([1, 2, 3].filter((sid) => trio.serves(sid)).length).toBeLessThan(3);
});

test('with db.autoheal=false a learner that differs halts, and changes no file', () => {
  const trio = afterWipe(1, { healsLostData: false });
  trio.start(1);
  trio.pass(30 * TICK_MS);
  expect(haltsOf(trio)).not.toEqual([]);
  expect([trio.hasSetAside(2, 'diverged'), trio.serves(2)]).toEqual([false, false]);
});
