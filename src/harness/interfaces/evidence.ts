/** The evidence that the checkers of a run may use, for every system. A system may add fields to it. */
import type { TracedEvent } from '../../base/server-core.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import type { WireRecording } from '../messages/wire-tap/wire-tap.ts';
import type { LogRecord } from '../output/log-record.ts';
import type { WholeOutput } from '../output/timed-output.ts';
import type { Plan } from '../plan/plan.ts';
import type { FaultRecord } from './result.ts';

/**
 * `time`: nanoseconds on the harness's clock at which the event was seen. `durable`: what a loss of power at this moment would
 * have left on the node's disk, if the system has an observer of `durable-states`.
 */
export type TimedEvent = TracedEvent & { readonly time?: number; readonly durable?: unknown };

/** One line of the journal that a system's clients keep of their sessions. */
export interface SessionRecord {
  /** Label of this run of the client. */
  readonly client: string;
  /** Nanoseconds on the world's clock. */
  readonly time: number;
  readonly type: string;
  /** Of `connected`: the session timeout that the server granted. */
  readonly timeoutMs?: number;
}

export interface Evidence {
  readonly plan: Plan;
  /** The run was simulated, so its times are exact. */
  readonly isSimulated: boolean;
  /** The nodes of a test file ran in containers, so their output came through the engine. */
  readonly isInContainers?: boolean;
  /** The longest time for which the harness's own event loop was late. */
  readonly maxLagMs?: number;
  /** When that loop was late. */
  readonly stalls?: readonly Stall[] | undefined;
  readonly history: readonly HistoryEntry[];
  /** Everything that passed between clients and servers, where the system's clients record it. */
  readonly sessions?: readonly SessionRecord[];
  /** The events that servers reported: by node, in the node's own order. */
  readonly events: ReadonlyMap<number, readonly TimedEvent[]>;
  /** The messages on the wires, if the world taps them. */
  readonly wires?: WireRecording;
  /** All that the nodes logged, in simulation. */
  readonly logRecords?: readonly LogRecord[] | undefined;
  /** All that the nodes printed, if the workload reads it. */
  readonly wholeOutput?: WholeOutput | undefined;
  readonly faults?: readonly FaultRecord[];
}

/** Between these two times, in nanoseconds, the harness's event loop was late by up to `lagMs`. */
export interface Stall {
  readonly from: number;
  readonly until: number;
  readonly lagMs: number;
}
