/** Tries a step that a system has reported in a state of a model, and says why the model refuses it. */
import type {
  Action,
  Domain,
  Impossible,
  Params,
  Predicate,
  Spec,
  StepPredicate,
} from './model.ts';
import { equal } from './value.ts';

export interface SeenStep {
  readonly action: string;
  /** Parameters that are absent here are searched. */
  readonly params: Params;
  /** When the step was seen. It does not decrease within the steps of one node. */
  readonly time: number;
  /** Present if it was reported late, and may have happened at any time from this one on. */
  readonly since?: number;
}

export interface Refusal {
  /** `label` is a parameter whose value the state does not offer, a guard, a property, or the sentence of `impossible`. */
  readonly kind: 'parameter' | 'guard' | 'invariant' | 'impossible';
  readonly label: string;
  readonly params: Params;
  /** The values that the state offers for that parameter. */
  readonly values?: readonly unknown[];
  /** How many conditions of the step held before this one. */
  readonly held: number;
}

/** A function of the model threw `cause` at this step. */
export class ModelFailure extends Error {
  override readonly name = 'ModelFailure';
  readonly step: SeenStep;

  constructor(step: SeenStep, cause: unknown) {
    super(`the model failed at a step ${step.action}`, { cause });
    this.step = step;
  }
}

/** `isLast`: the step has no further choice of parameters. */
type Attempt<S> = (Refusal | { readonly params: Params; readonly after: S }) & {
  readonly isLast: boolean;
};

type Labelled<T> = readonly (readonly [string, T])[];

interface Compiled<S> {
  readonly action: Action<S>;
  readonly domains: Labelled<Domain<S, unknown>>;
  readonly guards: Labelled<(state: S, params: Params) => boolean>;
}

export class Attempts<S> {
  readonly #actions = new Map<string, Compiled<S>>();
  readonly #always: Labelled<Predicate<S>>;
  readonly #onStep: Labelled<StepPredicate<S>>;

  constructor({ actions, always = {}, onStep = {}, refuted = [] }: Spec<S>) {
    for (const [name, action] of Object.entries(actions)) {
      const [domains, guards] = [
        Object.entries(action.for ?? {}),
        Object.entries(action.when ?? {}),
      ];
      this.#actions.set(name, { action, domains, guards });
    }
    this.#always = Object.entries(always).filter(([label]) => !refuted.includes(label));
    this.#onStep = Object.entries(onStep).filter(([label]) => !refuted.includes(label));
  }

  /** True if the step names all of its parameters. */
  isWhole({ action, params }: SeenStep): boolean {
    return (this.#actions.get(action) as Compiled<S>).domains.every(([name]) => name in params);
  }

  /** `choice` counts from 0 through all values of the absent parameters. */
  make(state: S, step: SeenStep, choice: number): Attempt<S> {
    try {
      return this.#make(state, step, choice);
    } catch (cause) {
      throw new ModelFailure(step, cause);
    }
  }

  /** The refusal of the choice that meets most conditions. Undefined if a choice is allowed, or there are more than `limit`. */
  nearest(state: S, step: SeenStep, limit: number): Refusal | undefined {
    let nearest: Refusal | undefined;
    for (let choice = 0; choice < limit; choice++) {
      const tried = this.make(state, step, choice);
      if ('after' in tried) break;
      if (nearest === undefined || tried.held > nearest.held) nearest = tried;
      if (tried.isLast) return nearest;
    }
    return undefined;
  }

  /** Returns the function that has refused the step, and the state that it got. */
  refuser(
    before: S,
    step: SeenStep,
    { kind, label, params }: Refusal,
  ): readonly [(state: S) => unknown, S] {
    const { action } = this.#actions.get(step.action) as Compiled<S>;
    if (kind === 'guard') return [(state) => action.when?.[label]?.(state, params), before];
    if (kind === 'impossible') return [(state) => action.next(state, params), before];
    if (kind === 'parameter') {
      const domain = action.for?.[label];
      return [(state) => typeof domain === 'function' && domain(state), before];
    }
    const holds = new Map(this.#always).get(label);
    const onStep = new Map(this.#onStep).get(label);
    return [
      holds ?? ((after) => onStep?.({ before, action: step.action, params, after })),
      action.next(before, params),
    ];
  }

  #make(before: S, step: SeenStep, choice: number): Attempt<S> {
    const { action, domains, guards } = this.#actions.get(step.action) as Compiled<S>;
    let { params } = step;
    let choices = 1;
    let held = 0;
    for (const [name, domain] of domains) {
      const isGiven = name in params;
      // A fixed list only bounds the scope. A list that depends on the state is a condition, as a guard is.
      if (isGiven && typeof domain !== 'function') continue;
      const values = typeof domain === 'function' ? domain(before) : domain;
      if (!values.some((value) => !isGiven || equal(value, step.params[name])))
        return { kind: 'parameter', label: name, values, params: step.params, held, isLast: true };
      if (isGiven) continue;
      params = { ...params, [name]: values[Math.floor(choice / choices) % values.length] };
      choices *= values.length;
    }
    const isLast = choice === choices - 1;
    try {
      for (const [label, holds] of guards) {
        if (!holds(before, params)) return { kind: 'guard', label, params, held, isLast };
        held++;
      }
      const after = action.next(before, params);
      const broken =
        this.#always.find(([, holds]) => !holds(after)) ??
        this.#onStep.find(([, holds]) => !holds({ before, action: step.action, params, after }));
      if (broken === undefined) return { params, after, isLast };
      return { kind: 'invariant', label: broken[0], params, held, isLast };
    } catch (thrown) {
      // A simulation loads a copy of the kernel for the test file, so the class may be another one.
      const { name, message } = Object(thrown) as Impossible;
      if (name !== 'Impossible') throw thrown;
      return { kind: 'impossible', label: message, params, held, isLast };
    }
  }
}
