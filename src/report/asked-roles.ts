/** The roles over time of nodes that report no protocol events. The harness has asked them throughout the run. */
import { factsOf } from '../harness/facts/facts.ts';
import type { RoleSeen } from '../harness/recording.ts';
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

export function askedRoles(input: ReportInput, end: number): ServerSpan[] {
  const spans: ServerSpan[] = [];
  const nextChange = new Map<number, number>();
  for (const { value } of factsOf(input).notes('role').toReversed()) {
    const { node, role, sinceNs: from } = value;
    spans.push({ node, from, to: nextChange.get(node) ?? end, role: roleWords[role], epoch: 0 });
    nextChange.set(node, from);
  }
  return spans.reverse();
}
