/**
 * Every action of the model in every abstract state of small scopes, carried out step by step on real server
 * cores. After each step the cores are where the model is: same promises on disk, same logs, same
 * messages on their way.
 */

import { expect, test } from 'vitest';
import { oneBehind } from '../../spec/models/zab/system-starts.ts';
import { type ScheduleStep, startOf, take } from '../../spec/schedule/grain.ts';
import { canBeCutBack, everydayScopes, longScopes, specOf } from '../../spec/schedule/scopes.ts';
import { type TakenTimes, walk } from '../../spec/schedule/walk.ts';
import { coverOnServers } from '../support/schedule/cover.ts';
import { runSchedule } from '../support/schedule/run.ts';
import { sized } from '../support/setup/size.ts';

const seen = new Set<string>();

const scopes = [...everydayScopes, ...sized([], longScopes)];

test.each(scopes.map((scope) => [scope.title, scope] as const))('%s', (_, scope) => {
  const { cover, actions, refusals } = coverOnServers(scope, '5eed');
  for (const action of actions) seen.add(action);
  expect(refusals).toEqual([]);
  expect(cover.schedules.length).toBeGreaterThan(20);
});

test('together they take every action that a schedule has', () => {
  const { spec } = specOf({ title: '', scope: {} });
  const missing = Object.keys(spec.actions).filter((action) => !seen.has(action));
  // Servers choose by themselves when to take a snapshot.
  expect(missing).toEqual(['SnapshotTaken']);
});

test('a crash before a log is cut, and a leader that hears of a newer epoch', () => {
  const scope = { servers: 3, txns: 5, epochs: 6, crashes: 2, timeouts: 5, window: 2 };
  const { spec, window } = specOf({ title: '', scope, start: canBeCutBack(3) });
  const step = (action: string, i: string, more = {}): ScheduleStep => ({
    action,
    params: { i, ...more },
  });
  /** The learner `j` gets as far as the synchronization with the leader `i`, and crashes. */
  const crashInSync = (i: string, j: string, mode: string, kept: number): ScheduleStep[] => [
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
  const start = startOf(spec);
  let after = start;
  const behaviour = steps.map((next) => {
    const before = after;
    after = take(spec, before, next);
    return { before, step: next, after };
  });
  expect(runSchedule(start, behaviour, { window }).refused).toBeUndefined();
  expect(after.servers.s3?.role).toBe('recovering');
});

test('walks of three servers with crashes, cuts and timeouts', () => {
  const many = {
    servers: 3,
    txns: 5,
    epochs: 6,
    crashes: 5,
    timeouts: 5,
    partitions: 2,
    window: 2,
  };
  const starts = [
    specOf({ title: '', scope: many }),
    specOf({ title: '', scope: many, start: oneBehind(3) }),
    specOf({ title: '', scope: many, start: canBeCutBack(3) }),
  ];
  const taken: TakenTimes = new Map();
  const refusals: string[] = [];
  for (let index = 0; index < sized(60, 600); index++) {
    const { spec, window } = starts[index % starts.length] as (typeof starts)[number];
    const start = startOf(spec);
    const faultPerMille = index % 2 === 0 ? 100 : 1000;
    const drawn = walk(spec, start, { seed: `5eed-${index}`, taken, faultPerMille });
    const { refused } = runSchedule(start, drawn, { window });
    if (refused !== undefined) refusals.push(`walk ${index}, step ${refused.at}: ${refused.why}`);
  }
  expect(refusals).toEqual([]);
});
