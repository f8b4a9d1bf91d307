/**
 * Decides what it means that an operation returned nothing. The answer of a write is then its drawn value. A read has found
 * nothing, and the drawn value would make that look like a success.
 */

import { checkSafely } from '../../checker/compose.ts';
import type { Operation } from '../../checker/history.ts';
import { field } from '../../checker/report.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { READING } from '../judge/workload-mistakes.ts';

/** The updates of the built-in checkers, and other usual names. */
const WRITING =
  /^(write|put|set|cas|add|append|insert|update|remove|delete|enqueue|push|send|publish|transfer|txn|(acquire|release)(-\w+)?)$/;

/** True if the drawn value does not stand in for a missing answer. An operation of any other name may be a read. */
export const staysVoid = (f: string): boolean => !WRITING.test(f);

/** An operation of another name that never returns anything may be a read or a write. The verdict must be the same for both. */
export function judgeBothWays(
  name: string,
  operations: readonly Operation[],
  judge: (operations: readonly Operation[]) => readonly CheckResult[],
): readonly CheckResult[] {
  const isVoid = ({ completion }: Operation): boolean => field(completion, 'isVoid') === true;
  const unclear = new Set(operations.filter(isVoid).map(({ f }) => f));
  for (const { f, completion } of operations)
    if (READING.test(f) || (completion?.type === 'ok' && completion.value !== undefined))
      unclear.delete(f);
  if (unclear.size === 0) return judge(operations);
  const echoed = operations.map((one): Operation => {
    const { f, invoke, completion } = one;
    if (completion === undefined || !unclear.has(f)) return one;
    return { ...one, completion: { ...completion, value: invoke.value } };
  });
  const asReads = checkSafely(name, judge, operations);
  const asWrites = checkSafely(name, judge, echoed);
  const passes = (results: readonly CheckResult[]): boolean =>
    results.every(({ verdict }) => verdict === 'pass');
  if (passes(asReads) === passes(asWrites)) return asWrites;
  const summary =
    `${[...unclear].join(' and ')} never returned anything, and the verdict depends on what that means. ` +
    'Let a read that finds nothing return null. Let a write return its value, or list the reads in `reads` of the workload';
  return [
    {
      checker: name,
      verdict: 'unknown',
      looked: operations.length,
      items: 'operations',
      summary,
      anomalies: [],
    },
  ];
}
