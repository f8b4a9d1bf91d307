/**
 * Reads from the disk of a simulated server what a loss of power at this moment would leave, when the server reports that
 * something has become durable. `checkers/durable-reports.ts` compares the two. So a missing flush is found without a
 * loss of power at the one moment at which it would matter.
 */

import type { TracedEvent } from '../../../base/server-core.ts';
import type { DurableFile, DurableFiles } from '../../../harness/interfaces/machines.ts';
import {
  decodeEpoch,
  LOG_HEADER_SIZE_BYTES,
  LogReader,
  SnapshotDecoder,
} from '../../../wire/storage.ts';
import { formatHex } from '../../../wire/zxid.ts';
import { namesByZxid, unpack, zxidIn } from '../nodes/stored-files.ts';

export interface DurableState {
  readonly acceptedEpoch: number;
  readonly currentEpoch: number;
  /** The last transaction in the newest log file, or in a newer snapshot. Hex; that of -1 without any. */
  readonly lastZxid: string;
}

const DIRECTORY = 'version-2/';
const rare: ReadonlySet<string> = new Set([
  'Recovered',
  'Retained',
  'AcceptedEpochSaved',
  'CurrentEpochSaved',
]);
/** Of so many flushed transactions one is looked at, and each after which the log has grown by much or not at all. */
const ONE_OF = 8;
const MUCH_BYTES = 64 * 1024;

/** Returns a function for all events of one run. It returns undefined where it does not look. */
export function readsDurableStates(): (
  event: TracedEvent,
  files: () => DurableFiles,
) => DurableState | undefined {
  const logs = new Map<number, { sizeBytes: number; flushes: number }>();
  const reader = new GrowingLogs();
  return ({ act, node }, filesNow) => {
    if (rare.has(act)) return readState(filesNow(), reader);
    if (act !== 'TxnFlushed') return undefined;
    const files = filesNow();
    let sizeBytes = 0;
    for (const name of reader.namesIn(files).logs) sizeBytes += files.get(name)?.sizeBytes ?? 0;
    const log = logs.get(node) ?? { sizeBytes: 0, flushes: 0 };
    logs.set(node, log);
    const grownBytes = sizeBytes - log.sizeBytes;
    log.sizeBytes = sizeBytes;
    const isDue = log.flushes++ % ONE_OF === 0 || grownBytes <= 0 || grownBytes > MUCH_BYTES;
    return isDue ? readState(files, reader) : undefined;
  };
}

function readState(files: DurableFiles, logs: GrowingLogs): DurableState {
  const epochIn = (name: string): number => {
    const file = files.get(DIRECTORY + name);
    return (file === undefined ? undefined : decodeEpoch(wholeOf(file))) ?? 0;
  };
  return {
    acceptedEpoch: epochIn('acceptedEpoch'),
    currentEpoch: epochIn('currentEpoch'),
    lastZxid: formatHex(lastSnapshot(files, logs.namesIn(files).snapshots, logs.lastZxid(files))),
  };
}

const wholeOf = (file: DurableFile): Uint8Array => file.read(0, file.sizeBytes);

interface GrowingLog {
  readonly rewrites: number;
  readonly sizeBytes: number;
  /** The last transaction, and where it begins. */
  readonly last: LastEntry | undefined;
}

interface LastEntry {
  readonly zxid: bigint;
  readonly position: number;
}

/** Newest first. */
interface Names {
  readonly logs: readonly string[];
  readonly snapshots: readonly string[];
}

/** Reads of each log only what is new. */
class GrowingLogs {
  readonly #logs = new WeakMap<DurableFile, GrowingLog>();
  readonly #names = new WeakMap<DurableFiles, Names>();

  /** The disk gives the same `files` until a name changes. */
  namesIn(files: DurableFiles): Names {
    let names = this.#names.get(files);
    if (names === undefined) {
      names = {
        logs: namesByZxid(files, 'log.').reverse(),
        snapshots: namesByZxid(files, 'snapshot.').reverse(),
      };
      this.#names.set(files, names);
    }
    return names;
  }

  /** -1 without any transaction. */
  lastZxid(files: DurableFiles): bigint {
    for (const name of this.namesIn(files).logs) {
      const zxid = this.#lastIn(files.get(name) as DurableFile);
      if (zxid !== undefined) return zxid;
    }
    return -1n;
  }

  #lastIn(file: DurableFile): bigint | undefined {
    const { rewrites, sizeBytes } = file;
    let log = this.#logs.get(file);
    if (log?.rewrites !== rewrites || log.sizeBytes !== sizeBytes) {
      const last = (log?.last && lastEntry(file, log.last)) ?? lastEntry(file);
      log = { rewrites, sizeBytes, last };
      this.#logs.set(file, log);
    }
    return log.last?.zxid;
  }
}

/** Reads from the entry `known` on, or from the beginning. Undefined if that entry is no longer there. */
function lastEntry(file: DurableFile, known?: LastEntry): LastEntry | undefined {
  const from = known?.position ?? LOG_HEADER_SIZE_BYTES;
  if (file.sizeBytes <= from) return undefined;
  const reader = new LogReader();
  reader.push(file.read(0, LOG_HEADER_SIZE_BYTES));
  reader.push(file.read(from, file.sizeBytes - from));
  let last: LastEntry | undefined;
  for (let entry = reader.next(); entry?.kind === 'entry'; entry = reader.next()) {
    if (last === undefined && known !== undefined && entry.zxid !== known.zxid) return undefined;
    last = { zxid: entry.zxid, position: from + entry.position - LOG_HEADER_SIZE_BYTES };
  }
  return last;
}

/** The newest snapshot that can be read; `zxid` if none is newer. */
function lastSnapshot(files: DurableFiles, names: readonly string[], zxid: bigint): bigint {
  for (const name of names) {
    const at = zxidIn(name, 'snapshot.');
    if (at <= zxid) return zxid;
    const ignore = (): void => {};
    const decoder = new SnapshotDecoder('file', {
      session: ignore,
      acl: ignore,
      node: ignore,
      finish: ignore,
    });
    try {
      unpack(name, wholeOf(files.get(name) as DurableFile), decoder);
      decoder.end();
      return at;
    } catch {
      // A part of a snapshot counts as none.
    }
  }
  return zxid;
}
