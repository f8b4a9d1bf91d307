/** The roles over time of nodes that report no protocol events. The harness has asked them throughout the run. */

import { factsOf } from '../harness/facts/facts.ts';
import { effectOf } from '../harness/facts/faults.ts';
import type { RoleSeen } from '../harness/recording/recording.ts';
import type { ReportInput } from './input.ts';
import type { ServerRole, ServerSpan } from './payload.ts';

const roleWords: Readonly<Record<RoleSeen['role'], ServerRole>> = {
  leader: 'leading',
  follower: 'following',
  observer: 'observing',
  standalone: 'standalone',
  equal: 'serving',
  'not-serving': 'not serving',
};

type Change = Pick<ServerSpan, 'node' | 'from' | 'role'>;

export function askedRoles(input: ReportInput, end: number): ServerSpan[] {
  const spans: ServerSpan[] = [];
  const nextChange = new Map<number, number>();
  for (const change of changesIn(input).reverse()) {
    spans.push({ ...change, to: nextChange.get(change.node) ?? end, epoch: 0 });
    nextChange.set(change.node, change.from);
  }
  return spans.reverse();
}

/** An answer may be an interval old, but the faults tell exactly when a node was down. */
function changesIn(input: ReportInput): Change[] {
  const facts = factsOf(input);
  const asked = facts.notes('role').map(
    ({ value }): Change => ({
      node: value.node,
      from: value.sinceNs,
      role: roleWords[value.role],
    }),
  );
  if (asked.length === 0) return [];
  const stops = facts.timeline.faults.flatMap(({ injections, held }) =>
    injections.flatMap((one) =>
      'node' in one && one.node !== undefined && effectOf(one) === 'stop'
        ? [{ ...held, node: one.node }]
        : [],
    ),
  );
  const isUp = ({ node, from }: Change): boolean =>
    !stops.some((stop) => stop.node === node && stop.from <= from && from < stop.until);
  const restarts = stops.flatMap(({ node, until }) => {
    const last = asked.findLast((one) => one.node === node && one.from <= until);
    return last === undefined || until === Infinity ? [] : [{ ...last, from: until }];
  });
  const downs = stops.map(({ node, from }): Change => ({ node, from, role: 'down' }));
  return [...[...asked, ...restarts].filter(isUp), ...downs].sort((a, b) => a.from - b.from);
}
