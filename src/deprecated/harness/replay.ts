/** Runs a plan again: in simulation to the same trace hash, elsewhere as often as asked. */

import type { Verdict } from '../../harness/interfaces/result.ts';
import type { Workload } from '../../harness/interfaces/workload.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import {
  type RunOutcome,
  runSimulated,
  type SimulatedSettings,
  traceHashOf,
} from '../../harness/run/one-run.ts';

export interface ReplayComparison {
  readonly outcome: RunOutcome;
  /** Undefined if there is no earlier result to compare with. */
  readonly isSameTrace: boolean | undefined;
  readonly isSameVerdict: boolean | undefined;
}

/** `earlier`: the result of the first run. */
export function replaySimulated(
  plan: Plan,
  workload: Workload,
  settings: SimulatedSettings,
  earlier: { readonly traceHash?: string | null; readonly verdict?: Verdict } = {},
): ReplayComparison {
  const outcome = runSimulated(plan, workload, settings);
  const { traceHash, verdict } = outcome.result;
  const wasTraced = earlier.traceHash !== undefined && earlier.traceHash !== null;
  return {
    outcome,
    isSameTrace: wasTraced ? traceHash === earlier.traceHash : undefined,
    isSameVerdict: earlier.verdict === undefined ? undefined : verdict === earlier.verdict,
  };
}

/** Does one seed give one trace? Runs a plan twice. */
export function isDeterministic(
  plan: Plan,
  workload: Workload,
  settings: SimulatedSettings,
): { readonly isSame: boolean; readonly hashes: readonly (string | null)[] } {
  const hashes = [1, 2].map(() => traceHashOf(plan, workload, settings));
  return { isSame: hashes[0] !== null && hashes[0] === hashes[1], hashes };
}
