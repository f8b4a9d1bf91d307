import { describe, expect, test } from 'vitest';
import { majorityOf } from '../../../../src/base/quorum-rule.ts';
import { factsOf } from '../../../../src/harness/facts/facts.ts';
import { recordOfFaults } from '../../../support/harness/recorded-faults.ts';

const kill = (node: number) => ({ action: 'kill', node });
const cut = (from: number, to: number) => ({ action: 'cut', from, to });
const isolate = [cut(1, 3), cut(3, 1), cut(2, 3), cut(3, 2)];
const timelineOf = (...faults) => factsOf(recordOfFaults(faults, 100)).timeline;
/** Requested, applied, verified, heal requested, healed, heal verified. */
const at = [10, 11, 12, 20, 21, 22];
const three = majorityOf(3);

test('the facts of one recording are derived once', () => {
  const recording = recordOfFaults([], 1);
  expect(factsOf(recording).operations).toBe(factsOf(recording).operations);
  expect(factsOf(recording).timeline).toBe(factsOf(recording).timeline);
});

test('a fault is open from its request to its verified heal, and certain only in between', () => {
  const timeline = timelineOf({ at, injections: [kill(1)] }, { at: [30] });
  expect(timeline.faults).toMatchObject([
    {
      open: { from: 10, until: 22 },
      held: { from: 11, until: 21 },
      certain: { from: 11, until: 20 },
      effects: ['stop'],
    },
  ]);
  const open = (from, until, effects?) => timeline.openDuring({ from, until }, effects).length;
  expect([open(0, 9), open(0, 10), open(22, 40), open(23, 40)]).toEqual([0, 1, 1, 0]);
  expect([open(0, 40, ['stop']), open(0, 40, ['cut'])]).toEqual([1, 0]);
  expect(timeline.withoutFaults({ from: 5, until: 50 })).toEqual([
    { from: 5, until: 10 },
    { from: 22, until: 50 },
  ]);
});

test('a history alone gives the same open faults', () => {
  const { history } = recordOfFaults([{ at, injections: [{ action: 'pause', client: 1 }] }], 100);
  expect(factsOf({ history }).timeline.faults).toMatchObject([
    { open: { from: 10, until: 22 }, effects: ['client'] },
  ]);
});

describe('a quorum is connected', () => {
  test.each([
    ['one of three was killed', 3, [kill(1)], true],
    ['two of three were killed', 3, [kill(1), kill(2)], false],
    ['one is not heard by the others', 3, [cut(1, 2), cut(1, 3)], true],
    ['every link is cut one way', 3, [cut(1, 2), cut(2, 3), cut(3, 1)], false],
    ['two of four are cut off', 4, [cut(1, 3), cut(1, 4), cut(2, 3), cut(2, 4)], false],
    ['a clock is wrong', 1, [{ action: 'set-clock', node: 1, offsetMs: 1 }], true],
  ])('where %s (%i servers): %j %s', (_, nodes, injections, expected) => {
    const spans = timelineOf({ at, injections }).withQuorum(majorityOf(nodes));
    expect(spans.some(({ from, until }) => from <= 15 && 15 < until)).toBe(expected);
  });

  test('not while a fault begins or ends, or faults that overlap leave too few', () => {
    const later = { at: [15, 15, 15, 40, 40, 40], injections: [cut(2, 3)] };
    expect(timelineOf({ at, injections: [kill(1)] }, later).withQuorum(three)).toEqual([
      { from: 0, until: 10 },
      { from: 11, until: 15 },
      { from: 22, until: Infinity },
    ]);
  });
});

test.each([
  ['is verified', { at }, [{ from: 11, until: 20 }]],
  ['is never healed', { at: [10, 11, 12] }, [{ from: 11, until: 100 }]],
  ['is not verified', { at: [10, 11, undefined, 20, 21, 22] }, []],
  ['flaps', { at, params: { periodMs: 2500 } }, []],
  ['was stored without the beginning of its heal', { at: [10, 11, 12, undefined, 21, 22] }, []],
])('a server is certainly cut off by a fault that %s', (_, fault, spans) => {
  const timeline = timelineOf({ ...fault, injections: isolate });
  expect(timeline.withoutQuorum(three, 3)).toEqual(spans);
  expect(timeline.withoutQuorum(three, 1)).toEqual([]);
  expect(timeline.partitions(3).map(({ sides }) => sides)).toEqual(spans.map(() => [[1, 2], [3]]));
  expect(timeline.silences()).toHaveLength(4 * spans.length);
});

test('servers with failing disks may still form a quorum, but not certainly', () => {
  const injections = [1, 2].map((node) => ({ action: 'fail-disk', node }));
  const timeline = timelineOf({ at, injections });
  expect(timeline.withoutQuorum(three, 3)).toEqual([]);
  expect(timeline.withQuorum(three).map(({ from }) => from)).toEqual([0, 22]);
});

test('a one-way cut makes sides, and a bridge does not', () => {
  const sides = (...injections) => timelineOf({ at, injections }).partitions(3)[0]?.sides;
  expect(sides(cut(3, 1), cut(3, 2))).toEqual([[1, 2], [3]]);
  expect(sides(cut(1, 3), cut(3, 1))).toBeUndefined();
});

test('it is calm while a minority has a fault, and not before the retransmissions after a cut', () => {
  const calms = (fault) => timelineOf({ at, ...fault }).calms(three);
  expect(calms({ injections: [kill(1)], nodes: [1] })).toContainEqual({
    from: 11,
    until: 20,
    touched: new Set([1]),
  });
  const around = [
    { from: 0, until: 10 },
    { from: 22, until: 100 },
  ];
  expect(calms({ injections: [kill(1), kill(2)], nodes: [1, 2] })).toMatchObject(around);
  expect(calms({ injections: [cut(1, 2)], nodes: [1] }).at(-1)).toMatchObject({
    until: 21,
    touched: new Set([1]),
  });
  expect(calms({ hasSteps: true })).toMatchObject(around);
  expect(calms({ injections: [{ action: 'set-clock', node: 1 }] })).toHaveLength(1);
});

test.each([
  { action: 'slow-disk', node: 1, delayMs: 8 },
  { action: 'delay', from: 1, to: 2, delayMs: 8 },
])(
  'a server is not calm while a $action that began before the heal may still wait',
  (injection) => {
    const { timeline } = factsOf(
      recordOfFaults([{ at, nodes: [1], injections: [injection] }], 1e9),
    );
    const untouched = timeline.calms(three).filter(({ touched }) => touched.size === 0);
    expect(untouched.map(({ from }) => from)).toEqual([0, 21 + 8e6]);
  },
);
