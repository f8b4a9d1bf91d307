/** A stall of the harness takes away only the verdicts that depend on time. */

import type { HistoryEntry, Operation } from '../../checker/history.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { systemCauses, systemCheckers } from '../interfaces/observer.ts';
import { asWorkload, type Runnable } from '../interfaces/runnable.ts';
import type { Plan } from '../plan/plan.ts';
import type { Recording } from '../recording/recording.ts';

/** If the harness's event loop was late by more than this, its times are not reliable. */
export const LAG_MARGIN_MS = 1000;

const ADVICE = 'run again on a less busy machine';
const stoodStill = (lagMs: number): string =>
  `Umpire's own process was stalled for ${Math.round(lagMs)} ms`;

/** `missed`: the first thing that the run did not exercise. Calls time out in a stall, so that may be its cause. */
export function stallReasons(
  { maxLagMs }: Recording,
  workload: Runnable,
  missed: string | undefined,
): { readonly unknown: readonly string[]; readonly notes: readonly string[] } {
  if (maxLagMs <= LAG_MARGIN_MS) return { unknown: [], notes: [] };
  const stall = stoodStill(maxLagMs);
  const { system } = workload;
  const checkers = asWorkload(workload)?.checkers ?? [];
  const all = [...systemCauses(system), ...checkers, ...systemCheckers(system)];
  if (!all.every((one) => one.toleratesStalls))
    return { unknown: [`${stall}: ${ADVICE}`], notes: [] };
  if (missed === undefined) return { unknown: [], notes: [stall] };
  return { unknown: [`${missed}. The cause may be that ${stall}: ${ADVICE}`], notes: [] };
}

/** For a checker of the waits after the heal. A stall that is as long as the timeout of a call may have used them up. */
export function unlessStalled(
  result: CheckResult,
  { knobs }: Plan,
  { finalLagMs = 0 }: Recording,
): CheckResult {
  const isLong = finalLagMs > LAG_MARGIN_MS && finalLagMs >= knobs.operationTimeoutMs;
  if (result.verdict !== 'violation' || !isLong) return result;
  return undecided(result, `${stoodStill(finalLagMs)} after the heal`);
}

/**
 * For a user's check, which may measure how long operations took. After a stall, its violation counts only if it stays when the
 * operations keep their order and take no time.
 */
export function judgeDespiteStall(
  maxLagMs: number,
  operations: readonly Operation[],
  judge: (operations: readonly Operation[]) => readonly CheckResult[],
): readonly CheckResult[] {
  const isViolation = ({ verdict }: CheckResult): boolean => verdict === 'violation';
  const results = judge(operations);
  if (maxLagMs <= LAG_MARGIN_MS || !results.some(isViolation)) return results;
  const instant = (entry: HistoryEntry): HistoryEntry => ({ ...entry, time: entry.index });
  const instantly = operations.map(({ invoke, completion, ...operation }) =>
    Object.assign(operation, {
      invoke: instant(invoke),
      completion: completion && instant(completion),
    }),
  );
  if (judge(instantly).some(isViolation)) return results;
  return results.map((result) =>
    isViolation(result) ? undecided(result, stoodStill(maxLagMs)) : result,
  );
}

function undecided(result: CheckResult, stall: string): CheckResult {
  const summary = `${result.summary}. But ${stall}: ${ADVICE}`;
  return { ...result, verdict: 'unknown', summary, anomalies: [] };
}
