/** From the servers' events: the likely causes for which servers do not serve. */
import { formatTime } from '../../../checker/report.ts';
import { ensembleOf } from '../nodes/cluster.ts';
import { neededInitLimit } from '../nodes/time-limits.ts';
import type { Evidence, TimedEvent } from './evidence.ts';
import { progressBoundNs } from './stable-periods.ts';

/** Returns the end of a sentence, or nothing: why each of these servers last ended a role, and the last change of the members. */
export function explainOutage(
  events: ReadonlyMap<number, readonly TimedEvent[]>,
  nodes: readonly number[],
  untilNs = Infinity,
): string {
  const before = (node: number): readonly TimedEvent[] =>
    (events.get(node) ?? []).filter(({ time = 0 }) => time <= untilNs);
  const causes = nodes.flatMap((node) => {
    const end = before(node).findLast((event) => event.act === 'RoleEnded');
    return end === undefined
      ? []
      : `server ${node} last stopped ${end.args.role} at ${formatTime(end.time ?? 0)} (${end.args.reason})`;
  });
  const changes = [...events.keys()]
    .flatMap(before)
    .filter((event) => event.act === 'ProposalSent' && event.args.members !== undefined);
  const last = changes.sort((one, other) => (one.time ?? 0) - (other.time ?? 0)).at(-1);
  if (last?.act === 'ProposalSent')
    causes.push(
      `the last change of the members was proposed at ${formatTime(last.time ?? 0)}, with the voters ${last.args.members?.voters.join(', ')}`,
    );
  return causes.map((cause) => `; ${cause}`).join('');
}

/** Explains why a simulated ensemble need not serve at all, if its plan promises no progress. */
export function tooShortLimit({ plan, isSimulated }: Evidence): string | undefined {
  if (!isSimulated || progressBoundNs(plan) < Infinity) return undefined;
  return `With the disks and links of this plan, a new leader may need ${neededInitLimit(plan)} ticks, but initLimit is ${ensembleOf(plan.cluster).initLimit}. Raise cluster.initLimit in the plan`;
}
