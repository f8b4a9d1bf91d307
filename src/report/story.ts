/** The first window of a failure's timeline: its example, and the faults that met it. */
import { neededFaults } from '../harness/shrink/likelihood.ts';
import type { Failure } from './failure.ts';
import type { ReportInput } from './input.ts';
import type { Payload } from './payload.ts';
import { anomalyTimes } from './times.ts';

const MARGIN_MIN_NS = 300e6;
const MARGIN_SHARE = 0.12;

export function openingOf(failure: Failure, input: ReportInput): Payload['opening'] {
  const { result } = input;
  const { anomaly } = failure;
  const shown = anomaly.causeTime ?? anomalyTimes(input)(anomaly);
  // A stuck node shows only after a long wait.
  const evidence = Math.max(failure.from, Math.min(shown, failure.to));
  const needed = neededFaults(result);
  const faults = needed?.length ? needed : failure.faults;
  const ends = failure.operations.flatMap(({ completion }) => completion?.time ?? []);
  // The read that misses a write may come at the end of a long run, so only the window of a shrunk run reaches it.
  const symptom = needed === undefined ? [] : ends;
  const moment = result.certainty?.time ?? evidence;
  const starts = faults.map(({ applied, requested }) => applied ?? requested);
  const times = [...starts, moment, failure.from, failure.to, ...symptom];
  const [from, to] = [Math.min(...times), Math.max(...times)];
  const margin = Math.max(MARGIN_MIN_NS, MARGIN_SHARE * (to - from));
  return { from: from - margin, to: to + margin, moment };
}
