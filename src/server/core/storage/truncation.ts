/**
 * Removes the end of the history, for TRUNC and before a snapshot from a leader is installed. Upstream's
 * truncate keeps one transaction too many if the zxid is not in its log. It also leaves newer snapshots, so
 * that the truncated transactions are back after a restart (ZOOKEEPER-4837).
 * Upstream: FileTxnLog.truncate, Learner.syncWithLeader.
 */

import type { LogEntry } from '../../../wire/storage.ts';
import { formatHex, type Zxid } from '../../../wire/zxid.ts';
import type { CoreContext } from '../context/context.ts';
import { type Catalog, type Directories, readCatalog, type StoredFile } from './directory.ts';
import { flushFile, must, remove, type Sequence } from './disk.ts';
import { replay, walkLog } from './replay.ts';
import { copyAside } from './set-aside.ts';
import type { StorageResult } from './target.ts';
import type { WitnessFile } from './witness-file.ts';

/**
 * Makes `zxid` the end of the history. This needs that the history contains exactly this zxid, and can be
 * recovered without the files that will be removed. Otherwise nothing is changed. Files are removed newest
 * first, and each removal is durable before the next one. So after a crash the history has no gap, and is
 * only less far truncated.
 */
export function* truncateHistory(
  directories: Directories,
  zxid: Zxid,
  witness: WitnessFile,
  context: CoreContext,
): Sequence<StorageResult> {
  const catalog = yield* readCatalog(directories);
  const outcome = yield* replay(catalog, { context, target: undefined, upTo: zxid });
  if (!outcome.ok) return outcome;
  if (outcome.snapshot === undefined && outcome.replayedCount === 0) {
    return {
      ok: false,
      reason: `no snapshot at or before ${formatHex(zxid)} can be recovered from`,
    };
  }
  if (outcome.lastZxid !== zxid) {
    const last = formatHex(outcome.lastZxid);
    return {
      ok: false,
      reason: `${formatHex(zxid)} is not in the log; the last before it is ${last}`,
    };
  }
  yield* keepLogsAfter(directories, zxid, context);
  if (witness.durable > zxid) yield* witness.write({ durable: zxid });
  const isLog = new Set<StoredFile>(catalog.logs);
  const newestFirst = [...catalog.logs, ...catalog.snapshots]
    .filter((file) => file.zxid > zxid)
    .sort((a, b) => {
      if (a.zxid !== b.zxid) return a.zxid > b.zxid ? -1 : 1;
      return isLog.has(a) ? -1 : 1;
    });
  for (const file of newestFirst) yield* remove(file.directory, file.name);
  yield* cutLog(catalog, zxid);
  return { ok: true };
}

/** Copies the logged transactions after `zxid` aside, and warns that they are cut. */
export function* keepLogsAfter(
  directories: Directories,
  zxid: Zxid,
  context: CoreContext,
): Sequence<void> {
  const { logs } = yield* readCatalog(directories);
  const first = logs.findLastIndex((log) => log.zxid <= zxid);
  for (const file of logs.slice(Math.max(0, first))) {
    let from: number | undefined;
    let transactions = 0;
    const count = (entry: LogEntry): boolean => {
      if (entry.zxid <= zxid) return true;
      from ??= entry.position;
      transactions++;
      return true;
    };
    const { end } = yield* walkLog(file, count, zxid);
    if (from === undefined) continue;
    const keptIn = yield* copyAside(directories, file, { from, to: end.position }, 'truncated');
    context.log('warn', 'the log is truncated, because the leader does not have its end', {
      file: file.path,
      after: formatHex(zxid),
      transactions,
      keptIn,
    });
  }
}

/** Removes everything after `zxid` from the logs, whether or not they hold it; snapshots stay. */
export function* cutLogsAfter(catalog: Catalog, zxid: Zxid): Sequence<void> {
  for (const file of [...catalog.logs].reverse()) {
    if (file.zxid > zxid) yield* remove(file.directory, file.name);
  }
  yield* cutLog(catalog, zxid);
}

/** Shortens the newest log that begins at or before `zxid` to end with it. */
function* cutLog(catalog: Catalog, zxid: Zxid): Sequence<void> {
  const file = catalog.logs.findLast((log) => log.zxid <= zxid);
  if (file === undefined) return;
  const { end, sizeBytes } = yield* walkLog(file, (entry) => entry.zxid <= zxid, zxid);
  if (end.position < sizeBytes) {
    yield* must({ kind: 'truncate', path: file.path, sizeBytes: end.position });
  }
  yield* flushFile(file.path);
}
