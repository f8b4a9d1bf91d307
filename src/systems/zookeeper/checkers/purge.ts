/**
 * A purge keeps enough snapshots, and the logs that continue each of them. Recovery reads only the newest snapshot, so nothing else
 * shows that the older ones have become useless.
 */
import { formatHex } from '../../../base/zxid.ts';
import { Findings } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import type { ClusterSpec } from '../../../harness/plan/plan.ts';
import type { Evidence, TimedEvent } from '../facts/evidence.ts';
import type { KeptFiles } from '../facts/server-disk.ts';
import { isSimulated } from './exact-time.ts';

const RETAINED_MIN = 3;

export function checkPurge(evidence: Evidence): readonly CheckResult[] {
  const { plan, disks, events } = evidence;
  if (!isSimulated(evidence)) return [];
  const findings = new Findings();
  for (const [node, { kept }] of disks) {
    const own = events.get(node) ?? [];
    if (kept === undefined || own.some(removesFiles)) continue;
    findings.looked++;
    const problem = problemOf(kept, own, plan.cluster);
    if (problem === undefined) continue;
    const message = `the purge of server ${node} ${problem}`;
    findings.add({ kind: 'wrong-purge', message, entries: [], nodes: [node] });
  }
  if (findings.looked === 0) return [];
  return [findings.result('purge', 'disks', 'Each kept snapshot has its logs')];
}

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
