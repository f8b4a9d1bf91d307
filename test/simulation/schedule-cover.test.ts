/**
 * Every action of the model in every abstract state of small scopes, carried out step by step on real server
 * cores. After each step the cores are where the model is: same promises on disk, same logs, same
 * messages on their way.
 */

import { expect, test } from 'vitest';
import { specOf } from '../../spec/schedule/scopes.ts';
import { pathCover } from '../support/schedule/path-cover.ts';
import { failuresOf, planOfSchedule, step } from '../support/schedule/run.ts';
import { sized } from '../support/setup/size.ts';

const everydayScopes = [
  { title: 'two servers, a crash', scope: {} },
  { title: 'two servers, a cut', scope: { crashes: 0, partitions: 1 } },
  {
    title: 'two servers, one behind, a timeout',
    scope: { txns: 2, window: 2, crashes: 0, timeouts: 1, epochs: 3 },
    start: 'oneBehind',
  },
  {
    title: 'three servers, a deposed leader',
    scope: { servers: 3, txns: 2, window: 2, crashes: 0, epochs: 3 },
    start: 'deposedLeader',
  },
  {
    title: 'three servers, a deposed leader that can be cut back',
    scope: { servers: 3, txns: 2, window: 2, crashes: 0, epochs: 3 },
    start: 'canBeCutBack',
  },
];

/** Larger scopes, for longer runs. */
const longScopes = [
  { title: 'two servers, a crash and a timeout', scope: { timeouts: 1 } },
  { title: 'two servers, two transactions, a crash', scope: { txns: 2, window: 2 } },
  { title: 'three servers, one transaction', scope: { servers: 3, crashes: 0, epochs: 1 } },
  {
    title: 'two servers, two transactions, a crash and a timeout, a short window',
    scope: { txns: 2, timeouts: 1 },
  },
  { title: 'two servers, a crash, a cut and a timeout', scope: { partitions: 1, timeouts: 1 } },
];

const seen = new Set<string>();

test.each([...everydayScopes, ...sized([], longScopes)])('$title', (scope) => {
  const setting = { ...scope, holdsDisks: true };
  const { schedules } = pathCover(specOf(setting), { seed: '5eed', maxSteps: 120 });
  for (const { action } of schedules.flat()) seen.add(action);
  expect(failuresOf(schedules.map((steps) => planOfSchedule({ ...setting, steps })))).toEqual([]);
  expect(schedules.length).toBeGreaterThan(20);
});

test('together they take every action that a schedule has', () => {
  const spec = specOf({ scope: {}, holdsDisks: true });
  const missing = Object.keys(spec.actions).filter((action) => !seen.has(action));
  // Servers choose by themselves when to take a snapshot.
  expect(missing).toEqual(['SnapshotTaken']);
});

test('a crash before a log is cut, and a leader that hears of a newer epoch', () => {
  const scope = { servers: 3, txns: 5, epochs: 6, crashes: 2, timeouts: 5, window: 2 };
  /** The learner `j` gets as far as the synchronization with the leader `i`, and crashes. */
  const crashInSync = (i: string, j: string, mode: string, kept: number) => [
    step('Connected', j),
    step('FollowerInfoReceived', i, { j }),
    step('EpochProposed', i),
    step('AcceptedEpochSaved', j),
    step('EpochAckReceived', i, { j }),
    step('CurrentEpochSaved', i),
    step('SyncReceived', j, { mode }),
    step('Crash', j),
    step('Recovered', j, { kept }),
  ];
  const steps = [
    step('Elected', 's1', { leader: 's2' }),
    step('Elected', 's3', { leader: 's3' }),
    step('Elected', 's2', { leader: 's3' }),
    ...crashInSync('s3', 's2', 'DIFF', 1),
    step('Elected', 's2', { leader: 's2' }),
    ...crashInSync('s2', 's1', 'TRUNC', 2),
    step('Elected', 's1', { leader: 's3' }),
    step('Connected', 's1'),
    step('FollowerInfoReceived', 's3', { j: 's1' }),
  ];
  const last = step('Recovered', 's3', { kept: 1 });
  const schedule = { scope, start: 'canBeCutBack', holdsDisks: true, steps: [...steps, last] };
  expect(failuresOf([planOfSchedule(schedule)])).toEqual([]);
});
