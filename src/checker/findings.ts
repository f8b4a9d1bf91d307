/** Which of the findings of a run is the cause of the others. */

import { type Anomaly, type CheckResult, layers } from './verdict.ts';

export interface Finding {
  readonly check: CheckResult;
  /** The first of the check's anomalies in time; undefined if the check reported none. */
  readonly anomaly: Anomaly | undefined;
  readonly message: string;
  /** The broken property in a few words. */
  readonly property: string;
}

/**
 * One finding of each violated check, the cause first: the finding in the layer nearest to the mechanism, and within a
 * layer the earliest. Findings without a time come last in their layer, because they were read from files after the run.
 */
export function violationsIn(checks: readonly CheckResult[]): readonly Finding[] {
  return checks
    .filter(({ verdict }) => verdict === 'violation')
    .map((check) => {
      const anomaly = earliestOf(check.anomalies);
      const property = anomaly?.property ?? check.property ?? check.checker;
      return { check, anomaly, property, message: anomaly?.message ?? check.summary };
    })
    .sort((one, other) => layerOf(one) - layerOf(other) || timeOf(one) - timeOf(other) || 0);
}

function earliestOf(anomalies: readonly Anomaly[]): Anomaly | undefined {
  let earliest = anomalies[0];
  for (const anomaly of anomalies) {
    if (startOf(anomaly) < startOf(earliest)) earliest = anomaly;
  }
  return earliest;
}

const layerOf = ({ check: { layer = 'application' } }: Finding): number => layers.indexOf(layer);

const timeOf = ({ anomaly }: Finding): number => startOf(anomaly);

/** A number also without a time, because a difference of two infinities is none. */
const startOf = (anomaly: Anomaly | undefined): number =>
  anomaly?.causeTime ?? anomaly?.time ?? Number.MAX_SAFE_INTEGER;

/** A later finding counts as a consequence only if it is about an operation of the cause. */
export function relationOf(
  { anomaly }: Finding,
  { anomaly: cause }: Finding,
): 'seen before it' | 'follows from it' | 'also found' {
  if (anomaly === undefined || cause === undefined) return 'also found';
  if (anomaly.time !== undefined && anomaly.time < (cause.time ?? 0)) return 'seen before it';
  const entries = new Set(cause.entries);
  const isRelated = anomaly.entries.some((entry) => entries.has(entry));
  return isRelated ? 'follows from it' : 'also found';
}
