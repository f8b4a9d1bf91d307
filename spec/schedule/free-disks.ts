/**
 * The model at the grain of a real server, whose disk and clock the harness does not hold. Each step also has all that the server
 * then does by itself. Its timeouts are so long that none fires.
 */
import type { Action, Params, Spec } from '../kernel/model.ts';
import { actionNamed } from '../kernel/step.ts';
import { cannotTruncate } from '../models/zab/system-links.ts';
import { quorumOf } from '../models/zab/system-members.ts';
import { type Server, type Sid, sidsOf } from '../models/zab/system-state.ts';
import { chosen, type TurnState, untilNoneOf } from './grain.ts';

const OF_THE_DISK = ['TxnFlushed', 'EpochProposed', 'CurrentEpochSaved', 'Truncated', 'Retained'];

const serverOf = (s: TurnState, { i }: Params): Server => s.servers[i as Sid];

export function withFreeDisks(turns: Spec<TurnState>): Spec<TurnState> {
  const [recovered, ended] = [actionNamed(turns, 'Recovered'), actionNamed(turns, 'RoleEnded')];
  const unasked: Spec<TurnState>['actions'] = {
    ...chosen(turns, OF_THE_DISK),
    Recovered: {
      ...recovered,
      when: { 'i is up': (s, params) => serverOf(s, params).role !== 'down', ...recovered.when },
    },
    RoleEnded: {
      ...ended,
      when: { 'i cannot go on': (s, { i }) => endsUnasked(s, i as Sid) },
      next: (s, params) => ({ ...ended.next(s, params), used: s.used }),
    },
  };
  const settle = untilNoneOf({ ...turns, actions: unasked });
  const ordered: Action<TurnState> = {
    ...ended,
    when: {
      ...ended.when,
      'the loss of its connections ends its role': (s, params) =>
        serverOf(s, params).role === 'following' || serverOf(s, params).phase === 'broadcast',
    },
  };
  const actions = Object.entries({ ...turns.actions, RoleEnded: ordered })
    .filter(([name]) => !OF_THE_DISK.includes(name))
    .map(([name, action]): [string, Action<TurnState>] => [
      name,
      { ...action, next: (s, params) => settle(action.next(s, params)) },
    ]);
  return { ...turns, actions: Object.fromEntries(actions) };
}

/** An established leader counts its connected followers at each tick. */
function endsUnasked(s: TurnState, i: Sid): boolean {
  const { handlers, phase, role } = s.servers[i];
  if (role !== 'leading' || phase !== 'broadcast') return cannotTruncate(s.servers[i]);
  return !quorumOf(
    s,
    i,
    sidsOf(s).filter((j) => j === i || handlers[j]?.phase === 'live'),
  );
}
