/** If a system still made progress when the wait for it ended, its missing writes may only be late. */

import { counted, formatCount } from '../../base/counted.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { factsOf, type Unsettled } from '../facts/facts.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import { ROWS_REMAIN } from './invariants.ts';

const MAY_BE_LATE = ['assertion-failed', 'broken-always', ROWS_REMAIN];

/** Other anomalies, such as a duplicate, stay however long one waits. A function that asserts may mean either. */
export function mayBeLag({ verdict, loss, anomalies }: CheckResult): boolean {
  const kinds = new Set(anomalies.map(({ kind }) => kind));
  const isLoss = loss !== undefined || MAY_BE_LATE.some((kind) => kinds.has(kind));
  return verdict === 'violation' && isLoss && kinds.size === 1;
}

/** True if the check lacks a write, or the work that should have followed one. */
export const isAboutMissingWork = ({ loss, anomalies }: CheckResult): boolean =>
  loss !== undefined || anomalies.some(({ kind }) => kind === ROWS_REMAIN);

function describe({ waitedMs, gained, missing }: Unsettled): string {
  const seconds = Math.round(waitedMs / 1000);
  const rate = Number(((1000 * gained) / waitedMs).toPrecision(2));
  const work =
    missing === undefined
      ? `the results of the final reads had changed ${counted(gained, 'time')}`
      : `${formatCount(gained)} late writes had arrived (${rate} a second), and ${formatCount(missing)} had not`;
  return `the system still made progress ${seconds} s after the last operation: ${work}. Raise \`settleMs\` or \`pauseMs\` of the workload`;
}

/** Returns the result of a workload's checker, which is `unknown` if a longer wait might have changed it. */
export function unlessUnsettled(result: CheckResult, evidence: Evidence): CheckResult {
  const [note] = factsOf(evidence).notes('unsettled');
  if (note === undefined || !mayBeLag(result)) return result;
  const { loss: _, ...rest } = result;
  const summary = `${describe(note.value)}. So far: ${result.summary}`;
  return { ...rest, verdict: 'unknown', summary, anomalies: [] };
}
