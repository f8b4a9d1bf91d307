/** When a server has served clients or followed a leader, by its events. */
import { expect, test } from 'vitest';
import { servingOf, staysOf } from '../../../../../src/systems/zookeeper/facts/terms.ts';

const spansOf = (role, recoveries) => {
  const acts = [...Array(recoveries).fill('Recovered'), 'LearnerActivated', 'ClockTicked'];
  const own = acts.map((act, at) => ({ act, post: { role }, time: at + 1 - recoveries }));
  return servingOf({ events: new Map([[3, own]]) });
};

test.each([
  ['following', 1],
  ['following', 2],
  ['observing', 1],
])('a server that is %s after %i recoveries serves', (role, recoveries) => {
  expect(spansOf(role, recoveries)).toEqual([{ node: 3, from: 1, until: 2 }]);
});

test('a server that observes after a second recovery may be healing, and need not serve', () => {
  expect(spansOf('observing', 2)).toEqual([]);
});

function stayOf(...lines) {
  const own = lines.map((line, time) => {
    const [incarnation, act] = line.split(' ');
    return { incarnation, act, args: { leader: 1 }, time };
  });
  return staysOf({ events: new Map([[3, own]]) });
}

test('a stay outlasts the recovery after a TRUNC', () => {
  const stays = stayOf('1 Connected', '1 Recovered', '1 NewLeaderReceived', '1 RoleEnded');
  expect(stays).toMatchObject([{ hasJoined: true, until: 3 }]);
});

test('a stay does not outlast its process, even if the next one reports no recovery', () => {
  const stays = stayOf('1 Connected', '2 NewLeaderReceived', '2 RoleEnded');
  expect(stays).toMatchObject([{ hasJoined: false, until: Infinity }]);
});
