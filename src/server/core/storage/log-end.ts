/**
 * Distinguishes a torn write from damage at the end of the newest log. A crash can tear only the last group, which was not
 * acknowledged. Every bad place before that group is damage, and cutting there would lose acknowledged transactions.
 */

import {
  decodeLogSeal,
  holdsLogEntry,
  LOG_HEADER_SIZE_BYTES,
  LOG_SEAL_SIZE_BYTES,
} from '../../../wire/storage.ts';
import { formatHex, type Zxid } from '../../../wire/zxid.ts';
import type { Thresholds } from '../context/thresholds.ts';
import { readAt, type Sequence } from './disk.ts';
import { contentEnd, type WalkedLog } from './replay.ts';

/** What to do with the newest log file. */
export interface TailRepair {
  readonly action: 'keep' | 'cut' | 'remove';
  /** The size of the torn write behind the last whole entry. */
  readonly droppedBytes: number;
}

/** Returns the repair, or a sentence that describes the damage. The history can be read up to `lastZxid`. */
export function* judgeTail(
  log: WalkedLog,
  lastZxid: Zxid,
  hasWitness: boolean,
  { groupBytes }: Thresholds,
): Sequence<TailRepair | string> {
  const { file, sizeBytes, end, entryCount } = log;
  if (end.reason === 'no-header' || end.reason === 'bad-header') {
    return { action: 'remove', droppedBytes: 0 };
  }
  const damaged = `${file.path} is damaged at ${end.position} (${end.reason})`;
  let content = yield* contentEnd(file.path, end.position, sizeBytes);
  if (content > end.claimedEnd + groupBytes + LOG_SEAL_SIZE_BYTES) {
    return `${damaged}: it goes on until ${content}, further than a torn write reaches`;
  }
  const sealAt = content - LOG_SEAL_SIZE_BYTES;
  if (sealAt >= end.position) {
    const sealed = decodeLogSeal(yield* readAt(file.path, sealAt, LOG_SEAL_SIZE_BYTES), sealAt);
    if (sealed !== undefined && sealed > lastZxid) {
      return `${damaged}: it was durable up to ${formatHex(sealed)}`;
    }
    if (sealed !== undefined) content = sealAt;
  }
  const droppedBytes = content - end.position;
  // The logs of Apache's server and of earlier releases do not show where their last group begins.
  // Without a witness, neither does a log that was closed: it has no seal.
  if ((log.previous === undefined || !hasWitness) && droppedBytes > 0) {
    const searchedBytes = Math.min(droppedBytes, 4 * groupBytes);
    if (holdsLogEntry(yield* readAt(file.path, end.position, searchedBytes))) {
      return `${damaged}: whole transactions follow`;
    }
  }
  if (entryCount === 0 && end.position === LOG_HEADER_SIZE_BYTES) {
    return { action: 'remove', droppedBytes };
  }
  // Preallocated zeros are cut off too, because the next transaction begins a new file.
  return { action: end.position === sizeBytes ? 'keep' : 'cut', droppedBytes };
}
