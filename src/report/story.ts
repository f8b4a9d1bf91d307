/** The first window of a failure's timeline: from the faults that led to it, to its symptom. */
import type { FaultRecord } from '../harness/doors/basics.ts';
import { faultsIn, neededFaults, timesOfLoss } from '../harness/doors/judging.ts';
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
  const faults = needed?.length ? needed : suspectedFaults(failure, input);
  const ends = failure.operations.flatMap(({ completion }) => completion?.time ?? []);
  const heals = faults.flatMap(({ healed }) => healed ?? []);
  // The read that misses a write may come at the end of a long run, so only the window of a shrunk run reaches it.
  const scene = lastLost === undefined ? [failure.from, failure.to] : heals;
  const symptom = needed === undefined ? scene : [...scene, ...ends];
  const moment = result.certainty?.time ?? evidence;
  const starts = faults.map(({ applied, requested }) => applied ?? requested);
  const times = [...starts, moment, evidence, ...symptom];
  const [from, to] = [Math.min(...times), Math.max(...times)];
  const margin = Math.max(MARGIN_MIN_NS, MARGIN_SHARE * (to - from));
  return { from: from - margin, to: to + margin, moment };
}

/** Returns the faults that were open, or else the one that ended last before the symptom. */
function suspectedFaults(
  { faults: open, to }: Failure,
  { history, result }: ReportInput,
): readonly FaultRecord[] {
  if (open.length > 0) return open;
  return faultsIn({ history, faults: result.faults })
    .filter(({ isMissed, applied }) => isMissed !== true && applied <= to)
    .sort((one, other) => one.held.until - other.held.until)
    .slice(-1);
}
