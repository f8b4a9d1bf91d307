/**
 * Writes snapshots: first under a temporary name, in chunks, each after the one before it is complete. Then
 * the file is flushed, and only then renamed. So a snapshot under its final name is complete.
 * Upstream: FileSnap.serialize, AtomicFileOutputStream, PurgeTxnLog.
 */

import { LogMessage } from '../../../base/log-message.ts';
import { encodeSnapshotFile } from '../../../wire/storage.ts';
import { epochOf, formatHex, type Zxid, zxidFrom } from '../../../wire/zxid.ts';
import type { CoreContext } from '../context/context.ts';
import { compressed } from './compression.ts';
import { type Directories, readCatalog, type StoredFile, snapshotName } from './directory.ts';
import { flushDirectory, flushFile, must, remove, type Sequence, sizeOf } from './disk.ts';
import { completeSize } from './replay.ts';
import { isRestored } from './restored-epoch.ts';
import { copyAside, setAside, setReplacedAside } from './set-aside.ts';
import type { StorageTarget } from './target.ts';
import { cutLogsAfter } from './truncation.ts';

const temporaryPath = (directory: string, zxid: Zxid): string =>
  `${directory}/${snapshotName(zxid)}.tmp`;

/** Writes the current database under a temporary name and makes it durable. */
export function* writeSnapshot(target: StorageTarget, directories: Directories): Sequence<Zxid> {
  const view = target.openSnapshot();
  try {
    const zxid = zxidFrom(view.zxid);
    const path = temporaryPath(directories.data, zxid);
    const content = encodeSnapshotFile(view, directories.thresholds.snapshotChunkBytes);
    yield* must({ kind: 'create', path });
    let unflushedBytes = 0;
    for (const bytes of directories.snapshotSuffix === '' ? content : compressed(content)) {
      yield* must({ kind: 'append', path, bytes });
      unflushedBytes += bytes.length;
      if (unflushedBytes < directories.thresholds.snapshotFlushBytes) continue;
      yield* flushFile(path);
      unflushedBytes = 0;
    }
    yield* flushFile(path);
    return zxid;
  } finally {
    view.close();
  }
}

/** Gives the snapshot its final name and makes that durable. */
export function* publishSnapshot(directories: Directories, zxid: Zxid): Sequence<void> {
  const { data, snapshotSuffix } = directories;
  const to = `${data}/${snapshotName(zxid, snapshotSuffix)}`;
  yield* must({ kind: 'rename', path: temporaryPath(data, zxid), to });
  yield* flushDirectory(data);
}

/**
 * Replaces this server's own history by the state that a leader has sent. The old history may have diverged
 * from it. After a crash at any point there is one of these: the old history, the old history without some
 * of its uncommitted end, or the new state. There are never transactions of the one on top of the other.
 *
 * 1. The new snapshot is completed under its temporary name.
 * 2. Later transactions are removed from the logs. Otherwise they would be replayed on top of the new
 *    snapshot.
 * 3. The snapshot gets its final name. Older snapshots of a later zxid still win, with the old history.
 * 4. Everything else is set aside, in any order, because the new state may lack its data. After a crash, the rest is
 *    a state of the old history, or it is older than the new state and no longer read. It must not stay, because one
 *    day it could seem to continue into later transactions.
 */
export function* replaceHistory(
  target: StorageTarget,
  directories: Directories,
  hasDiverged = false,
): Sequence<Zxid> {
  if (hasDiverged) yield* keepNamesake(directories, target.lastProcessedZxid);
  const zxid = yield* writeSnapshot(target, directories);
  yield* cutLogsAfter(yield* readCatalog(directories), zxid);
  yield* publishSnapshot(directories, zxid);
  const { logs, snapshots } = yield* readCatalog(directories);
  const installed = snapshotName(zxid, directories.snapshotSuffix);
  const old = [...logs, ...snapshots].filter(({ name }) => name !== installed);
  // A new member has only its empty first snapshot.
  const withData = old.filter((file) => file.zxid > 0n);
  if (withData.some((file) => isRestored(epochOf(zxid), epochOf(file.zxid)))) {
    yield* setAside(directories, old, 'restore');
  } else if (hasDiverged) {
    yield* setAside(directories, old, 'diverged');
  } else if (withData.length > 0) {
    yield* setReplacedAside(directories, old);
  } else {
    for (const { directory, name } of old) yield* remove(directory, name);
  }
  return zxid;
}

/** The new snapshot overwrites one of the same zxid, which may be all that is left of another history. */
function* keepNamesake(directories: Directories, zxid: Zxid): Sequence<void> {
  for (const file of (yield* readCatalog(directories)).snapshots)
    if (file.zxid === zxid)
      yield* copyAside(
        directories,
        file,
        { from: 0, to: (yield* sizeOf(file.path)) ?? 0 },
        'diverged',
      );
}

/** The minimum, as upstream: the newest snapshot may turn out to be damaged. */
const RETAINED_MIN = 3;

/**
 * Removes snapshots older than the newest `retainCount` that look complete, and logs that none of the kept
 * ones needs: all before the one that the oldest kept snapshot starts in. Snapshots that the recovery has `skipped`
 * do not count, because the only one that loads may be older than all of them.
 */
export function* purge(
  directories: Directories,
  retainCount: number,
  skipped: readonly string[],
  context: CoreContext,
): Sequence<void> {
  const { snapshots, logs } = yield* readCatalog(directories);
  const kept: StoredFile[] = [];
  for (const file of [...snapshots].reverse()) {
    if (kept.length === Math.max(retainCount, RETAINED_MIN)) break;
    if ((yield* completeSize(file)) !== undefined && !skipped.includes(file.name)) kept.push(file);
  }
  const oldest = kept.at(-1);
  if (oldest === undefined || kept.length < RETAINED_MIN) return;
  const firstLog = logs.findLastIndex(({ zxid }) => zxid <= oldest.zxid);
  const removed = [
    ...snapshots.filter(({ zxid }) => zxid < oldest.zxid),
    ...logs.filter((_, index) => index < firstLog),
  ];
  for (const { path } of removed) {
    // A program of the user may have been quicker.
    const result = yield { kind: 'unlink', path };
    if (!result.ok) context.log('warn', 'an old file stays', { path, problem: result.message });
  }
  if (removed.length === 0) return;
  yield* flushDirectory(directories.data);
  yield* flushDirectory(directories.log);
  context.log('info', LogMessage.purged, { files: removed.length, before: formatHex(oldest.zxid) });
}
