/**
 * Reads a server's disk after the run, to confirm the server's own events from outside. It uses the same
 * codecs as the server, because the format on disk is fixed. It does not use the server's logic: the order of
 * reading is implemented here a second time, and plain-tree.ts applies the transactions.
 */

import { messageOf } from '../../../base/thrown.ts';
import type { ServerFiles } from '../../../harness/interfaces/world.ts';
import { adler32, crc32 } from '../../../wire/checksum.ts';
import { OpCode, opName } from '../../../wire/client.ts';
import { decodeEpoch, LogReader } from '../../../wire/storage.ts';
import { decodeTxn, encodeTxn, type Txn } from '../../../wire/txn.ts';
import { namesByZxid, zxidIn } from '../nodes/stored-files.ts';
import {
  applyTxn,
  diskNodes,
  emptyState,
  isRefused,
  type PlainState,
  pathsOf,
  readSnapshot,
} from './plain-state.ts';
import { withPurgedLogs } from './purged-logs.ts';
import type { LoggedTxn, ServerDisk } from './server-disk.ts';

const DIRECTORY = 'version-2/';
const wholeEnds: ReadonlySet<string> = new Set(['end-of-file', 'zeros']);
/** Endings of a log file that are not errors: a crash cut its last write short. */
const ordinaryEnds: ReadonlySet<string> = new Set([
  ...wholeEnds,
  'truncated',
  'bad-length',
  'bad-marker',
  'bad-checksum',
  'no-header',
]);

export function readServerDisk(files: ServerFiles): ServerDisk {
  const problems: string[] = [];
  const state = loadNewestSnapshot(files, problems);
  const snapshotZxid = state.zxid;
  let log: LoggedTxn[] = [];
  // Apache's leaders write a snapshot at the beginning of an epoch, before its first transaction.
  const snapshots = namesByZxid(files, 'snapshot.')
    .map((name) => zxidIn(name, 'snapshot.'))
    .filter((zxid) => BigInt.asUintN(32, zxid) > 0n);
  /** A leader's snapshot has replaced what the log holds up to `zxid`, and the old files are still there. */
  const isReplaced = (zxid: bigint, next?: bigint): boolean =>
    snapshots.some((one) => zxid < one && (next === undefined || one < next));
  const logs = withPurgedLogs(files, snapshotZxid);
  let hasLogGap = false;
  const tornLogs: string[] = [];
  const names = namesByZxid(logs, 'log.');
  for (const name of names) {
    const reader = new LogReader();
    reader.push(logs.get(name) as Uint8Array);
    reader.finish();
    for (;;) {
      const entry = reader.next();
      if (entry === undefined) break;
      if (entry.kind === 'end') {
        if (!ordinaryEnds.has(entry.reason)) problems.push(`${name}: ${entry.reason}`);
        if (!wholeEnds.has(entry.reason) && name !== names.at(-1))
          tornLogs.push(`${name} at byte ${entry.position} (${entry.reason})`);
        break;
      }
      let txn: Txn;
      try {
        txn = decodeTxn(entry.payload);
      } catch (error) {
        problems.push(`${name} at ${entry.position}: ${messageOf(error)}`);
        break;
      }
      const before = log.at(-1);
      hasLogGap ||= (reader.previous ?? 0n) > (before?.zxid ?? 0n);
      if (before !== undefined && isReplaced(before.zxid, txn.header.zxid)) log = [];
      log.push(loggedTxn(txn, entry.payload, name));
      if (txn.header.zxid > state.zxid) applyTxn(state, txn);
    }
  }
  const end = log.at(-1);
  if (end !== undefined && isReplaced(end.zxid)) log = [];
  return {
    acceptedEpoch: readEpoch(files, 'acceptedEpoch', problems),
    currentEpoch: readEpoch(files, 'currentEpoch', problems),
    log,
    ...(hasLogGap ? { hasLogGap } : {}),
    tornLogs,
    sessions: state.sessions,
    snapshotZxid,
    tree: diskNodes(state.tree),
    lastZxid: state.zxid,
    problems,
  };
}

/** The same disk with the paths that clients with this chroot see. */
export function seenThrough(chroot: string, disk: ServerDisk): ServerDisk {
  const seen = (path: string): string =>
    path.startsWith(`${chroot}/`) ? path.slice(chroot.length) : path;
  return {
    ...disk,
    log: disk.log.map((txn) => ({ ...txn, paths: txn.paths.map(seen) })),
    tree: new Map(
      [...disk.tree].map(([path, node]) => [seen(path), { ...node, path: seen(path) }]),
    ),
  };
}

function readEpoch(files: ServerFiles, name: string, problems: string[]): number | undefined {
  const bytes = files.get(DIRECTORY + name);
  if (bytes === undefined) return undefined;
  const epoch = decodeEpoch(bytes);
  if (epoch === undefined) problems.push(`${DIRECTORY}${name} holds no epoch`);
  return epoch;
}

/**
 * Without a snapshot: zxid -1 and the tree of a new server. If a snapshot cannot be read, the next older one
 * is used.
 */
function loadNewestSnapshot(files: ServerFiles, problems: string[]): PlainState {
  const names = namesByZxid(files, 'snapshot.').reverse();
  for (const name of names) {
    const state = readSnapshot(name, files.get(name) as Uint8Array, zxidIn(name, 'snapshot.'));
    if (state !== undefined) return state;
  }
  // A crash may leave a partial newest file. It is a problem only if no snapshot can be loaded.
  if (names.length > 0) problems.push(`none of ${names.length} snapshots can be read`);
  return { ...emptyState(), zxid: -1n };
}

function loggedTxn(txn: Txn, payload: Uint8Array, file: string): LoggedTxn {
  const { zxid, clientId, cxid, type } = txn.header;
  return {
    zxid,
    session: clientId,
    cxid,
    op: opName(type),
    paths: pathsOf(txn.txn),
    fingerprint: fingerprintOf(txn, payload),
    file,
    ...(isRefused(txn.txn) ? { isRefused: true } : {}),
  };
}

/**
 * Apache's servers relabel the parts of a refused multi as errors when they apply it, and a learner may log that form.
 * So a refused multi is identified by its header and its digest.
 */
function fingerprintOf(txn: Txn, payload: Uint8Array): string {
  if (!isRefused(txn.txn)) return checksumsOf(payload);
  return `refused/${checksumsOf(encodeTxn({ ...txn, txn: { type: OpCode.multi, body: [] } }))}`;
}

const checksumsOf = (bytes: Uint8Array): string =>
  `${bytes.length}/${crc32(bytes)}/${adler32(bytes)}`;
