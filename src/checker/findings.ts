/** Which of the findings of a run is the cause of the others. */

import { property } from '../base/properties.ts';
import { propertyOfCheck } from './properties.ts';
import { type Anomaly, type CheckResult, type Loss, layers } from './verdict.ts';

export interface Finding {
  readonly check: CheckResult;
  /** The anomaly that led to the others of the check; undefined if the check reported none. */
  readonly anomaly: Anomaly | undefined;
  readonly message: string;
  /** The broken property in a few words. */
  readonly property: string;
}

/** One mistake shows in several layers within this time, and not always in the nearest one first. */
const EPISODE_NS = 1e9;

/** One finding of each violated check. Each comes before those that it may have caused. */
export function violationsIn(checks: readonly CheckResult[]): readonly Finding[] {
  const left = new Set(
    checks.filter(({ verdict }) => verdict === 'violation').map((one) => causeAmong(allOf(one))),
  );
  const ordered: Finding[] = [];
  while (left.size > 0) {
    const cause = causeAmong([...left]);
    ordered.push(cause);
    left.delete(cause);
  }
  return withDataFirst(ordered);
}

/** A restart cures a crash, but it does not bring back lost data. Findings about progress stay behind the crash that may explain them. */
function withDataFirst(ordered: readonly Finding[]): readonly Finding[] {
  const index = ordered.findIndex(({ anomaly }) => anomaly?.isOvercome === true);
  if (index < 0) return ordered;
  const ofData = ordered.slice(index + 1).filter(({ check }) => check.layer !== 'progress');
  return [...new Set([...ordered.slice(0, index), ...ofData, ...ordered])];
}

function allOf(check: CheckResult): readonly Finding[] {
  const anomalies = check.anomalies.length === 0 ? [undefined] : check.anomalies;
  return anomalies.map((anomaly) => ({
    check,
    anomaly,
    property: propertyOfCheck(check, anomaly),
    message: anomaly?.message ?? check.summary,
  }));
}

/**
 * The cause belongs to the first episode. In it a split brain leads, because it includes the steps that made it. Then the layer
 * nearest to the mechanism does, and then the time.
 */
function causeAmong(findings: readonly Finding[]): Finding {
  const first = findings.reduce((time, one) => Math.min(time, wentWrongAt(one) ?? time), UNDATED);
  const candidates = findings.filter((one) => (wentWrongAt(one) ?? first) <= first + EPISODE_NS);
  return candidates.reduce((cause, one) =>
    (rankOf(one) - rankOf(cause) || startOf(one) - startOf(cause)) < 0 ? one : cause,
  );
}

function rankOf({ check: { layer = 'application' }, property: broken }: Finding): number {
  return broken === property('Split brain') ? -1 : layers.indexOf(layer);
}

/** It is finite, because a difference of two infinities is not a number. */
const UNDATED = Number.MAX_SAFE_INTEGER;

function startOf({ anomaly }: Finding): number {
  const time = anomaly?.causeTime ?? anomaly?.time ?? UNDATED;
  return Number.isNaN(time) ? UNDATED : time;
}

/**
 * Undefined if the finding may belong to any episode: a wait or a write began before anything had to be wrong. A finding without a
 * time was made after the run, so it belongs to the last episode.
 */
function wentWrongAt(finding: Finding): number | undefined {
  return finding.check.layer === 'progress' || isAboutWrite(finding) ? undefined : startOf(finding);
}

/** True if the finding has the time of a write that was lost or repeated. The mistake may have come later. */
export function isAboutWrite(finding: Finding): boolean {
  return finding.property === property('Acknowledged write lost') || isDuplicate(finding);
}

export const isDuplicate = (finding: Finding): boolean =>
  finding.property === property('Duplicate');

/** The duplicates that these checks have found, as if nothing were lost beside them. */
export function duplicatesIn(checks: readonly CheckResult[]): readonly Finding[] {
  const withDuplicates = checks.flatMap((whole) => {
    const { loss: _, ...check } = whole;
    const anomalies = allOf(check)
      .filter(isDuplicate)
      .flatMap(({ anomaly }) => anomaly ?? []);
    return anomalies.length === 0 ? [] : [{ ...check, anomalies }];
  });
  return violationsIn(withDuplicates);
}

/** A check may have found both a loss and a duplicate, and the finding is about only one of them. */
export const lossOf = (finding: Finding): Loss | undefined =>
  isDuplicate(finding) ? undefined : finding.check.loss;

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
