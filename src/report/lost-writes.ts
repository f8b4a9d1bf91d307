/** What the page says and shows of lost writes. */

import { violationsIn } from '../checker/findings.ts';
import type { Loss } from '../checker/verdict.ts';
import { type Fault, faultsIn } from '../harness/facts/faults.ts';
import { amountOfLoss, faultName, faultsNear, timesOfLoss } from '../harness/judge/losses.ts';
import { formatCount, formatTime, plural } from './format.ts';
import type { ReportInput } from './input.ts';
import type { PayloadLoss } from './payload.ts';

const FAULTS_SAID_MAX = 4;

/** Of the first checker that counted one. */
export function payloadLoss({ result, history }: ReportInput): PayloadLoss | null {
  const loss = violationsIn(result.checks).find(({ check }) => check.loss !== undefined)?.check
    .loss;
  return loss === undefined
    ? null
    : { text: amountOfLoss(loss), times: timesOfLoss(loss, history) };
}

/** When the lost writes were acknowledged, and how many of them near each fault. */
export function spreadSentence(loss: Loss, { result, history }: ReportInput): string {
  const times = timesOfLoss(loss, history);
  const faults = faultsIn({ history, faults: result.faults });
  const counts = new Map<Fault, number>();
  for (const time of times) {
    const fault = faultsNear(time, faults).at(-1);
    if (fault !== undefined) counts.set(fault, (counts.get(fault) ?? 0) + 1);
  }
  const [first, last] = [times[0], times.at(-1)].map((time = 0) => formatTime(time));
  const when = `The lost data was acknowledged ${first === last ? `at ${last}` : `between ${first} and ${last}`}`;
  if (counts.size === 0) return `${when}. No fault was injected in this run.`;
  const said = [...counts]
    .sort(([, a], [, b]) => b - a)
    .slice(0, FAULTS_SAID_MAX)
    .map(
      ([fault, count]) =>
        `${formatCount(count)} near ${faultName(fault)} (at ${formatTime(fault.applied)})`,
    );
  if (counts.size > said.length)
    said.push(`the rest near ${plural(counts.size - said.length, 'other fault')}`);
  return `${when}: ${said.join('; ')}.`;
}
