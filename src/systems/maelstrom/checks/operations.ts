/** Checks a run by its operations: each workload brings its own judgement. */

import type { Checker } from '../../../checker/checker.ts';
import type { Operation } from '../../../checker/history.ts';
import type { CheckResult, Layer } from '../../../checker/verdict.ts';
import { factsOf } from '../../../harness/facts/facts.ts';
import type { Evidence } from '../../../harness/interfaces/evidence.ts';

/** `check` may return several results; `name` is that of the first. */
export function judging(
  name: string,
  promise: string,
  check: (operations: readonly Operation[], evidence: Evidence) => CheckResult,
  layer: Layer = 'application',
): Checker<Evidence> {
  return {
    name,
    promise,
    layer,
    check: (evidence) => [{ ...check(factsOf(evidence).operations, evidence), checker: name }],
  };
}
