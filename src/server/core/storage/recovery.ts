/**
 * Reads a data directory back into a state that may vote. Everything is read and checked first. Repairs
 * begin only if the directory can be trusted, so that a refusal leaves the evidence as it was.
 *
 * Data that was read back may have been in the page cache only: a killed process leaves writes that it
 * never flushed. A later power loss could then remove transactions that this server has voted for. So
 * recovery flushes everything before it ends. The log goes first: with an epoch file that is ahead of its
 * log, a server would win elections for transactions that are gone.
 * Upstream: ZKDatabase.loadDataBase, QuorumPeer.loadDataBase.
 */

import { LOG_HEADER_SIZE_BYTES } from '../../../wire/storage.ts';
import { formatHex } from '../../../wire/zxid.ts';
import { canHeal } from '../quorum/can-heal.ts';
import { type Catalog, type Directories, prepareDirectories, readCatalog } from './directory.ts';
import {
  flushDirectory,
  flushFile,
  listNames,
  must,
  readAt,
  remove,
  type Sequence,
} from './disk.ts';
import {
  decideEpochs,
  type EpochDecision,
  readEpochs,
  restoreEpochs,
  type StoredEpochs,
  witnessedEpochs,
} from './epoch-files.ts';
import { judgeTail, type TailRepair } from './log-end.ts';
import { namesOtherFormat, type RecoveryContext, type Replayed, replay } from './replay.ts';
import { readSessionIds } from './session-id-file.ts';
import { copyAside } from './set-aside.ts';
import { publishSnapshot, writeSnapshot } from './snapshots.ts';
import type { RecoveryResult, StorageTarget } from './target.ts';
import {
  BY_WITNESS,
  EMPTY_WITNESS,
  readWitness,
  type Witness,
  writeWitness,
} from './witness-file.ts';

export interface Recovered {
  readonly result: RecoveryResult;
  readonly replayedCount: number;
  readonly witness: Witness;
  /** The mark in the file `sessionIds`. */
  readonly sessionIdsMs: number;
  /** The names of the snapshots that did not load. */
  readonly skipped: readonly string[];
}

export const CUT_MESSAGE = 'the torn end of the log is cut';

/** With db.autocreate=false, an operator puts this file into dataDir to allow one start without data. As upstream. */
export const INITIALIZE_NAME = 'initialize';

export function* recoverDirectory(
  directories: Directories,
  target: StorageTarget,
  context: RecoveryContext,
): Sequence<Recovered> {
  yield* prepareDirectories(directories);
  const catalog = yield* readCatalog(directories);
  if (catalog.misplaced !== undefined) {
    const reason = `${catalog.misplaced} lies in the wrong directory: check dataDir and dataLogDir`;
    return refuse(reason, false);
  }
  const { data, dataParent } = directories;
  const { config } = context;
  const reading = yield* readWitness(data);
  if (!reading.ok) return refuse(reading.reason, reading.isLoss);
  const before = reading.witness ?? EMPTY_WITNESS;
  if (before.health === 'damaged' || (before.health === 'healing' && !canHeal(config))) {
    return refuse(`${data} has lost data, and its repair is not complete`);
  }
  const isInitializing = (yield* listNames(dataParent)).includes(INITIALIZE_NAME);
  const mayBeEmpty =
    config.createsDatabase !== false || isInitializing || before.health === 'healing';
  if (catalog.snapshots.length === 0 && !mayBeEmpty) {
    return refuse(
      `${data} has no snapshot, and db.autocreate=false; ` +
        `to begin without data, create the file ${dataParent}/${INITIALIZE_NAME}`,
    );
  }
  const outcome = yield* replay(catalog, { context, target, upTo: undefined });
  if (!outcome.ok) {
    // A release with newer files also has a newer witness. Beside this one, another version is a flipped bit.
    const isOtherFormat = reading.witness === undefined && namesOtherFormat(outcome.reason);
    return refuse(outcome.reason, !isOtherFormat);
  }
  const { lastZxid } = outcome;
  const stored = yield* readEpochs(data);
  if (!stored.ok) return refuse(stored.reason);
  const epochs = judgeEpochs(outcome, stored, reading.witness, context);
  if (!epochs.ok) return refuse(epochs.reason);
  const tail = outcome.logs.at(-1);
  const repair =
    tail &&
    (yield* judgeTail(tail, lastZxid, reading.witness !== undefined, directories.thresholds));
  if (typeof repair === 'string') return refuse(repair);
  if (lastZxid < before.durable) {
    const place = tail
      ? `${tail.file.path} at ${tail.end.position}: ${tail.end.reason}`
      : `no log in ${directories.log}`;
    return refuse(
      `the history was durable up to ${formatHex(before.durable)}, but ends at ${formatHex(lastZxid)} (${place})${BY_WITNESS}`,
    );
  }
  const sessionIdsMs = yield* readSessionIds(data);
  if (typeof sessionIdsMs === 'string') return refuse(sessionIdsMs);

  if (tail !== undefined && lastZxid > before.durable) yield* rewriteLastGroup(tail, directories);
  if (repair !== undefined) yield* settleLogs(outcome, repair, directories, context);
  else if (directories.log !== data && reading.witness !== undefined) {
    // A killed process may have removed the last log. It has written a witness before.
    yield* flushDirectory(directories.log);
  }
  yield* settleSnapshots(catalog, outcome, directories, target);
  let witness: Witness = { ...before, durable: lastZxid };
  if (config.servers.length > 0) {
    yield* restoreEpochs(data, stored, epochs);
    witness = { ...witness, acceptedEpoch: epochs.accepted, currentEpoch: epochs.current };
  }
  // Without a witness, a torn write would count as damage. A new member writes one with its first epoch.
  yield* writeWitness(data, witness, config.servers.length > 0 ? before : reading.witness);
  if (isInitializing) yield* remove(dataParent, INITIALIZE_NAME);
  return {
    witness,
    sessionIdsMs,
    skipped: outcome.skipped,
    replayedCount: outcome.replayedCount,
    result: {
      ok: true,
      lastZxid: outcome.lastZxid,
      snapshotZxid: outcome.snapshotZxid,
      acceptedEpoch: epochs.accepted,
      currentEpoch: epochs.current,
      replayed: outcome.window,
      replayedBytes: outcome.replayedBytes,
    },
  };
}

function refuse(reason: string, isLoss = true): Recovered {
  const result = { ok: false, reason, isLoss } as const;
  return { result, replayedCount: 0, witness: EMPTY_WITNESS, sessionIdsMs: 0, skipped: [] };
}

/**
 * Decides the epochs. A standalone server does not need the epoch files, and leaves them unchanged for the
 * ensemble that they are from.
 */
function judgeEpochs(
  outcome: Replayed,
  stored: StoredEpochs,
  witness: Witness | undefined,
  context: RecoveryContext,
): EpochDecision {
  if (context.config.servers.length === 0) {
    const decided = decideEpochs(stored, outcome.lastZxid);
    return decided.ok ? decided : { ok: true, accepted: 0, current: 0 };
  }
  const isEmpty = outcome.snapshot === undefined && outcome.replayedCount === 0;
  const hadEpoch = (stored.accepted ?? 0) > 0 || (stored.current ?? 0) > 0;
  // The first snapshot is durable before the first epoch file is written.
  if (isEmpty && hadEpoch) {
    return {
      ok: false,
      reason:
        'there are epoch files of an ensemble, but neither snapshots nor logs: they were lost',
    };
  }
  const known = witness
    ? witnessedEpochs(stored, witness, outcome.lastZxid)
    : { ok: true as const, ...stored };
  if (!known.ok) return { ok: false, reason: known.reason + BY_WITNESS };
  const decided = decideEpochs(known, outcome.lastZxid);
  if (decided.ok && known.current !== undefined && known.current < decided.current) {
    context.log('warn', 'the current epoch was behind the log', {
      stored: stored.current,
      current: decided.current,
      lastZxid: formatHex(outcome.lastZxid),
    });
  }
  return decided;
}

/**
 * After a failed flush, Linux keeps the pages readable and marks them as clean. A later flush then succeeds without writing them.
 * A server stops at such a failure, so only its last group can be in that state.
 */
function* rewriteLastGroup(
  { file: { path }, end }: Replayed['logs'][number],
  { thresholds }: Directories,
): Sequence<void> {
  if (end.position <= LOG_HEADER_SIZE_BYTES) return;
  const { groupBytes, readBytes } = thresholds;
  const from = Math.max(0, end.position - groupBytes);
  for (let offset = from; offset < end.position; offset += readBytes) {
    const bytes = yield* readAt(path, offset, Math.min(readBytes, end.position - offset));
    yield* must({ kind: 'write-at', path, offset, bytes });
  }
}

/** Cuts off a torn end, so that nothing is ever written behind it, and flushes the logs. */
function* settleLogs(
  { logs }: Replayed,
  repair: TailRepair,
  directories: Directories,
  context: RecoveryContext,
): Sequence<void> {
  const tail = logs.at(-1);
  if (tail === undefined) return;
  const { path, directory } = tail.file;
  const { position, reason } = tail.end;
  const { droppedBytes } = repair;
  if (droppedBytes > 0) {
    const part = { from: position, to: position + droppedBytes };
    const keptIn = yield* copyAside(directories, tail.file, part, 'torn');
    context.log('warn', CUT_MESSAGE, { file: path, position, droppedBytes, reason, keptIn });
  }
  if (repair.action === 'cut') yield* must({ kind: 'truncate', path, sizeBytes: position });
  const kept = repair.action === 'remove' ? logs.slice(0, -1) : logs;
  for (const { file } of kept) yield* flushFile(file.path);
  if (repair.action === 'remove') yield* must({ kind: 'unlink', path });
  yield* flushDirectory(directory);
}

function* settleSnapshots(
  { temporaries }: Catalog,
  { snapshot }: Replayed,
  directories: Directories,
  target: StorageTarget,
): Sequence<void> {
  for (const { path } of temporaries) yield* must({ kind: 'unlink', path });
  if (snapshot !== undefined) yield* flushFile(snapshot.path);
  yield* flushDirectory(directories.data);
  // Write a first snapshot: upstream takes logs without a snapshot for a loss of data.
  if (snapshot !== undefined) return;
  yield* publishSnapshot(directories, yield* writeSnapshot(target, directories));
}
