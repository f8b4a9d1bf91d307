import { describe, expect, test } from 'vitest';
import type { ModelStep as ScheduleStep } from '../../../spec/kernel/behaviour.ts';
import { explore } from '../../../spec/kernel/explore.ts';
import type { Spec } from '../../../spec/kernel/model.ts';
import { zabSystem } from '../../../spec/models/zab/zab-system.ts';
import { choices, startOf, type TurnState, take } from '../../../spec/schedule/grain.ts';
import { specOf, stepsOf } from '../../../spec/schedule/scopes.ts';
import { differences, isOffTheWay, viewOf } from '../../../spec/schedule/view.ts';
import { abstractOf, walk } from '../../../spec/schedule/walk.ts';
import { pathCover } from '../../support/schedule/path-cover.ts';
import { oneCommit } from '../../support/schedule/run.ts';

const spec = specOf({ scope: {}, holdsDisks: true });

/** Takes the only step that has this action, or the one with these parameters. */
function reached(from: Spec<TurnState>, steps: readonly (string | ScheduleStep)[]): TurnState {
  return steps.reduce((state: TurnState, wanted) => {
    const fits = choices(from, state).filter(({ action, params }) =>
      typeof wanted === 'string'
        ? action === wanted
        : action === wanted.action &&
          Object.entries(wanted.params).every(([key, value]) => params[key] === value),
    );
    expect(fits).toHaveLength(1);
    return take(from, state, fits[0] as ScheduleStep);
  }, startOf(from));
}

const elected: readonly ScheduleStep[] = ['s1', 's2'].map((i) => ({
  action: 'Elected',
  params: { i, leader: 's2' },
}));
const established = [
  ...elected,
  ...['Connected', 'FollowerInfoReceived', 'EpochProposed', 'AcceptedEpochSaved'],
  ...['EpochAckReceived', 'CurrentEpochSaved', 'SyncReceived', 'NewLeaderReceived'],
  ...['CurrentEpochSaved', 'NewLeaderAckReceived', 'LearnerActivated'],
];

describe('turns', () => {
  test('are fewer states than the small steps of the model, and exactly so many', () => {
    const fine = explore(zabSystem.define(zabSystem.scope));
    const turns = explore(spec);
    expect([fine.distinct, turns.distinct]).toEqual([809, 537]);
    expect(turns.violations).toEqual([]);
    expect(turns.isComplete).toBe(true);
  });

  test('hold what a server does at once: the leader logs what it proposes, and commits what a quorum has', () => {
    const proposed = reached(spec, [...established, 'ProposalSent']);
    expect(proposed.servers.s2.log).toHaveLength(1);
    expect(proposed.servers.s2.flushed).toBe(0);
    const committed = [
      ...established,
      ...['ProposalSent', 'ProposalReceived'],
      { action: 'TxnFlushed', params: { i: 's1' } },
      { action: 'TxnFlushed', params: { i: 's2' } },
      'AckReceived',
    ];
    const { s2 } = reached(spec, committed).servers;
    expect([s2.applied, s2.pending]).toEqual([1, []]);
  });

  test('write the log in groups: what comes during a flush is flushed together', () => {
    const two = specOf({ holdsDisks: true, scope: { txns: 3, window: 3 } });
    const proposed = reached(two, [...established, 'ProposalSent', 'ProposalSent', 'ProposalSent']);
    expect(proposed.writing.s2).toBe(1);
    const flush: ScheduleStep = { action: 'TxnFlushed', params: { i: 's2' } };
    const first = take(two, proposed, flush);
    expect([first.servers.s2.flushed, first.writing.s2]).toEqual([1, 3]);
    expect(take(two, first, flush).servers.s2.flushed).toBe(3);
  });

  test('an unflushed group may arrive in part at a crash, and no later one', () => {
    const crashed: ScheduleStep = { action: 'Crash', params: { i: 's2' } };
    const down = reached(spec, [...established, 'ProposalSent', crashed]);
    const kept = choices(spec, down).flatMap(({ action, params }) =>
      action === 'Recovered' ? [params.kept] : [],
    );
    expect(kept).toEqual([0, 1]);
  });
});

describe('path cover', () => {
  test('takes every action in every abstract state, and the same for the same seed', () => {
    const options = { seed: 'a', maxSteps: 60 };
    const cover = pathCover(spec, options);
    const pairs = new Set<string>();
    for (const schedule of cover.schedules) {
      let state = startOf(spec);
      for (const step of schedule) {
        pairs.add(`${step.action} in ${abstractOf(state)}`);
        state = take(spec, state, step);
      }
    }
    expect(pairs.size).toBe(cover.pairs);
    expect(pathCover(spec, options)).toEqual(cover);
    expect(pathCover(spec, { ...options, seed: 'b' }).schedules).not.toEqual(cover.schedules);
  });
});

describe('view', () => {
  test('of equal states is equal; a lost message and another log are reported', () => {
    const proposed = reached(spec, [...established, 'ProposalSent']);
    const view = viewOf(proposed);
    expect(differences(view, view)).toEqual([]);
    expect(view.channels).toEqual({ 's2→s1': ['PROPOSAL 1.1 = 0'] });
    const { s1 } = view.servers;
    const other = {
      servers: { ...view.servers, s1: { ...(s1 as NonNullable<typeof s1>), lastLogged: '1.1' } },
      channels: {},
    };
    expect(differences(view, other)).toEqual([
      's1 lastLogged: the model says 0.0, the server 1.1',
      's2→s1: the model sends [PROPOSAL 1.1 = 0], the server []',
    ]);
  });
});

test('slow servers are on the way through a step, and servers that do more are not', () => {
  const proposal = stepsOf(oneCommit.behaviour)[10];
  const [before, after] = [viewOf(proposal.before), viewOf(proposal.after)];
  const leader = (fields) => ({ ...after, servers: { s2: { ...after.servers.s2, ...fields } } });
  const sent = (link, ...messages) => ({ ...after, channels: { [link]: messages } });
  const slow = [before, after, leader({ lastFlushed: '0.0' }), sent('s2→s3', 'COMMIT 1.1')];
  const wrong = [
    leader({ lastApplied: '1.1' }),
    leader({ role: 'looking' }),
    sent('s2→s1', 'PROPOSAL 1.1 = 0', 'COMMIT 1.1'),
  ];
  expect(slow.filter((seen) => isOffTheWay(proposal, seen))).toEqual([]);
  expect(wrong.filter((seen) => !isOffTheWay(proposal, seen))).toEqual([]);
});

test('a walk goes on until nothing is possible any more', () => {
  const many = specOf({ scope: { crashes: 2, timeouts: 2, partitions: 1 }, holdsDisks: true });
  const steps = [...walk(many, startOf(many), { seed: 'a' })];
  expect(choices(many, steps.at(-1).after)).toEqual([]);
});
