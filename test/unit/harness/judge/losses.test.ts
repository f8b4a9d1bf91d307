/** The checkers count lost writes, and name the faults that met them. */

import { expect, test } from 'vitest';
import {
  checkKafka,
  checkSetFull,
  checkTotalQueue,
  transactionCheck,
} from '../../../../src/api/checker.ts';
import { violationsIn } from '../../../../src/checker/findings.ts';
import type { HistoryEntry, Operation } from '../../../../src/checker/history.ts';
import { pairOperations } from '../../../../src/checker/pairing.ts';
import type { FaultRecord } from '../../../../src/harness/interfaces/result.ts';
import { describeScene, faultsReasonOf } from '../../../../src/harness/judge/finding-text.ts';
import { sceneOf } from '../../../../src/harness/judge/scene.ts';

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
  verified: from * 1e9,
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
  expect(stale.summary).toMatch(/read "?x"? = \[1, ?2\]\) completed by node 1 at 7.000 s/);
});

/** The adds last from 0 to 1 s, from 2 to 3 s, and so on. */
function sceneWith(kept: number[], faults: FaultRecord[]) {
  const adds = [0, 1, 2, 3, 4, 5].map((value): Step => ['add', value]);
  const history = historyOf([...adds, ['read', null, kept, final(1)]]);
  const [finding] = violationsIn([checkSetFull(pairOperations(history))]);
  return sceneOf(finding, { history, faults }, finding.anomaly.time);
}

test.each([
  [
    'the call',
    [fault('cut', 2.2, 2.4)],
    'at the first write it was affected by cut of server 1 (2.200 s to 2.400 s)',
  ],
  [
    'the node just after them',
    [fault('kill', 5.5, 6)],
    'before its next surviving write it was affected by kill of server 1 (5.500 s to 6.000 s)',
  ],
  [
    'the node twice',
    [fault('cut', 4.5, 8), fault('kill', 5.5, 6)],
    'before its next surviving write it was affected by cut of server 1 (4.500 s to 8.000 s) and kill',
  ],
  [
    'the node before a write that survived',
    [fault('cut', 0.2, 0.5)],
    'no fault affected it at that time',
  ],
  ['another node', [{ ...fault('kill', 2, 6), nodes: [2] }], 'no fault affected it at that time'],
  [
    'the node after a write that survived',
    [fault('kill', 7.1, 8)],
    'no fault affected it at that time',
  ],
  [
    'no connection',
    [{ ...fault('reset', 2, 6), isMissed: true }],
    'no fault affected it at that time',
  ],
])('two writes are lost, and a fault met %s', (_, faults, words) => {
  const scene = sceneWith([0, 3, 4, 5], faults);
  expect(scene.encounter.code).toBe('lost-writes');
  expect(describeScene(scene, 'server')).toContain(
    `2 writes in a row are lost, which server 1 acknowledged from 3.000 s to 5.000 s; ${words}`,
  );
  expect(scene.example?.invoke.value).toBe(1);
});

test('the example stays the first lost write', () => {
  const scene = sceneWith([0, 2, 4], [fault('kill', 3.5, 4), fault('kill', 7.5, 8)]);
  expect([scene.from, scene.to]).toEqual([2e9, 3.5e9]);
});

function reasonWith(kept: number[], faults: FaultRecord[]): string | undefined {
  const adds = [0, 1, 2, 3, 4, 5].map((value): Step => ['add', value]);
  const history = historyOf([...adds, ['read', null, kept, final(1)]]);
  const findings = violationsIn([checkSetFull(pairOperations(history))]);
  return faultsReasonOf(findings, { history, faults }, 'server');
}

test('several streaks of lost writes are only counted by their faults', () => {
  expect(reasonWith([0, 2, 4], [fault('kill', 3.5, 4), fault('kill', 7.5, 8)])).toMatch(
    /^the writes were lost in 3 streaks, of which 2 overlapped kill, 1 overlapped no fault\. /,
  );
});

test('a fault that was only near a loss is not named', () => {
  const reason = reasonWith([0], [fault('cut', 0.2, 0.5), fault('pause', 3.2, 3.5)]);
  expect(reason).toContain('no fault affected it at that time');
  expect(reason).not.toMatch(/cut|pause/);
});
