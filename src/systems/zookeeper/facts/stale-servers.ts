/** Counts the situations that `scenarios/aimed.ts` aims at. */

import type { Evidence } from './evidence.ts';
import { sessionsOf } from './sessions.ts';

/** A leader did not find a session, and a later leader had created that session before. */
export function deposedLeadersAsked({ events }: Evidence): number {
  const all = [...events.values()].flat();
  const epochs = new Map<string, number>();
  for (const { act, args, post } of all) {
    if (act !== 'SessionCreated') continue;
    // A learner applies a DIFF before it saves the new epoch.
    epochs.set(args.session, Math.max(post.currentEpoch, epochs.get(args.session) ?? 0));
  }
  return all.filter(
    ({ act, args, post }) =>
      act === 'SessionRevalidated' && (epochs.get(args.session) ?? 0) > post.currentEpoch,
  ).length;
}

/** Sessions on a server without a leader that had read its log back after a role, and later had to remove the end of that log. */
export function readersOfUncommittedLogs(evidence: Evidence): number {
  let count = 0;
  for (const { session, node = 0, time: connectedNs } of sessionsOf(evidence).connections) {
    if (!session.isReadOnly) continue;
    const own = evidence.events.get(node) ?? [];
    const before = own.filter(({ time = 0 }) => time <= connectedNs);
    const isReadBack =
      before.some(({ act }) => act === 'RoleEnded') &&
      before.findLast(({ act }) => act === 'Recovered' || act === 'Retained')?.act === 'Recovered';
    const isCut = own
      .slice(before.length)
      .some(({ act }) => act === 'Truncated' || act === 'SnapshotInstalled');
    if (isReadBack && isCut) count++;
  }
  return count;
}
