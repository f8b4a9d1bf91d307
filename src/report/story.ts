/** The first window of a failure's timeline: from the faults that led to it, to its symptom. */
import { faultsIn } from '../harness/facts/faults.ts';
import { timesOfLoss } from '../harness/judge/losses.ts';
import type { FaultRecord } from '../harness/result.ts';
import { neededFaults } from '../harness/shrink/likelihood.ts';
import type { Failure } from './failure.ts';
import type { ReportInput } from './input.ts';
import type { Payload } from './payload.ts';
import { anomalyTimes } from './times.ts';

const MARGIN_MIN_NS = 300e6;
const MARGIN_SHARE = 0.12;

export function openingOf(failure: Failure, input: ReportInput): Payload['opening'] {
  const { result, history } = input;
  const { check, anomaly } = failure;
  const lastLost = check.loss && timesOfLoss(check.loss, history).at(-1);
  const evidence = lastLost ?? anomaly.causeTime ?? anomalyTimes(input)(anomaly);
  const needed = neededFaults(result);
  const faults = needed?.length ? needed : suspectedFaults(failure, evidence, input);
  // The read that misses a write may come at the end of a long run, so the lost write stands for it unless the run is shrunk.
  const symptom =
    lastLost === undefined || needed !== undefined
      ? [failure.from, failure.to]
      : faults.flatMap(({ healed }) => healed ?? []);
  const moment = result.certainty?.time ?? evidence;
  const starts = faults.map(({ applied, requested }) => applied ?? requested);
  const times = [...starts, moment, evidence, ...symptom];
  const [from, to] = [Math.min(...times), Math.max(...times)];
  const margin = Math.max(MARGIN_MIN_NS, MARGIN_SHARE * (to - from));
  return { from: from - margin, to: to + margin, moment };
}

/** Returns the faults that were open, or else the one that ended last before the evidence. */
function suspectedFaults(
  { faults: open }: Failure,
  evidence: number,
  { history, result }: ReportInput,
): readonly FaultRecord[] {
  if (open.length > 0) return open;
  return faultsIn({ history, faults: result.faults })
    .filter(({ isMissed, applied }) => isMissed !== true && applied <= evidence)
    .sort((one, other) => one.held.until - other.held.until)
    .slice(-1);
}
