/**
 * Walks through scopes that are too large to explore: each step is an enabled one whose pair of action and
 * abstract state was taken least often. All walks share these counts, so that each walk reaches new states.
 */
import { prngStream } from '../../src/base/prng.ts';
import type { Spec } from '../kernel/model.ts';
import { choices, type ScheduleStep, type TurnState, take } from './grain.ts';
import { abstractOf } from './path-cover.ts';

export type TakenTimes = Map<string, number>;

export type Behaviour = readonly {
  readonly before: TurnState;
  readonly step: ScheduleStep;
  readonly after: TurnState;
}[];

export function* walk(
  spec: Spec<TurnState>,
  start: TurnState,
  options: {
    readonly seed: string;
    readonly taken: TakenTimes;
    /** The chance, in per mille, that a fault may be chosen when other steps are possible. Default: 1000. */
    readonly faultPerMille?: number;
    /** Before the first step of this action, a fault is chosen only if no other step is possible. */
    readonly calmUntil?: string;
  },
): Generator<Behaviour[number]> {
  const prng = prngStream(options.seed, 'walk');
  const { taken, faultPerMille = 1000, calmUntil } = options;
  let isCalm = calmUntil !== undefined;
  for (let before = start; ; ) {
    const here = abstractOf(before);
    const timesOf = ({ action }: ScheduleStep): number => taken.get(`${action} in ${here}`) ?? 0;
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
    yield { before, step, after };
    before = after;
  }
}

/** Returns whether an action is a fault. Faults have a weight, so that random walks choose them less often. */
export function isFault(spec: Spec<TurnState>, action: string): boolean {
  return spec.actions[action]?.weight !== undefined;
}
