/** The way into the checkers of paired operations: forms first, then each key, then whether anything was tested. */

import type { Operation } from '../history.ts';
import { formOf } from '../models/forms.ts';
import { callOf } from '../models/model.ts';
import { type DeclaredName, vocabularyOf } from '../models/vocabulary.ts';
import { produced } from '../produced.ts';
import type { CheckResult } from '../verdict.ts';
import { type JudgeOperations, judgeByKey } from './by-key.ts';
import { lackOfExercise } from './exercise.ts';
import { fitRows, type Rows } from './fit.ts';
import { fromInitialState } from './initial-state.ts';

/**
 * The verdict is `unknown` if a value does not have its declared form. Operations of other names may belong to another
 * checker of the same history, so the result only names them. `renamed`: see `vocabularyOf`.
 */
export function admit(
  name: DeclaredName,
  operations: readonly Operation[],
  judge: JudgeOperations,
  renamed?: Readonly<Record<string, string | undefined>>,
): CheckResult {
  return produced(() => {
    const vocabulary = vocabularyOf(name, renamed);
    const all = fromInitialState(name, operations, { add: renamed?.add });
    const foreign = new Map<string, number>();
    for (const { f } of all) {
      if (formOf(vocabulary, f) === undefined) foreign.set(f, (foreign.get(f) ?? 0) + 1);
    }
    const own = foreign.size === 0 ? all.slice() : all.filter(({ f }) => !foreign.has(f));
    const rows: Rows = { count: own.length, op: (row) => callOf(own[row] as Operation) };
    const { unfit, late } = fitRows(rows, vocabulary);
    if (unfit !== undefined) {
      const { invoke, completion = invoke } = own[unfit.row] as Operation;
      const { index } = unfit.part === 'answer' ? completion : invoke;
      return { ...judge([]), verdict: 'unknown', summary: `history entry ${index}: ${unfit.why}` };
    }
    for (const row of late) {
      const operation = own[row] as Operation;
      own[row] = {
        ...operation,
        invoke: { ...operation.invoke, value: operation.completion?.value },
      };
    }
    const isAcknowledged = ({ f, completion }: Operation): boolean =>
      completion?.type === 'ok' && formOf(vocabulary, f)?.role === 'update';
    // One poll reads many logs, so that checker separates the keys itself.
    let result = name === 'kafka' ? judge(own) : judgeByKey(own, judge, isAcknowledged);
    const lack = result.verdict === 'pass' ? lackOfExercise(rows, vocabulary) : undefined;
    if (lack !== undefined) result = { ...result, verdict: 'not-exercised', summary: lack };
    if (foreign.size === 0) return result;
    const others = [...foreign].map(([f, count]) => `${count} × ${f}`).join(', ');
    return { ...result, summary: `${result.summary}; not checked: ${others}` };
  });
}
