import { expect, test } from 'vitest';
import { partitionsIn } from '../../../../../src/harness/judge/partitions.ts';
import { measureRun } from '../../../../../src/systems/zookeeper/checkers/measures.ts';
import { checkMinorityWrites } from '../../../../../src/systems/zookeeper/checkers/minority-writes.ts';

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
  const times = { applied: 10 * S, verified: 11 * S, healRequested: 20 * S, healed: 21 * S };
  return {
    plan: { cluster: { nodes: 3, tickTimeMs: 500, ...cluster }, faults: [{ id: 'f1', params }] },
    history: [{ process: 'nemesis', op: 'f1', value: { step: 'applied', injections } }],
    faults: [{ id: 'f1', ...times, ...fault }],
    events: new Map(events),
    sessions,
  };
}

const request = (node, sent, answered, { op = 'setData', reply = {} } = {}) => [
  { type: 'connecting', client: 'c', node, time: 0 },
  { type: 'request', client: 'c', xid: 1, request: { op, path: '/a' }, time: sent * S },
  { type: 'reply', client: 'c', xid: 1, reply, time: answered * S },
];

test.each([
  ['acknowledged by the minority', request(3, 12, 13), 'violation', 1],
  ['acknowledged by the majority', request(1, 12, 13), 'not-exercised', 0],
  ['sent before the cut', request(3, 9, 13), 'not-exercised', 0],
  ['acknowledged while the links are joined', request(3, 12, 20.5), 'pass', 1],
  ['refused', request(3, 12, 13, { reply: { error: 'NotReadOnly' } }), 'pass', 1],
  ['only a read', request(3, 12, 13, { op: 'getData' }), 'not-exercised', 0],
  [
    'sent again to the majority',
    [...request(3, 12, 0).slice(0, 2), ...request(1, 13, 14)],
    'pass',
    1,
  ],
])('a request that is %s', (_, sessions, verdict, looked) => {
  expect(checkMinorityWrites(evidence({ sessions }))).toMatchObject({ verdict, looked });
});

test('observers make no quorum', () => {
  const cut = { links: between([1, 2], [3, 4, 5]), cluster: { nodes: 5, observers: 2 } };
  expect(checkMinorityWrites(evidence({ ...cut, sessions: request(4, 12, 13) })).verdict).toBe(
    'violation',
  );
  expect(checkMinorityWrites(evidence({ ...cut, sessions: request(1, 12, 13) })).looked).toBe(0);
});

test('a one-way cut makes sides; a bridge, a flapping cut and an unverified one do not', () => {
  expect(
    partitionsIn(
      evidence({
        links: [
          [3, 1],
          [3, 2],
        ],
      }),
    )[0].sides,
  ).toEqual([[1, 2], [3]]);
  expect(partitionsIn(evidence({ links: between([1], [3]) }))).toEqual([]);
  expect(partitionsIn(evidence({ params: { periodMs: 2500 } }))).toEqual([]);
  expect(partitionsIn(evidence({ fault: { verified: undefined } }))).toEqual([]);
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
