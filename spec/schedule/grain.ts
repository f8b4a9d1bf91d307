/**
 * The model of the running server, at the grain of the server itself.
 *
 * `zab-system` takes small steps, so that a crash fits between any two of them. A server core takes larger
 * steps: nothing can happen between the effects of one turn. Here every step of the model is followed by
 * those that the core takes in the same turn, and the log is written in the core's groups. So a behaviour is
 * a *schedule*: each step is one thing that the world does to a server (a packet arrives, the disk completes,
 * a client writes, a crash), and afterwards the server can be compared with the model.
 */

import { assert } from '../../src/base/assert.ts';
import type { ModelStep } from '../kernel/behaviour.ts';
import { type Action, initialStates, type Params, type Spec } from '../kernel/model.ts';
import { actionNamed, falseGuards, Stepper } from '../kernel/step.ts';
import { record } from '../kernel/value.ts';
import { change, end, type Sid, type State, sidsOf } from '../models/zab/system-state.ts';

export type TurnState = State & {
  /** For each server, the position in its log where the group under way ends. It equals `flushed` if there is none. */
  readonly writing: Readonly<Record<Sid, number>>;
};

/** These steps are taken at once when they are enabled, in the core's order. */
const IN_THE_SAME_TURN: readonly string[] = [
  'ProposalLogged',
  'ProposalCommitted',
  'TxnApplied',
  'ProposalAcked',
  'SyncChosen',
  'NewLeaderAcked',
  'LeaderEstablished',
];

/** The spec whose steps are whole turns of servers. Its properties are those of the model. */
export function inTurns(fine: Spec<State>): Spec<TurnState> {
  const finish = untilNoneOf({ ...fine, actions: chosen(fine, IN_THE_SAME_TURN) });
  const names = Object.keys(fine.actions).filter((name) => !IN_THE_SAME_TURN.includes(name));
  const turns = names.map((name) => [
    name,
    turnOf(name, fine.actions[name] as Action<State>, finish),
  ]);
  const { mutants: _, starts: __, symmetry: ___, ...properties } = fine;
  return {
    ...(properties as unknown as Spec<TurnState>),
    init: initialStates(fine).map(atRest),
    actions: Object.fromEntries(turns) as Readonly<Record<string, Action<TurnState>>>,
  };
}

/** Returns a function that takes the first enabled step of this spec again and again. */
export function untilNoneOf<S>(spec: Spec<S>): (state: S) => S {
  const stepper = new Stepper(spec);
  return (before) => {
    for (let state = before; ;) {
      let first: readonly [number, Params] | undefined;
      stepper.forEach(state, (action, params) => {
        first ??= [action, { ...params }];
      });
      if (first === undefined) return state;
      state = stepper.take(first[0], state, first[1]);
    }
  };
}

export function chosen<S>(spec: Spec<S>, names: readonly string[]): Spec<S>['actions'] {
  return Object.fromEntries(names.map((name) => [name, actionNamed(spec, name)]));
}

function atRest(s: State): TurnState {
  return { ...s, writing: record(sidsOf(s), (i) => s.servers[i].flushed) };
}

function turnOf(
  name: string,
  action: Action<State>,
  finish: (state: State) => State,
): Action<TurnState> {
  const one = action as unknown as Action<TurnState>;
  const guards = name === 'Recovered' ? { ...one.when, ...asOurServerRecovers } : one.when;
  return {
    ...one,
    ...(guards === undefined ? {} : { when: guards }),
    next: (before, params) => {
      const after = finish(step(before, params)) as TurnState;
      return { ...after, writing: writingAfter(before, after) };
    },
  };
  function step(before: TurnState, params: Params): State {
    const { i, j } = params as { readonly i: Sid; readonly j: Sid };
    if (name === 'TxnFlushed') return flushGroup(before, params);
    if (name === 'FollowerInfoReceived' && hearsNewerEpoch(before, i, j)) {
      return end(before, i, 'recovering');
    }
    const after = one.next(before, params);
    if (name !== 'Crash' && name !== 'RoleEnded') return after;
    // In the model, a role may end with a log that is partly cut. In a schedule, the disk cuts it in one step or not at all.
    return change(after, i, { flushed: before.servers[i].flushed });
  }
  function flushGroup(before: TurnState, params: Params): TurnState {
    const { i } = params as { readonly i: Sid };
    const upTo = before.writing[i];
    let s: State = before;
    while (s.servers[i].flushed < upTo) s = action.next(s, params);
    return s as TurnState;
  }
}

/** Our leader ends its role at once if a learner has accepted a newer epoch. The model may do so at any time. */
function hearsNewerEpoch(s: State, i: Sid, j: Sid): boolean {
  const { epoch, phase } = s.servers[i];
  const [message] = s.messages[j][i];
  return phase !== 'discovery' && message?.type === 'FOLLOWERINFO' && message.epoch > epoch;
}

/** Of the log that is not flushed, the first group may be partly on disk. Later groups were not written. */
const asOurServerRecovers = {
  'its memory was not kept': (s: TurnState, { i }: Params): boolean =>
    s.servers[i as Sid].phase !== 'retaining',
  'the disk was given no more': (s: TurnState, params: Params): boolean => {
    const { i, kept } = params as { readonly i: Sid; readonly kept: number };
    const upTo = s.writing[i];
    // Without a crash the disk comes to rest first.
    return s.servers[i].role === 'recovering' ? kept === upTo : kept <= upTo;
  },
};

/** The log begins a group at the end of a turn, with all transactions that wait by then. */
function writingAfter(before: TurnState, s: State): TurnState['writing'] {
  return record(sidsOf(s), (i): number => {
    const { flushed, log, phase, role } = s.servers[i];
    const upTo = before.writing[i];
    if (role === 'down' || (role === 'recovering' && phase !== 'retaining')) return upTo;
    return upTo > flushed && !isNewHistory(before, s, i) ? upTo : log.length;
  });
}

/** A log that was read back or replaced is not being written. */
function isNewHistory(before: State, after: State, i: Sid): boolean {
  const { phase: old, role } = before.servers[i];
  const now = after.servers[i].phase;
  if (role === 'down' || (role === 'recovering' && old !== 'retaining')) return true;
  return ['loading', 'truncating', 'truncated'].includes(old) && now !== old;
}

// --- schedules -----------------------------------------------------------------------------------

/** The one initial state. */
export function startOf<S>(spec: Spec<S>): S {
  const [state] = initialStates(spec);
  assert(state !== undefined, 'a spec has an initial state');
  return state;
}

/** The steps that the world may take now, in the order of the spec. */
export function choices(spec: Spec<TurnState>, state: TurnState): readonly ModelStep[] {
  const stepper = new Stepper(spec);
  const steps: ModelStep[] = [];
  stepper.forEach(state, (action, params) => {
    steps.push({ action: stepper.names[action] as string, params: { ...params } });
  });
  return steps;
}

export function take(spec: Spec<TurnState>, state: TurnState, step: ModelStep): TurnState {
  const guards = falseGuards(spec, state, step.action, step.params);
  assert(guards.length === 0, 'the step is enabled', { action: step.action, guards });
  return (spec.actions[step.action] as Action<TurnState>).next(state, step.params);
}
