/** From the servers' events: the likely causes for which servers do not serve. */
import { formatTime } from '../../../checker/report.ts';
import type { Span } from '../../../harness/facts/spans.ts';
import { ensembleOf } from '../nodes/cluster.ts';
import { slowestStartMs } from '../nodes/time-limits.ts';
import type { Evidence, TimedEvent } from './evidence.ts';
import { roleEndsDuring } from './terms.ts';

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

/** True if a leader gave up at `initLimit`, and its start may take longer with the settings of the plan. Each try can fail then. */
export function hasOutrunLeader(evidence: Evidence, span: Span): boolean {
  const { initLimit, tickTimeMs } = ensembleOf(evidence.plan.cluster);
  return (
    slowestStartMs(evidence.plan) > initLimit * tickTimeMs &&
    roleEndsDuring(evidence, span).some((end) => end.cause.code === 'no-quorum')
  );
}

/** For a simulated ensemble that did not serve until `untilNs`. */
export function tooShortLimit(evidence: Evidence, untilNs: number): string | undefined {
  const { plan, isSimulated } = evidence;
  const span = { from: untilNs - 1e6 * plan.final.timeoutMs, until: untilNs };
  if (!isSimulated || !hasOutrunLeader(evidence, span)) return undefined;
  const { initLimit, tickTimeMs } = ensembleOf(plan.cluster);
  const needed = Math.ceil(slowestStartMs(plan) / tickTimeMs);
  return `A leader gave up at initLimit=${initLimit}, but with the disks and links of this plan it may need ${needed} ticks. Raise cluster.initLimit in the plan`;
}
