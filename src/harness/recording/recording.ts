/** Everything that a run observed. Running produces a recording, and judging reads nothing else. */
import type { Property } from '../../base/properties.ts';
import type { Evidence, SessionRecord, TimedEvent } from '../interfaces/evidence.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import type { ServiceEnd } from '../interfaces/running-service.ts';
import type { Mode, ServerExit, ServerFiles } from '../interfaces/world.ts';
import type { MessageTrace } from '../messages/message-trace.ts';
import type { WireRecording } from '../messages/wire-tap/wire-tap.ts';
import type { LogRecord } from '../output/log-record.ts';
import type { OutputLine, WholeOutput } from '../output/timed-output.ts';

/** A required reaction of the ensemble that did not come. */
export interface Unavailability {
  readonly phase: 'start' | 'setup' | 'final';
  readonly message: string;
  /** As in an `Anomaly`. */
  readonly clauses?: readonly string[];
  readonly time: number;
  /** Present if something else than availability is broken. */
  readonly property?: Property;
}

export interface Recording {
  readonly isSimulated: boolean;
  readonly history: Evidence['history'];
  readonly sessions?: readonly SessionRecord[];
  readonly events: ReadonlyMap<number, readonly TimedEvent[]>;
  readonly files: ReadonlyMap<number, ServerFiles>;
  /** The messages on the wires, if the world taps them. */
  readonly wires?: WireRecording;
  /** The messages up to a violation, if the run was simulated or had real services. */
  readonly messageTrace?: MessageTrace | undefined;
  readonly faults: readonly FaultRecord[];
  readonly unavailable: readonly Unavailability[];
  readonly exits: readonly ServerExit[];
  /** The services beside the nodes that ended by themselves. */
  readonly serviceEnds?: readonly ServiceEnd[];
  /** The output of each real service. It is stored as `services/NAME.log`, and not read back. */
  readonly serviceLogs?: ReadonlyMap<string, string>;
  /** All that the nodes logged, in simulation. */
  readonly logRecords?: readonly LogRecord[] | undefined;
  readonly logs: ReadonlyMap<number, readonly string[]>;
  /** The lines that the nodes printed, with their times; bounded. */
  readonly output?: readonly OutputLine[];
  /** All that the nodes printed, if the workload reads it. */
  readonly wholeOutput?: WholeOutput | undefined;
  /** Faults of the harness, the workload or the host: the run proves nothing. */
  readonly problems: readonly string[];
  /** The run was stopped from outside before its end. */
  readonly isInterrupted?: true;
  /** The longest stall of the harness. */
  readonly maxLagMs: number;
  /** The same after the workload phase. Absent if there was none. */
  readonly finalLagMs?: number;
  /** Absent in a simulation, which has none. */
  readonly stalls?: Evidence['stalls'];
  /** Nanoseconds at which the workload phase began and ended. */
  readonly workloadNs: readonly [number, number];
  readonly durationNs: number;
}

/** The value of a history entry `role`: a node had this role from `sinceNs` until its next such entry. */
export interface RoleSeen {
  readonly node: number;
  readonly role: Exclude<Mode, 'unreachable'>;
  /** The groups that it leads, if its system has several. */
  readonly leads?: readonly string[];
  readonly sinceNs: number;
}

/** The value of a history entry `leaders`: these nodes gave only the answer "leader" from `sinceNs` until the entry. */
export interface LeadersSeen {
  /** Present for two nodes of a system with several groups. */
  readonly group?: string;
  readonly nodes: readonly number[];
  readonly sinceNs: number;
  readonly answers: number;
}
