/** When a quorum was connected, how much was answered then, and which creates lost their answer. */

import { describe, expect, test } from 'vitest';
import type { HistoryEntry } from '../../../../src/checker/history.ts';
import { answerMarks } from '../../../../src/harness/history/outcome.ts';
import { onEveryNode, type Workload } from '../../../../src/harness/interfaces/workload.ts';
import { mustSucceed } from '../../../../src/harness/interfaces/workload-goals.ts';
import { answersGoal, checkAnswers } from '../../../../src/harness/judge/answers.ts';
import { goalsOf } from '../../../../src/harness/judge/goals.ts';
import type { Plan } from '../../../../src/harness/plan/plan.ts';
import type { Recording } from '../../../../src/harness/recording/recording.ts';
import type { JournalRecord } from '../../../../src/systems/zookeeper/contract/journal/journal.ts';
import type { Evidence } from '../../../../src/systems/zookeeper/facts/evidence.ts';
import { createsWithLostAnswer } from '../../../../src/systems/zookeeper/facts/lost-answers.ts';
import { zookeeper } from '../../../../src/systems/zookeeper/system.ts';
import { meanings } from '../../../../workloads/shared/operations.ts';

type Line = readonly [
  ms: number,
  process: number | 'nemesis',
  type: HistoryEntry['type'],
  f: string,
  more?: Partial<HistoryEntry>,
];

const historyOf = (lines: readonly Line[]): readonly HistoryEntry[] =>
  lines.map(([ms, process, type, f, more], index) => {
    const marks = answerMarks({ type, error: more?.error }, { system: zookeeper });
    return { index, process, type, f, time: ms * 1e6, ...marks, ...more };
  });

const step = (ms: number, op: string, name: string, injections?: readonly unknown[]): Line => [
  ms,
  'nemesis',
  'info',
  'fault',
  { op, value: { step: name, nodes: [], ...(injections === undefined ? {} : { injections }) } },
];

const kill = (node: number) => ({ action: 'kill', node });

const plan = { cluster: { nodes: 3 }, clients: [{}], faults: [] } as unknown as Plan;
const workload = {
  system: zookeeper,
  goals: [mustSucceed('write')],
  clients: { meaningOf: meanings({ NotHeld: 'idle', LockTimeout: 'gave-up' }) },
  final: onEveryNode(() => []),
} as unknown as Workload;
const recordingOf = (lines: readonly Line[], sessions: readonly JournalRecord[] = []): Recording =>
  ({ plan, history: historyOf(lines), sessions, events: new Map() }) as unknown as Recording;
const write = (ms: number, type: 'ok' | 'fail' | 'info', error?: string, process = 1): Line[] => [
  [ms, process, 'invoke', 'write'],
  [ms + 1, process, type, 'write', error === undefined ? {} : { error }],
];

describe('half of the operations must be answered', () => {
  test('without those that asked nothing, and those that began without a quorum', () => {
    const lines = [
      ...write(1, 'ok'),
      ...write(3, 'fail', 'BadVersion'),
      ...write(5, 'fail', 'NotHeld'),
      ...write(7, 'fail', 'LockTimeout'),
      ...write(9, 'fail', 'ConnectionLoss'),
      step(20, 'f1', 'applied', [kill(1), kill(2)]),
      ...write(21, 'info', 'timeout'),
    ];
    const goal = answersGoal(workload, recordingOf(lines));
    expect(goal).toMatchObject({ isOwed: true, count: 2, detail: '2 of 4' });
    const worse = recordingOf([...write(0, 'fail', 'NotConnected'), ...lines]);
    expect(answersGoal(workload, worse)).toMatchObject({ count: 0, detail: '2 of 5' });
  });

  test('is no goal of a run that asked nothing', () => {
    const goalsFor = (lines: readonly Line[]): readonly string[] => {
      const quiet = { ...workload, goals: [], system: { ...zookeeper, observers: [] } };
      const recording = { ...recordingOf(lines), faults: [] };
      return goalsOf(quiet, recording, recording).map(({ name }) => name);
    };
    expect(goalsFor(write(1, 'ok'))).toHaveLength(1);
    expect(goalsFor([])).toEqual([]);
  });
});

describe('after the heal', () => {
  const connected: JournalRecord[] = [
    { client: 'c', time: 0, type: 'connected', session: '0x1', timeoutMs: 1000 },
  ];
  const phase = (ms: number, value: string): Line => [ms, 'nemesis', 'info', 'phase', { value }];
  const checked = (...lines: readonly Line[]) =>
    checkAnswers(workload, recordingOf([phase(1000, 'recovery'), ...lines], connected))[0];

  test('each kind of operation is answered again', () => {
    const unanswered = [...write(1100, 'fail', 'NotConnected'), ...write(2500, 'info', 'timeout')];
    expect(checked(...unanswered, phase(4000, 'final'))?.anomalies[0]?.message).toMatch(
      /^none of 2 write operations got a response from 1\.100 s to 4\.000 s/,
    );
    const answered = write(3000, 'fail', 'BadVersion', 2);
    expect(checked(...unanswered, ...answered, phase(4000, 'final'))?.verdict).toBe('pass');
  });

  test('each client is answered again', () => {
    const of = (client: number, lines: readonly Line[]): readonly Line[] =>
      lines.map(([ms, process, type, f, more]) => [ms, process, type, f, { ...more, client }]);
    const unanswered = [...write(1100, 'fail', 'NotConnected'), ...write(2500, 'info', 'timeout')];
    const other = of(2, write(3000, 'fail', 'BadVersion', 2));
    const check = (...lines: readonly Line[]) => checked(...lines, ...other, phase(4000, 'final'));
    expect(check(...of(1, unanswered))?.anomalies).toMatchObject([
      { kind: 'client-without-answers', message: expect.stringContaining('of client 1 got') },
    ]);
    expect(check(...of(1, unanswered.slice(0, 2)))?.verdict).toBe('pass');
    expect(check(...of(2, unanswered))?.verdict).toBe('pass');
  });

  test('a client whose only server stays down is owed nothing', () => {
    const client = 70;
    const unanswered = [...write(1100, 'fail', 'NotConnected'), ...write(2500, 'info', 'timeout')];
    const ofClient = unanswered.map(([ms, process, type, f, more]): Line => {
      return [ms, process, type, f, { ...more, client }];
    });
    const lines = [phase(1000, 'recovery'), ...ofClient, phase(4000, 'final')];
    const check = (cutOff: readonly number[]) =>
      checkAnswers(workload, recordingOf(lines, connected), undefined, cutOff);
    expect(check([client])).toEqual([]);
    expect(check([Number(unanswered[0]?.[1])])[0]?.verdict).toBe('violation');
  });

  test('nothing is owed before two session timeouts have passed, or where the run was cut short', () => {
    const unanswered = write(1100, 'fail', 'NotConnected');
    expect(checked(...unanswered, phase(3000, 'final'))?.verdict).toBe('pass');
    expect(checked(...unanswered)).toBeUndefined();
  });
});

test('a create whose answer was lost counts where a quorum has it in its logs', () => {
  const at = { client: 'client/1', time: 0 } as const;
  const create = { op: 'create', path: '/a', data: null, flags: 0 } as const;
  const sessions: JournalRecord[] = [
    { ...at, type: 'connecting', session: '', lastZxidSeen: 0 },
    { ...at, type: 'connected', session: '0x7', timeoutMs: 1000 },
    { ...at, type: 'request', xid: 1, request: create },
    { ...at, type: 'reply', xid: 1, zxid: 1, reply: {} },
    { ...at, type: 'request', xid: 2, request: create },
    { ...at, type: 'request', xid: 3, request: create },
    { ...at, type: 'disconnected' },
  ];
  const logged = (...cxids: readonly number[]) => ({
    log: cxids.map((cxid) => ({ zxid: BigInt(cxid), session: 7n, cxid, op: 'create' })),
  });
  const logs = [logged(1, 2, 3), logged(1, 2), logged(1)];
  const disks = new Map(logs.map((disk, index) => [index + 1, disk]));
  const plan = { cluster: { nodes: 3 } };
  expect(
    createsWithLostAnswer({ plan, sessions, disks, events: new Map() } as unknown as Evidence),
  ).toBe(1);
});
