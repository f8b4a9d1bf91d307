/** What the page says and shows of lost writes. */

import { violationsIn } from '../checker/findings.ts';
import { amountOfLoss } from '../harness/judge/finding-text.ts';
import { timesOfLoss } from '../harness/judge/losses.ts';
import type { ReportInput } from './input.ts';
import type { PayloadLoss } from './payload.ts';

/** Of the first checker that counted one. */
export function payloadLoss({ result, history }: ReportInput): PayloadLoss | null {
  const loss = violationsIn(result.checks).find(({ check }) => check.loss !== undefined)?.check
    .loss;
  return loss === undefined
    ? null
    : { text: amountOfLoss(loss), times: timesOfLoss(loss, history) };
}
