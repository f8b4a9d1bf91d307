/**
 * Reads transactions back from the log, for a learner that is behind those in memory. So it need not get a snapshot.
 * Upstream: ZKDatabase.getProposalsFromTxnLog.
 */

import type { LogEndReason } from '../../../wire/storage.ts';
import { counterOf, type Zxid } from '../../../wire/zxid.ts';
import type { CommittedTxn } from './committed-log.ts';
import { type Directories, readCatalog } from './directory.ts';
import { type Sequence, sizeOf } from './disk.ts';
import { isSuccessor, walkLog } from './replay.ts';

const DAMAGED_ENDS: readonly LogEndReason[] = [
  'bad-length',
  'bad-marker',
  'bad-checksum',
  'bad-record',
  'bad-header',
];

/**
 * Returns the transactions from the last one at or before `zxid` on, without a gap. Returns none if the log does not reach back so far,
 * or if they take more than `sizeFactor` times the size of the newest snapshot: then a snapshot is quicker.
 */
export function* readHistory(
  directories: Directories,
  zxid: Zxid,
  sizeFactor: number,
  lastFlushed: Zxid,
): Sequence<readonly CommittedTxn[]> {
  const { snapshots, logs } = yield* readCatalog(directories);
  const newest = snapshots.at(-1);
  const snapshotBytes = newest === undefined ? 0 : ((yield* sizeOf(newest.path)) ?? 0);
  const limitBytes = Math.min(directories.thresholds.historyBytes, sizeFactor * snapshotBytes);
  const first = logs.findLastIndex((log) => log.zxid <= zxid);
  let found: CommittedTxn[] = [];
  let sizeBytes = 0;
  let hasGap = first < 0;
  // The first transaction of an epoch may follow any other. But if this server got a snapshot from a leader in between, the log
  // lacks what the snapshot has.
  const isNext = (previous: Zxid, next: Zxid): boolean =>
    isSuccessor(previous, next) &&
    !(counterOf(next) === 1 && snapshots.some((one) => previous < one.zxid && one.zxid < next));
  for (const file of logs.slice(Math.max(0, first))) {
    if (((yield* sizeOf(file.path)) ?? 0) > snapshotBytes + directories.thresholds.searchBytes)
      return [];
    const { end } = yield* walkLog(file, (entry, previous) => {
      const last = found.at(-1);
      if (last !== undefined && entry.zxid <= last.zxid) return true;
      hasGap ||= last !== undefined && !isNext(last.zxid, entry.zxid);
      // A damaged file may end early, just before a new epoch.
      hasGap ||= last !== undefined && previous !== undefined && previous > last.zxid;
      if (entry.zxid <= zxid) found = [];
      else sizeBytes += entry.payload.length;
      found.push({ zxid: entry.zxid, bytes: entry.payload });
      return !hasGap && sizeBytes <= limitBytes;
    });
    hasGap ||= file !== logs.at(-1) && DAMAGED_ENDS.includes(end.reason);
    if (hasGap || sizeBytes > limitBytes) return [];
  }
  return (found.at(-1)?.zxid ?? lastFlushed) < lastFlushed ? [] : found;
}
