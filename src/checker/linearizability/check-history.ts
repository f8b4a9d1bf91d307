/** The way into the linearizability checkers: only a history that fits its model and tests something is linearizable. */

import { HistoryFormatError } from '../history/builder.ts';
import type { History } from '../history/columns.ts';
import { lackOfExercise, NOTHING_SUCCEEDED } from '../input/exercise.ts';
import { fitHistory } from '../input/fit.ts';
import { missingKey } from '../input/missing-key.ts';
import type { Model } from '../models/model.ts';
import { vocabularyOfModel } from '../models/vocabulary.ts';
import { produced } from '../produced.ts';
import { type CheckOptions, check as decide, type HistoryVerdict } from './decide.ts';

/**
 * Decides whether a history is linearizable with respect to a model. The verdict is `unknown` if an operation does not fit, or if
 * none succeeded.
 *
 * @example
 * ```ts
 * import { check, historyOf, registerModel } from 'umpire/checker';
 * const history = historyOf([
 *   { process: 0, type: 'invoke', f: 'write', value: 1 },
 *   { process: 0, type: 'ok', f: 'write', value: 1 },
 * ]);
 * console.log(check(history, registerModel()).verdict); // linearizable
 * ```
 */
export function check<State>(
  history: History,
  model: Model<State>,
  options: CheckOptions = {},
): HistoryVerdict {
  return produced(() => {
    const vocabulary = vocabularyOfModel(model as Model);
    const fitted = fitHistory(history, vocabulary);
    const { name } = model;
    if (fitted instanceof HistoryFormatError)
      return undecided(history, name, 'model-error', fitted.message);
    // The operations of the user's own model may belong to several kinds of objects.
    const missing = vocabulary.otherwise === undefined ? missingKey(fitted, '') : undefined;
    if (missing?.isByKind === true)
      return undecided(history, name, 'model-error', missing.error.message);
    const verdict = decide(fitted, model, options);
    if (verdict.verdict !== 'linearizable') return verdict;
    const notExercised = lackOfExercise(fitted, vocabulary, model.observesFailure?.bind(model));
    if (notExercised === undefined) return verdict;
    if (notExercised !== NOTHING_SUCCEEDED) return { ...verdict, notExercised };
    return { ...undecided(history, name, 'not-applicable', notExercised), notExercised };
  });
}

/** The verdict `unknown` for a whole history. */
export function undecided(
  { count: operations }: History,
  model: string,
  cause: 'model-error' | 'not-applicable',
  message: string,
): HistoryVerdict {
  const common = { verdict: 'unknown', operations, steps: 0 } as const;
  const progress = { passed: 0, total: operations };
  const part = { ...common, key: '', engine: 'none', crashed: 0, configurations: 0 };
  return { ...common, model, parts: [{ ...part, cause, message, progress }] };
}
