/** Counts the situations that `scenarios/stale-server-plans.ts` aims at. */
import type { Evidence } from './evidence.ts';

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
export function readersOfUncommittedLogs({ events, sessions = [] }: Evidence): number {
  const nodes = new Map<string, number | undefined>();
  let count = 0;
  for (const record of sessions) {
    if (record.type === 'connecting') nodes.set(record.client, record.node);
    if (record.type !== 'connected' || record.isReadOnly !== true) continue;
    const own = events.get(nodes.get(record.client) ?? 0) ?? [];
    const before = own.filter(({ time = 0 }) => time <= record.time);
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
