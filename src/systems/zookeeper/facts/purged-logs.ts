/**
 * Brings back the logs that a server has purged, where the world has kept removed files. The checkers need them to place writes
 * that got no answer. The header of each log names the last transaction before it, which distinguishes them from truncated logs.
 */
import { REMOVED_FILES, type ServerFiles } from '../../../harness/interfaces/world.ts';
import { LogReader } from '../../../wire/storage.ts';
import { namesByZxid, zxidIn } from '../nodes/stored-files.ts';
import type { KeptFiles } from './server-disk.ts';

interface Span {
  readonly previous: bigint | undefined;
  readonly last: bigint | undefined;
}

/** Only logs that end at or before `snapshotZxid` come back. So a log that recovery would need stays missing. */
export function withPurgedLogs(files: ServerFiles, snapshotZxid: bigint): ServerFiles {
  const byLast = new Map<bigint | undefined, Span & { name: string; bytes: Uint8Array }>();
  for (const [path, bytes] of files) {
    const name = path.slice(REMOVED_FILES.length);
    if (!path.startsWith(REMOVED_FILES) || zxidIn(name, 'log.') < 0n || files.has(name)) continue;
    const { previous, last } = spanOf(bytes);
    if (last !== undefined && last <= snapshotZxid)
      byLast.set(last, { name, bytes, previous, last });
  }
  if (byLast.size === 0) return files;
  const all = new Map(files);
  const spans = namesByZxid(files, 'log.').map((name) => spanOf(files.get(name) as Uint8Array));
  for (const { last } of spans) byLast.delete(last);
  for (const { previous } of spans) {
    const purged = byLast.get(previous);
    if (purged === undefined) continue;
    byLast.delete(previous);
    all.set(purged.name, purged.bytes);
    spans.push(purged);
  }
  return all;
}

export function keptFiles(files: ServerFiles): KeptFiles {
  const snapshots = namesByZxid(files, 'snapshot.').map((name) => zxidIn(name, 'snapshot.'));
  const removed = [...files.keys()].filter(
    (path) =>
      path.startsWith(REMOVED_FILES) && zxidIn(path.slice(REMOVED_FILES.length), 'snapshot.') >= 0n,
  );
  let [reachedZxid = 0n] = snapshots;
  for (const name of namesByZxid(files, 'log.')) {
    const { previous = 0n, last = 0n } = spanOf(files.get(name) as Uint8Array);
    if (previous <= reachedZxid && last > reachedZxid) reachedZxid = last;
  }
  return { snapshots, removedSnapshots: removed.length, reachedZxid };
}

function spanOf(bytes: Uint8Array): Span {
  const reader = new LogReader();
  reader.push(bytes);
  let last: bigint | undefined;
  for (let entry = reader.next(); entry?.kind === 'entry'; entry = reader.next()) last = entry.zxid;
  return { previous: reader.previous, last };
}
