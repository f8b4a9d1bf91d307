/**
 * A purge keeps enough snapshots, and the logs that continue each of them. Recovery reads only the newest snapshot, so nothing else
 * shows that the older ones have become useless.
 */

import { SIMULATION } from '../../../harness/facts/needs.ts';
import type { ClusterSpec } from '../../../harness/plan/plan.ts';
import { formatHex } from '../../../wire/zxid.ts';
import type { TimedEvent } from '../facts/evidence.ts';
import type { KeptFiles } from '../facts/server-disk.ts';
import { defineChecker } from './define.ts';

const RETAINED_MIN = 3;

export const purge = defineChecker(
  {
    name: 'purge',
    promise: 'a purge keeps as many snapshots as it should, and their logs: in simulation',
    layer: 'disk',
    needs: [SIMULATION],
    items: 'disks',
    good: 'Each kept snapshot has its logs',
  },
  ({ plan, disks, events }, findings) => {
    for (const [node, { kept }] of disks) {
      const own = events.get(node) ?? [];
      if (kept === undefined) continue;
      if (own.some(removesFiles)) {
        findings.excuse('the server restarted, or its log was cut or replaced');
        continue;
      }
      findings.looked++;
      const problem = problemOf(kept, own, plan.cluster);
      if (problem === undefined) continue;
      const message = `the purge of server ${node} ${problem}`;
      findings.add({ kind: 'wrong-purge', message, entries: [], nodes: [node] });
    }
  },
);

/** After a crash or such a synchronization, files may be missing or left over for another reason. */
function removesFiles(event: TimedEvent): boolean {
  return event.incarnation > 1 || (event.act === 'SyncReceived' && event.args.mode !== 'DIFF');
}

function problemOf(
  { snapshots, removedSnapshots, reachedZxid }: KeptFiles,
  events: readonly TimedEvent[],
  { retainedSnapshots = 0, purgeIntervalMs = 0 }: ClusterSpec,
): string | undefined {
  const retained = Math.max(RETAINED_MIN, retainedSnapshots);
  if (removedSnapshots > 0 && snapshots.length < retained)
    return `left ${snapshots.length} of the ${retained} snapshots that it has to keep`;
  const [oldest = 0n] = snapshots;
  if (snapshots.some((zxid) => zxid > reachedZxid))
    return `kept the snapshot ${formatHex(oldest)}, but not the log that continues it after ${formatHex(reachedZxid)}`;
  // A purge has begun and ended within the last two intervals. One more snapshot may have its name, and not be reported yet.
  const sinceNs = (events.at(-1)?.time ?? 0) - 2 * purgeIntervalMs * 1e6;
  const recent = events.filter(({ act, time = 0 }) => act === 'SnapshotTaken' && time >= sinceNs);
  if (snapshots.length <= retained + recent.length + 1) return undefined;
  return `left ${snapshots.length} snapshots instead of ${retained}`;
}
