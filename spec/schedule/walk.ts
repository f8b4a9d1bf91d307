/**
 * Walks through scopes that are too large to explore: each step is an enabled one whose pair of action and
 * abstract state was taken least often.
 */
import { prngStream } from '../../src/base/prng.ts';
import type { ModelStep } from '../kernel/behaviour.ts';
import type { Spec, Step } from '../kernel/model.ts';
import { type State, sidsOf } from '../models/zab/system-state.ts';
import { choices, type TurnState, take } from './grain.ts';

export function* walk(
  spec: Spec<TurnState>,
  start: TurnState,
  options: {
    readonly seed: string;
    /** The chance, in per mille, that a fault may be chosen when other steps are possible. Default: 1000. */
    readonly faultPerMille?: number;
    /** Before the first step of this action, a fault is chosen only if no other step is possible. */
    readonly calmUntil?: string;
  },
): Generator<Step<TurnState>> {
  const prng = prngStream(options.seed, 'walk');
  const taken = new Map<string, number>();
  const { faultPerMille = 1000, calmUntil } = options;
  let isCalm = calmUntil !== undefined;
  for (let before = start; ;) {
    const here = abstractOf(before);
    const timesOf = ({ action }: ModelStep): number => taken.get(`${action} in ${here}`) ?? 0;
    const all = choices(spec, before);
    const ordinary = all.filter(({ action }) => !isFault(spec, action));
    const isQuiet = ordinary.length > 0 && (isCalm || !prng.chance(faultPerMille));
    const enabled = isQuiet ? ordinary : all;
    if (enabled.length === 0) return;
    const least = Math.min(...enabled.map(timesOf));
    const step = prng.pick(enabled.filter((one) => timesOf(one) === least));
    taken.set(`${step.action} in ${here}`, least + 1);
    if (step.action === calmUntil) isCalm = false;
    const after = take(spec, before, step);
    yield { ...step, before, after };
    before = after;
  }
}

/** Returns whether an action is a fault. Faults have a weight, so that random walks choose them less often. */
function isFault(spec: Spec<TurnState>, action: string): boolean {
  return spec.actions[action]?.weight !== undefined;
}

/**
 * The part of a state that decides which code a server runs: role and phase of each server, whether its log is
 * on disk, whether it has something to commit, and what arrives next on each channel. Numbers are left out.
 */
export function abstractOf(s: State): string {
  const sids = sidsOf(s);
  const servers = sids.map((i) => {
    const { applied, flushed, log, pending, phase, role, needsSnapshot } = s.servers[i];
    const flags = [
      flushed < log.length ? 'unflushed' : '',
      pending.length > 0 ? 'pending' : '',
      pending[0]?.isCommitted === true ? 'committed' : '',
      applied < log.length ? 'behind' : '',
      needsSnapshot ? 'needs snapshot' : '',
    ];
    return [role, phase, ...flags.filter((flag) => flag !== '')].join(' ');
  });
  const channels = sids.flatMap((i) => sids.map((j) => s.messages[i][j][0]?.type ?? ''));
  return `${servers.join('; ')} | ${channels.join(',')}`;
}
