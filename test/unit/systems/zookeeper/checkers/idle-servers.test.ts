import { expect, test } from 'vitest';
import { idleServers } from '../../../../../src/systems/zookeeper/checkers/idle-servers.ts';

const ticks = (length, held) =>
  Array.from({ length }, () => ({ act: 'ClockTicked', time: 2e9, args: { held } }));
const check = (...events) =>
  idleServers.check({ isSimulated: true, events: new Map([[1, events.flat()]]) });

test('a count that stays on an idle server is a leak', () => {
  const [{ anomalies }] = check(ticks(3, { watches: 2, proposals: 1 }), ticks(2, { watches: 2 }));
  expect(anomalies.map(({ message }) => message)).toEqual([
    'server 1 had no client and no work from 2.000 s on, but these counts did not return to 0: watches = 2',
  ]);
});

test('work that ends within the last ticks is no leak', () => {
  expect(check(ticks(9, { proposals: 1 }), ticks(1, {}))).toMatchObject([
    { verdict: 'pass', looked: 1 },
  ]);
});

test.each([
  ['has a client', ticks(1, undefined)],
  ['applies a transaction', [{ act: 'TxnApplied', args: {} }]],
])('a server that %s is not judged', (_, between) => {
  expect(check(ticks(9, { watches: 1 }), between, ticks(4, { watches: 1 }))).toEqual([]);
});
