import { expect, test } from 'vitest';
import { measureRun } from '../../../../../src/systems/zookeeper/checkers/measures.ts';
import { minorityWrites } from '../../../../../src/systems/zookeeper/checkers/minority-writes.ts';
import { connectionOf, simulated } from './evidence.ts';

const S = 1e9;
const between = (a, b) =>
  a.flatMap((x) =>
    b.flatMap((y) => [
      [x, y],
      [y, x],
    ]),
  );

/** The links are cut from 10 s to 20 s, and all are joined again at 21 s. */
function evidence({
  links = between([1, 2], [3]),
  cluster,
  fault,
  params = {},
  sessions,
  events = [],
}) {
  const injections = links.map(([from, to]) => ({ action: 'cut', from, to }));
  const at = [10, 10, 11, 20, 21, 21].map((seconds) => seconds * S);
  const faults = [{ at, injections, params, ...fault }];
  return simulated({ nodes: 3, tickTimeMs: 500, ...cluster }, faults, {
    events: new Map(events),
    sessions,
  });
}

const request = (node, sent, answered, { op = 'setData', reply = {} } = {}) =>
  connectionOf(node, sent * S, [
    { type: 'request', xid: 1, request: { op, path: '/a' } },
    answered === undefined
      ? { type: 'disconnected' }
      : { type: 'reply', xid: 1, reply, time: answered * S },
  ]);
const resultOf = (given) =>
  minorityWrites.check(evidence(given))[0] ?? { verdict: 'not-exercised', looked: 0 };

test.each([
  ['acknowledged by the minority', request(3, 12, 13), 'violation', 1],
  ['acknowledged by the majority', request(1, 12, 13), 'not-exercised', 0],
  ['sent before the cut', request(3, 9, 13), 'not-exercised', 0],
  ['acknowledged while the links are joined', request(3, 12, 20.5), 'pass', 1],
  ['refused', request(3, 12, 13, { reply: { error: 'NotReadOnly' } }), 'pass', 1],
  ['only a read', request(3, 12, 13, { op: 'getData' }), 'not-exercised', 0],
  ['sent again to the majority', [...request(3, 12), ...request(1, 13, 14)], 'pass', 1],
])('a request that is %s', (_, sessions, verdict, looked) => {
  expect(resultOf({ sessions })).toMatchObject({ verdict, looked });
});

test('observers make no quorum', () => {
  const cut = { links: between([1, 2], [3, 4, 5]), cluster: { nodes: 5, observers: 2 } };
  expect(resultOf({ ...cut, sessions: request(4, 12, 13) }).verdict).toBe('violation');
  expect(resultOf({ ...cut, sessions: request(1, 12, 13) }).looked).toBe(0);
});

test('a one-way cut makes sides; a bridge, a flapping cut and an unverified one do not', () => {
  const lookedAt = (given) => resultOf({ ...given, sessions: request(3, 12, 13) }).looked;
  expect(lookedAt({ links: [1, 2].map((to) => [3, to]) })).toBe(1);
  expect(lookedAt({ links: between([1], [3]) })).toBe(0);
  expect(lookedAt({ params: { periodMs: 2500 } })).toBe(0);
  expect(lookedAt({ fault: { at: [10 * S, 10 * S, undefined, 20 * S, 21 * S, 21 * S] } })).toBe(0);
});

test('an even split counts only if all servers had time for an election', () => {
  const splits = (lastS) => {
    const events = [13, 13, 13, lastS].map((at, index) => [
      index + 1,
      [{ act: 'ElectionStarted', time: at * S }],
    ]);
    return measureRun(
      evidence({ links: between([1, 2], [3, 4]), cluster: { nodes: 4 }, events }),
      [],
    ).evenSplits;
  };
  expect([splits(14), splits(19.9), splits(5)]).toEqual([1, 0, 0]);
});

test('a leader that is elected again is not a change of leader', () => {
  const led = (node, ...epochs) => [
    node,
    epochs.map((epoch) => ({ act: 'LeaderEstablished', node, args: { epoch } })),
  ];
  const measures = measureRun(evidence({ events: [led(2, 3), led(3, 1, 2, 4)] }), []);
  expect(measures).toMatchObject({ epochs: 4, leaderChanges: 2 });
});
