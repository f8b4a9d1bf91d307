/** Makes a model from a user's definition. */
import leven from 'leven';
import type { Op } from '../history/columns.ts';
import { parseJson } from '../history/json.ts';
import { canonicalText } from '../history/values.ts';
import {
  describeOp,
  describePlainly,
  identify,
  type Model,
  type Primitive,
  reasonFor,
  revive,
} from './model.ts';

/** A model in which an operation may lead to several states. */
export interface NondeterministicModel<State>
  extends Pick<
    Model<State>,
    'name' | 'init' | 'partition' | 'observesFailure' | 'identify' | 'revive' | 'reason'
  > {
  /** All states that can follow. The list is empty if the operation cannot have this result in this state. */
  steps(state: State, op: Op): readonly State[];
  describe?(op: Op): string;
}

/**
 * Makes a model. `describe` may be left out.
 *
 * @example
 * ```ts
 * import { defineModel } from 'umpire/checker';
 * export const account = defineModel<number>({
 *   name: 'account',
 *   init: 0,
 *   step: (balance, { f, input, output }) => {
 *     if (f === 'deposit') return balance + Number(input);
 *     return output === undefined || output === balance ? balance : undefined;
 *   },
 * });
 * ```
 */
export function defineModel<State>(
  model: Omit<Model<State>, 'describe'> & Partial<Pick<Model<State>, 'describe'>>,
): Model<State>;
/** With `steps`, a state of the result is the list of all states that the object may be in. */
export function defineModel<State>(model: NondeterministicModel<State>): Model<readonly State[]>;
export function defineModel(model: Partial<Model & NondeterministicModel<unknown>>): Model {
  if (typeof (model.step ?? model.steps) !== 'function')
    throw new TypeError(
      `the model ${model.name} needs the function step, or steps for several next states`,
    );
  refuseMisspelt(model);
  if (model.describe === undefined) Reflect.set(model, 'describe', describePlainly);
  const isNondeterministic = model.step === undefined && model.steps !== undefined;
  return isNondeterministic
    ? powerSet(model as Model & NondeterministicModel<unknown>)
    : (model as Model);
}

const OPTIONAL = [
  'overwrites',
  'partition',
  'observesFailure',
  'impossible',
  'identify',
  'simplify',
  'describe',
];

/** A model may have helpers of its own, so only a name that is nearly that of an optional function is refused. */
function refuseMisspelt(model: Partial<Model>): void {
  for (const name of Object.keys(model)) {
    const meant = OPTIONAL.find((one) => !(one in model) && leven(name, one) === 1);
    if (meant !== undefined)
      throw new TypeError(`the model ${model.name} has \`${name}\`. Did you mean \`${meant}\`?`);
  }
}

/** A read narrows the set, so `pure` and the other claims about single states do not carry over. */
function powerSet(model: Model & NondeterministicModel<unknown>): Model<readonly unknown[]> {
  const textOf = (state: unknown): string => canonicalText(identify(model, state));
  return {
    name: model.name,
    init: [model.init],
    step(states, op) {
      const next = new Map<string, unknown>();
      for (const state of states) {
        const found = model.steps(state, op);
        if (!Array.isArray(found) || found.includes(undefined))
          throw new TypeError(
            'steps must return a list of states, which is empty for an operation that is not legal',
          );
        for (const one of found) next.set(textOf(one), one);
      }
      return next.size === 0 ? undefined : [...next.values()];
    },
    identify: (states) => `[${states.map(textOf).sort()}]`,
    revive: (text) => (parseJson(text as string) as Primitive[]).map((one) => revive(model, one)),
    describe: (op) => describeOp(model, op),
    reason: (states, op) =>
      [...new Set(states.map((state) => reasonFor(model, state, op)))].join(', or '),
    ...(model.partition && { partition: model.partition.bind(model) }),
    ...(model.observesFailure && { observesFailure: model.observesFailure.bind(model) }),
  };
}
