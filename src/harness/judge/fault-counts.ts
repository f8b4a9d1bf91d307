/** Counts the instances of a finding by the kinds of faults that they overlapped. The faults of one example may be a coincidence. */

import { counted, formatCount } from '../../base/counted.ts';
import { type Finding, isDuplicate } from '../../checker/findings.ts';
import { MAX_ANOMALIES_PER_KIND } from '../../checker/report.ts';
import { factsOf } from '../facts/facts.ts';
import type { Fault } from '../facts/faults.ts';
import { spanOf } from '../facts/spans.ts';
import { faultsOf } from './losses.ts';
import { faultsThatMet, placeOf } from './met-faults.ts';
import { type Run, type Scene, sceneOf } from './scene.ts';

/** Returns undefined unless the run has faults, and several duplicates or several streaks of lost writes. */
export function countedOverlaps(
  finding: Finding,
  { encounter }: Scene,
  run: Run,
): string | undefined {
  if (encounter.code === 'lost-writes' && encounter.gaps.length > 1) {
    const { gaps } = encounter;
    return `the writes were lost in ${counted(gaps.length, 'streak')}, of which ${countByKind(gaps.map(faultsOf))}`;
  }
  if (encounter.code === 'no-fault-in-run' || !isDuplicate(finding)) return undefined;
  const anomalies = finding.check.anomalies.filter(({ kind }) => kind === finding.anomaly?.kind);
  // Several reads may show the same duplicate.
  const calls = new Set(
    anomalies.flatMap((anomaly) =>
      anomaly.time === undefined
        ? []
        : (sceneOf({ ...finding, anomaly }, run, anomaly.time).example ?? []),
    ),
  );
  if (calls.size < 2) return undefined;
  const { faults } = factsOf(run).timeline;
  const overlapped = Array.from(calls, (call) =>
    faultsThatMet(faults, placeOf(call), spanOf(call)),
  );
  const which = anomalies.length < MAX_ANOMALIES_PER_KIND ? '' : 'the first ';
  const subject = `the calls behind ${which}${counted(calls.size, 'duplicate')}`;
  if (overlapped.flat().length === 0) return `no fault overlapped ${subject}`;
  return `of ${subject}, ${countByKind(overlapped)}`;
}

/** `3 overlapped kill, 1 overlapped no fault`. An instance counts once for each kind of its faults. */
function countByKind(instances: readonly (readonly Fault[])[]): string {
  const counts = new Map<string, number>();
  for (const faults of instances) {
    const kinds = new Set(faults.length === 0 ? ['no fault'] : faults.map(({ kind }) => kind));
    for (const kind of kinds) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  }
  return [...counts]
    .sort(([, a], [, b]) => b - a)
    .map(([kind, count]) => `${formatCount(count)} overlapped ${kind}`)
    .join(', ');
}
