/**
 * The counterexamples of the mutants of ZAB, as schedules. The model checker needs many seconds to find all counterexamples, so
 * `counterexamples.json` stores them. A test finds them again, and compares.
 */
import { assert } from '../../src/base/assert.ts';
import { allowedSteps, isAllowed, type ModelStep } from '../kernel/behaviour.ts';
import { equal } from '../kernel/value.ts';
import { zabSystem } from '../models/zab/zab-system.ts';
import stored from './counterexamples.json' with { type: 'json' };
import { choices, startOf, take } from './grain.ts';
import { type Schedule, type ScheduleScope, specOf } from './scopes.ts';
import { viewOf } from './view.ts';

type ByMutant = Readonly<Record<string, readonly ModelStep[]>>;

export const counterexamples: {
  readonly zab: ByMutant;
  readonly paxos: ByMutant;
  /** The livelock: the steps that lead to its loop, and the loop. */
  readonly duel: Readonly<Record<'lead' | 'loop', readonly ModelStep[]>>;
} = stored;

/** The starts of the mutants, and the smallest scopes in which a breadth-first search finds them within seconds. */
const SCOPES: Readonly<Record<string, Partial<ScheduleScope>>> = {
  acceptedEpochForgotten: { scope: { txns: 0, crashes: 1, timeouts: 0, epochs: 1 } },
  knownEpochCounts: { scope: { timeouts: 0 }, start: 'oneBehind' },
  aheadLearnerKept: { scope: { timeouts: 0 }, start: 'oneBehind' },
  zk3911LoggedAfterUpToDate: { start: 'oneBehind' },
  zk4643EpochBeforeLog: { scope: { crashes: 1, timeouts: 0, epochs: 3 }, start: 'oneBehind' },
  zk4646AckBeforeFlush: { start: 'oneBehind' },
  zk4785DiffNotLogged: { start: 'oneBehind' },
  zk4394CommitForgotten: { scope: { txns: 2, crashes: 0, timeouts: 0, epochs: 1 } },
  outstandingNotSent: { scope: { txns: 1, crashes: 0, timeouts: 0, epochs: 1 } },
  zk3701TruncateIgnored: {
    scope: { txns: 2, crashes: 0, timeouts: 0, epochs: 3 },
    start: 'canBeCutBack',
  },
};

export function scopeOfMutant(mutant: string): ScheduleScope {
  const declared = zabSystem.define(zabSystem.scope).mutants?.[mutant];
  const scope = { ...zabSystem.scope, ...declared?.scope, ...SCOPES[mutant]?.scope };
  return { ...SCOPES[mutant], scope, holdsDisks: true };
}

/** The counterexample up to the first step in which the mutant visibly differs. A server that follows the model there refuses it. */
export function zabMutantSchedule(mutant: string): Schedule {
  const [setting, steps = []] = [scopeOfMutant(mutant), counterexamples.zab[mutant]];
  const [right, wrong] = [specOf(setting), specOf(setting, mutant)];
  const ofMutant = allowedSteps(wrong, startOf(wrong), steps);
  const note = `The mutant differs here: ${zabSystem.define(zabSystem.scope).mutants?.[mutant]?.about}`;
  let state = startOf(right);
  const place = steps.findIndex((step, index) => {
    const mutated = ofMutant[index]?.after;
    if (mutated === undefined || !isAllowed(right, state, step)) return true;
    const after = take(right, state, step);
    if (!equal(viewOf(after), viewOf(mutated))) return true;
    state = after;
    return false;
  });
  const last = steps[place];
  assert(last !== undefined, 'a counterexample differs from the model', { mutant });
  // A mutant may recover more transactions than a correct server has. The correct server then recovers in its own way.
  const own = choices(right, state).find(
    ({ action, params }) => action === last.action && params.i === last.params.i,
  );
  const tried = isAllowed(right, state, last) ? last : (own ?? { ...last, isForbidden: true });
  return { ...setting, steps: [...steps.slice(0, place), { ...tried, note }] };
}
