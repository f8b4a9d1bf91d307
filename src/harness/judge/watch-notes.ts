/** Says how long a run watched for late background work, and which data its invariants could not check. */

import { counted } from '../../base/counted.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { factsOf } from '../facts/facts.ts';
import { hasTrialReads, type Workload } from '../interfaces/workload.ts';
import type { Recording } from '../recording/recording.ts';
import { failedCaseOf } from './cases.ts';
import { isAboutMissingWork } from './unsettled.ts';

function lengthText(ms: number): string {
  const seconds = Math.round(ms / 1000);
  return seconds < 120 ? `${seconds} s` : counted(Math.round(seconds / 60), 'minute');
}

/** Returns undefined if the workload allows no late work, or if the run ended before its final phase. */
function watchedFor({ limits }: Workload, recording: Recording): string | undefined {
  const finalNs = factsOf(recording).startOf('final');
  if (limits?.idleMs === undefined || finalNs === undefined) return undefined;
  const endNs = factsOf(recording).startOf('time') ?? recording.durationNs;
  return lengthText((endNs - finalNs) / 1e6);
}

/** `settleMs` needs final operations that only read. */
const optionOf = ({ final }: Workload): string =>
  hasTrialReads(final) ? '`settleMs`' : '`catchUpMs`';

/** For a violation that appeared during the idle time, or that a longer wait might have removed. */
export function lateWorkAdvice(
  workload: Workload,
  recording: Recording,
  checks: readonly CheckResult[],
): string[] {
  const [idle] = factsOf(recording).notes('idle-finding');
  if (idle !== undefined) {
    const { rightMs, seenMs } = idle.value;
    return [
      `the data was right at first, and went wrong during the idle time, between ${lengthText(rightMs)} and ${lengthText(seenMs)} after the last operation. Look for background work, such as a sweep`,
    ];
  }
  const last = failedCaseOf(checks, recording)?.entries.at(-1) ?? -1;
  const caseNs = recording.history[last]?.time;
  const time =
    caseNs === undefined
      ? watchedFor(workload, recording)
      : lengthText((recording.durationNs - caseNs) / 1e6);
  if (time === undefined || !checks.some(isAboutMissingWork)) return [];
  return [
    `the missing work was not seen within ${time} after the last operation. If it may take longer, raise ${optionOf(workload)} of the workload`,
  ];
}

/** For a pass. */
export function watchNotes(workload: Workload, recording: Recording): string[] {
  const time = watchedFor(workload, recording);
  const more = recording.isSimulated
    ? `To test later background work, raise ${optionOf(workload)}`
    : 'To test later background work, such as a sweep, use --world simulation';
  const notes =
    time === undefined
      ? []
      : [`the data was watched for ${time} after the last operation. ${more}`];
  const last = new Map(
    factsOf(recording)
      .notes('invariant')
      .map(({ value }) => [value.invariant, value]),
  );
  for (const [name, { initial = [], unsent }] of last) {
    if (initial.length > 0)
      notes.push(
        `"${name}" could not check ${counted(initial.length, 'value')} that existed before the first operation. Derive the values from the \`id\` of \`draw\``,
      );
    if (unsent?.isOwn === true)
      notes.push(
        `"${name}" ignored ${counted(unsent.count, 'row')} that no operation sent, because such rows kept coming without any request`,
      );
  }
  return notes;
}
