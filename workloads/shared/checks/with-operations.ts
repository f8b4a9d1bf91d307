/**
 * Pairs a run's operations for its checkers. If the history breaks its own rules, it cannot be used as
 * evidence.
 */

import type { Operation } from '../../../src/checker/history.ts';
import type { CheckResult } from '../../../src/checker/verdict.ts';
import { factsOf } from '../../../src/harness/facts/facts.ts';
import type { FactSource } from '../../../src/harness/facts/faults.ts';

export function withOperations(
  evidence: FactSource,
  check: (operations: readonly Operation[]) => readonly CheckResult[],
): readonly CheckResult[] {
  const { operations, historyError } = factsOf(evidence);
  if (historyError === undefined) return check(operations);
  const [looked, summary] = [evidence.history.length, historyError.message];
  return [
    {
      checker: 'history',
      verdict: 'unknown',
      looked,
      items: 'history entries',
      summary,
      anomalies: [],
    },
  ];
}
