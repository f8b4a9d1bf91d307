/** When a server has served clients, by its events. */
import { expect, test } from 'vitest';
import { servingOf } from '../../../../../src/systems/zookeeper/facts/terms.ts';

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
