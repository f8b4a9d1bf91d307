/**
 * Behaviours of the CAP model for a real cluster. Each contains the shortest counterexample to the policy that always
 * answers. The expected answers are those of a policy that stays consistent.
 */
import { assert } from '../../src/base/assert.ts';
import type { Prng } from '../../src/base/prng.ts';
import { explore } from '../kernel/explore.ts';
import { initialStates } from '../kernel/model.ts';
import { actionNamed } from '../kernel/step.ts';
import { AVAILABLE, capRegister, type Replica, replicas } from '../models/cap-register.ts';

interface Request {
  readonly action: 'write' | 'read';
  readonly at: Replica;
}
type LinkStep = { readonly action: 'cut' | 'heal' };

export type CapStep =
  LinkStep | (Request & { readonly isAnswered: boolean; readonly isCut: boolean });

/** A write, the counterexample, the other requests that are possible during the cut, the heal, and a read of each replica. */
export function capBehaviour(policy: number, prng: Prng): readonly CapStep[] {
  const attack = counterexample();
  const others = replicas
    .flatMap((at) => (['write', 'read'] as const).map((action): Request => ({ action, at })))
    .filter(
      ({ action, at }) =>
        !attack.some((step) => 'at' in step && step.action === action && step.at === at),
    );
  const steps: readonly (Request | LinkStep)[] = [
    { action: 'write', at: prng.pick(replicas) },
    ...attack,
    ...prng.shuffle(others),
    { action: 'heal' },
    ...prng.shuffle(replicas).map((at): Request => ({ action: 'read', at })),
  ];
  const spec = capRegister.define({ policy, writes: steps.length });
  let [state] = initialStates(spec);
  return steps.map((step) => {
    assert(state !== undefined, 'the model has a start');
    state = actionNamed(spec, step.action).next(state, { ...step });
    assert(spec.always?.consistent?.(state) === true, 'the policy is consistent', { policy });
    if (!('at' in step)) return step;
    const { answer, isCut } = state;
    return { action: step.action, at: step.at, isAnswered: answer.is !== 'refused', isCut };
  });
}

function counterexample(): readonly (Request | LinkStep)[] {
  const [found] = explore(capRegister.define({ policy: AVAILABLE, writes: 1 })).violations;
  assert(found !== undefined, 'a policy that always answers is not consistent');
  return found.trace.steps.map(
    ({ action, params }) => Object.assign({ action }, params) as Request | LinkStep,
  );
}
