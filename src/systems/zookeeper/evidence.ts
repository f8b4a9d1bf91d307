/** The data that the checkers of a ZooKeeper run may use. */
import type { ProtocolEvent } from '../../base/protocol-event.ts';
import type { Evidence as AnyEvidence } from '../../harness/evidence.ts';
import type { JournalRecord } from './contract/journal/journal.ts';
import type { DurableState } from './durable-state.ts';
import type { ServerDisk } from './server-checks/server-disk.ts';
import type { TapRecording } from './wire-tap/tap-event.ts';

declare module '../../checker/history.ts' {
  interface HistoryEntry {
    /** Hex. */
    readonly session?: string;
    /** Hex; zxid in the reply header. */
    readonly zxid?: string;
  }
}

declare module '../../checker/verdict.ts' {
  interface Anomaly {
    readonly path?: string;
    readonly zxid?: string;
  }
}

/** See the type of the same name in `src/harness/evidence.ts`. */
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
  /** Of each of Apache's servers; absent where there are none. */
  readonly exceptions?: ReadonlyMap<number, readonly ServerException[]>;
  /** The lines of the logs and audit files of real servers that are set up as in production; absent elsewhere. */
  readonly reports?: readonly ServerReport[];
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
