/** A stall of the harness takes away only the verdicts that depend on time. */
import type { CheckResult } from '../../checker/doors/results.ts';
import type { Workload } from '../interfaces/workload.ts';
import type { Plan } from '../plan/plan.ts';
import type { Recording } from '../recording/recording.ts';

/** If the harness's event loop was late by more than this, its times are not reliable. */
export const LAG_MARGIN_MS = 1000;

const ADVICE = 'run again on a less busy machine';
const stoodStill = (lagMs: number): string =>
  `the harness itself stood still for ${Math.round(lagMs)} ms`;

/** `missed`: the first thing that the run did not exercise. Calls time out in a stall, so that may be its cause. */
export function stallReasons(
  { maxLagMs }: Recording,
  { checkers, system }: Workload,
  missed: string | undefined,
): { readonly unknown: readonly string[]; readonly notes: readonly string[] } {
  if (maxLagMs <= LAG_MARGIN_MS) return { unknown: [], notes: [] };
  const stall = stoodStill(maxLagMs);
  if (![...system.causes, ...checkers, ...system.checkers].every((one) => one.toleratesStalls))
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
  const summary = `${result.summary}. But ${stoodStill(finalLagMs)} after the heal: ${ADVICE}`;
  return { ...result, verdict: 'unknown', summary, anomalies: [] };
}
