/** Shrinks a behaviour that fails outside of the model. Every shorter candidate is again a behaviour of the model. */
import { deltaDebug } from '../../src/base/delta-debug.ts';
import { Impossible, type Params, type Spec, type Step } from './model.ts';
import { actionNamed, falseGuards } from './step.ts';
import { equal } from './value.ts';

/** A step without its states. */
export interface ModelStep {
  readonly action: string;
  readonly params: Params;
}

/** Whether the action exists, every parameter comes from its domain, and every guard holds. */
export function isAllowed<S>(spec: Spec<S>, state: S, { action, params }: ModelStep): boolean {
  if (!Object.hasOwn(spec.actions, action)) return false;
  for (const [key, domain] of Object.entries(actionNamed(spec, action).for ?? {})) {
    const values = typeof domain === 'function' ? domain(state) : domain;
    if (params[key] === undefined) return false;
    if (!values.some((value) => equal(value, params[key]))) return false;
  }
  return falseGuards(spec, state, action, params).length === 0;
}

/** Takes the steps in order, and leaves out each one that the model does not allow then, or calls `impossible`. */
export function allowedSteps<S>(spec: Spec<S>, start: S, steps: readonly ModelStep[]): Step<S>[] {
  const taken: Step<S>[] = [];
  for (const { action, params } of steps) {
    const before = taken.at(-1)?.after ?? start;
    if (!isAllowed(spec, before, { action, params })) continue;
    try {
      taken.push({ before, action, params, after: actionNamed(spec, action).next(before, params) });
    } catch (thrown) {
      if (!(thrown instanceof Impossible)) throw thrown;
    }
  }
  return taken;
}

type Search<S, Result> = Generator<readonly Step<S>[], Result, number | undefined>;

/**
 * Yields behaviours that are shorter than the failing `steps`, each one once, and returns the shortest that failed.
 * Send it the number of steps after which a behaviour failed, the failing step included, or `undefined` if it passed.
 * The caller owns the budget and may stop at any time: the latest failure is always the shortest.
 */
export function* shrinkBehaviour<S>(
  spec: Spec<S>,
  start: S,
  steps: readonly ModelStep[],
): Search<S, readonly Step<S>[]> {
  const tried = new Set<string>();
  function* failingPart(rest: readonly ModelStep[]): Search<S, readonly Step<S>[] | false> {
    const candidate = allowedSteps(spec, start, rest);
    const key = JSON.stringify(candidate.map(({ action, params }) => [action, params]));
    if (candidate.length === 0 || tried.has(key)) return false;
    tried.add(key);
    const count = yield candidate;
    return count !== undefined && candidate.slice(0, count);
  }
  return yield* deltaDebug(allowedSteps(spec, start, steps), failingPart);
}
