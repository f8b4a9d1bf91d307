/** Checks a run by its operations: each workload brings its own judgement. */

import type { Checker, CheckResult, Layer, Operation } from '../../../checker/doors/results.ts';
import type { Evidence } from '../../../harness/doors/basics.ts';
import { factsOf } from '../../../harness/doors/judging.ts';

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
