/**
 * Checks conformance on the events of a run that the model of ZAB has steps for. All other checkers judge the whole run.
 *
 * - For the model a clean stop is a crash. So the events after its beginning are left out, and the next recovery shows their result.
 * - The model keeps a whole DIFF in memory. Where a plan lowers `diffBytes`, the events end when a learner logs a part early.
 * - The model's disks keep what they have flushed. So the events end when files are damaged.
 */

import { formatTime } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import type { RunResult } from '../../../harness/interfaces/result.ts';
import { voterCount } from '../../../harness/plan/voters.ts';
import type { Evidence, TimedEvent } from '../facts/evidence.ts';
import { rolesIn } from '../facts/terms.ts';
import { isDamage } from '../nodes/tuning.ts';
import { checkConformance } from './conformance.ts';

/** The key of the events that were not followed, in `excused`. */
const NOT_FOLLOWED = 'the event follows a step that the model lacks';

/** Continues a sentence that counts explained runs. Empty if all were followed to their end. */
export function partlyFollowed(results: readonly Pick<RunResult, 'checks'>[]): string {
  const { length } = results.filter(({ checks }) =>
    checks.some(({ excused }) => excused?.[NOT_FOLLOWED] !== undefined),
  );
  return length === 0
    ? ''
    : `; ${length} of them only up to a step that the model lacks, such as damage to files`;
}

export function checkModelledEvents(evidence: Evidence): readonly CheckResult[] {
  const { events, plan, faults = [] } = evidence;
  const voters = voterCount(plan.cluster);
  const ofVoters = [...events].filter(([node]) => node <= voters).map(([, own]) => own);
  const endNs = Math.min(
    ...(plan.cluster.diffBytes === undefined ? [] : ofVoters.flatMap(rolesIn).map(firstSpillNs)),
    ...faults.filter(isDamage).map(({ applied = Infinity }) => applied),
  );
  const isModelled = ({ post, time = 0 }: TimedEvent): boolean =>
    post.role !== 'stopped' && time < endNs;
  const modelled = new Map([...events].map(([node, own]) => [node, own.filter(isModelled)]));
  return checkConformance({ ...evidence, events: modelled }).map((result) => {
    if (endNs === Infinity || result.verdict !== 'pass') return result;
    const left = [...events.values()].flat().filter(({ time = 0 }) => time >= endNs).length;
    return {
      ...result,
      excused: { [NOT_FOLLOWED]: left },
      summary: `${result.summary}; the model lacks a step at ${formatTime(endNs)}, and later events were not followed`,
    };
  });
}

function firstSpillNs(events: readonly TimedEvent[]): number {
  let isReceiving = false;
  for (const { act, time = Infinity } of events) {
    if (act === 'SyncReceived') isReceiving = true;
    else if (act === 'NewLeaderReceived') isReceiving = false;
    else if (act === 'TxnApplied' && isReceiving) return time;
  }
  return Infinity;
}
