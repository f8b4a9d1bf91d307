/** The checkers count lost writes, and the headline relates them to the faults. */
import { expect, test } from 'vitest';
import type { HistoryEntry, Operation } from '../../../../src/checker/history.ts';
import {
  checkKafka,
  checkSetFull,
  checkTotalQueue,
  transactionCheck,
} from '../../../../src/checker/index.ts';
import { pairOperations } from '../../../../src/checker/pairing.ts';
import type { FaultRecord } from '../../../../src/harness/interfaces/result.ts';
import { lossHeadline } from '../../../../src/harness/judge/losses.ts';

type Step = readonly [f: string, value: unknown, answer?: unknown, more?: Partial<HistoryEntry>];

/** Each entry has the second of its index. */
const historyOf = (steps: readonly Step[]): HistoryEntry[] =>
  steps
    .flatMap(([f, value, answer = value, more]) => [
      { type: 'invoke' as const, f, value, ...more },
      { type: 'ok' as const, f, value: answer, node: 1, ...more },
    ])
    .map((entry, index) => Object.assign(entry, { index, time: index * 1e9, process: 0 }));
const run = (...steps: Step[]): readonly Operation[] => pairOperations(historyOf(steps));
const final = (node: number): Partial<HistoryEntry> => ({
  op: `final-1@${node}`,
  client: 1000 + node,
  node,
});
const fault = (kind: string, from: number, to: number): FaultRecord => ({
  id: kind,
  kind,
  nodes: [1],
  requested: from * 1e9,
  applied: from * 1e9,
  healed: to * 1e9,
  evidence: '',
  overlappedOperations: 0,
});

test('a set counts every loss once over all replicas, and names the final reader', () => {
  const adds = Array.from({ length: 50 }, (_, value): Step => ['add', value]);
  const { loss, summary } = checkSetFull(
    run(...adds, ['read', null, [0, 1], final(1)], ['read', null, [0], final(2)]),
  );
  expect(loss).toMatchObject({ lost: 49, acknowledged: 50, isPartial: true });
  expect(loss?.entries).toHaveLength(49);
  expect(summary).toContain('read by the final reader of node 1');
});

test('a queue and a log count their losses', () => {
  const second = { lost: 1, acknowledged: 2, entries: [3] };
  expect(checkTotalQueue(run(['enqueue', 1], ['enqueue', 2], ['drain', null, [1]])).loss).toEqual(
    second,
  );
  const send = (offset: number): Step => [
    'send',
    [['send', 'k', offset]],
    [['send', 'k', [offset, offset]]],
  ];
  const poll: Step = ['poll', [['poll']], [['poll', { k: [[0, 0]] }]], final(1)];
  expect(checkKafka(run(send(0), send(1), poll)).loss).toMatchObject(second);
});

test('a skipped append is lost, and a stale read has its key, value, node and time', () => {
  const appends = [1, 2, 3].map((value): Step => ['txn', [['append', 'x', value]]]);
  const reading = (list: number[]) =>
    run(...appends, ['txn', [['r', 'x', null]], [['r', 'x', list]]]);
  const strict = transactionCheck({ kind: 'list-append', level: 'strict-serializable' });
  expect(strict(reading([1, 3])).loss).toEqual({ lost: 1, acknowledged: 3, entries: [3] });
  expect(
    transactionCheck({ kind: 'list-append', level: 'serializable' })(reading([1, 3])),
  ).toMatchObject({
    verdict: 'pass',
    summary: expect.stringContaining('1 of 3 acknowledged appends look lost'),
  });
  const stale = strict(reading([1, 2]));
  expect(stale.loss).toBeUndefined();
  expect(stale.summary).toMatch(/read "?x"? = \[1, ?2\]\) answered by server 1 at 7.000 s/);
});

test.each([
  [[], 'without any fault'],
  [
    [fault('pause', 1.5, 2.5), fault('kill', 3.1, 4)],
    'written 0.100 s before kill of server 1 (at 3.100 s)',
  ],
  [[fault('cut', 2, 4), fault('kill', 9, 10)], 'written during cut of server 1 (at 2.000 s)'],
  [
    [fault('cut', 2, 4), fault('kill', 3.5, 5)],
    '(at 2.000 s) and 0.500 s before kill of server 1 (at 3.500 s)',
  ],
  [
    [fault('cut', 1, 2.9), fault('kill', 9, 10)],
    'written 0.100 s after the end of cut of server 1 (at 2.900 s)',
  ],
])('the headline names the faults at the last lost write: %#', (faults, end) => {
  const text = lossHeadline(
    { lost: 2, acknowledged: 5, entries: [3, 1] },
    historyOf([
      ['add', 1],
      ['add', 2],
    ]),
    faults,
  );
  expect(text).toMatch(/^2 of 5 acknowledged writes are lost, /);
  expect(text.slice(-end.length)).toBe(end);
});
