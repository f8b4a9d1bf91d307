/** The data that the checkers of a ZooKeeper run may use. */

import type { Evidence as AnyEvidence } from '../../../harness/interfaces/evidence.ts';
import type { ProtocolEvent } from '../../../wire/protocol-event.ts';
import type { JournalRecord } from '../contract/journal/journal.ts';
import type { TapRecording } from '../nodes/wire-tap/tap-event.ts';
import type { DurableState } from './durable-state.ts';
import type { ServerDisk } from './server-disk.ts';
import type { WrittenSnapshot } from './written-snapshots.ts';

declare module '../../../checker/history.ts' {
  interface HistoryEntry {
    /** Hex. */
    readonly session?: string;
    /** Hex; zxid in the reply header. */
    readonly zxid?: string;
  }
}

declare module '../../../checker/verdict.ts' {
  interface Anomaly {
    readonly path?: string;
    readonly zxid?: string;
    /** The issues of Apache ZooKeeper that describe this bug, such as `ZOOKEEPER-4685`. */
    readonly knownBugs?: readonly string[];
  }
}

/** See the type of the same name in `src/harness/interfaces/evidence.ts`. */
export type TimedEvent = ProtocolEvent & {
  readonly time?: number;
  readonly durable?: DurableState;
};

/** The evidence of a run of ZooKeeper, with the journal of its sessions and the disks of its servers. */
export interface Evidence extends AnyEvidence {
  readonly sessions?: readonly JournalRecord[];
  readonly events: ReadonlyMap<number, readonly TimedEvent[]>;
  readonly wires?: TapRecording;
  /** Evidence from outside the servers: the files on each server's disk after the run. */
  readonly disks: ReadonlyMap<number, ServerDisk>;
  /** Reads all snapshots that the servers have written. Absent where one of them is Apache's. */
  readonly snapshots?: () => Iterable<WrittenSnapshot>;
  /** Of each of Apache's servers; absent where there are none. */
  readonly exceptions?: ReadonlyMap<number, readonly ServerException[]>;
  /** The lines of the logs and audit files of real servers that are set up as in production; absent elsewhere. */
  readonly reports?: readonly ServerReport[];
  /** Of the same servers. Empty if they left no copy of their `zoo.cfg`. */
  readonly setups?: readonly ServerSetup[];
}

/** The `zoo.cfg` of a server, and the logs and snapshots that it has left. */
export interface ServerSetup {
  readonly node: number;
  readonly settings: ReadonlyMap<string, string>;
  /** The further lines, which the server cannot use, each as `key (line 7)`. */
  readonly ignored: readonly string[];
  readonly stored: readonly StoredFile[];
}

export interface StoredFile {
  /** Below the data directory. */
  readonly path: string;
  /** The parent of its `version-2`, as `zoo.cfg` would name it. */
  readonly directory: string;
  readonly kind: 'log' | 'snapshot';
  readonly zxid: bigint;
  readonly sizeBytes: number;
  /** Both its name and its first bytes are those of gzip. */
  readonly isCompressed: boolean;
}

export interface ServerReport {
  readonly node: number;
  /** `audit` for a line of the audit file. */
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>>;
}

export interface ServerException {
  /** Without its package. */
  readonly name: string;
  /** The class and the method of ZooKeeper where it was thrown. */
  readonly frame: string;
}
