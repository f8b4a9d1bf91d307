/** A function of `check` that asserts names no operation. The shortest beginning of the history that fails alike ends with one. */

import type { Operation } from '../../checker/history.ts';
import type { CheckResult } from '../../checker/verdict.ts';

type Judge = (operations: readonly Operation[]) => readonly CheckResult[];

/** `again` judges as the function did that gave `results`, but leaves no trace. */
export function withPlace(
  results: readonly CheckResult[],
  operations: readonly Operation[],
  again: Judge,
): readonly CheckResult[] {
  return results.map((result) => {
    const [anomaly, ...others] = result.anomalies ?? [];
    if (anomaly === undefined || anomaly.entries?.length !== 0 || anomaly.time !== undefined)
      return result;
    const last = lastOfShortest(operations, (some) => {
      try {
        return again(some).some(({ anomalies }) => anomalies[0]?.message === anomaly.message);
      } catch {
        // The function may expect a whole history, with its final reads.
        return false;
      }
    });
    if (last === undefined) return result;
    const { invoke, completion = invoke } = last;
    const entries = [...new Set([invoke.index, completion.index])];
    const nodes = completion.node === undefined ? {} : { nodes: [completion.node] };
    return {
      ...result,
      anomalies: [{ ...anomaly, entries, time: completion.time, ...nodes }, ...others],
    };
  });
}

/** Undefined if the check fails without any operation too, as one does that misses an operation. */
function lastOfShortest(
  operations: readonly Operation[],
  fails: (some: readonly Operation[]) => boolean,
): Operation | undefined {
  if (fails([])) return undefined;
  let [passing, failing] = [0, operations.length];
  while (failing - passing > 1) {
    const middle = (passing + failing) >> 1;
    if (fails(operations.slice(0, middle))) failing = middle;
    else passing = middle;
  }
  return operations[failing - 1];
}
