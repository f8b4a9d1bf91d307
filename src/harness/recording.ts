/** Everything that a run observed. Running produces a recording, and judging reads nothing else. */
import type { Evidence, SessionRecord, TimedEvent } from './evidence.ts';
import type { FaultRecord } from './result.ts';
import type { CrashPoint } from './world/crash-point.ts';
import type { LogRecord } from './world/log-record.ts';
import type { OutputLine } from './world/timed-output.ts';
import type { WireRecording } from './world/wire-tap/wire-tap.ts';
import type { ServerExit, ServerFiles } from './world/world.ts';

/** A required reaction of the ensemble that did not come. */
export interface Unavailability {
  readonly phase: 'start' | 'setup' | 'final';
  readonly message: string;
  readonly time: number;
}

export interface Recording {
  /** Absent in runs of earlier releases. */
  readonly isSimulated?: boolean;
  readonly history: Evidence['history'];
  readonly sessions?: readonly SessionRecord[];
  readonly events: ReadonlyMap<number, readonly TimedEvent[]>;
  readonly files: ReadonlyMap<number, ServerFiles>;
  /** The messages on the wires, if the world taps them. */
  readonly wires?: WireRecording;
  /** The messages around a violation, if the run was simulated. */
  readonly film?: Film;
  /** The messages up to a violation, if ordinary programs were simulated. */
  readonly programFilm?: ProgramFilm | undefined;
  readonly faults: readonly FaultRecord[];
  readonly unavailable: readonly Unavailability[];
  readonly exits: readonly ServerExit[];
  /** All that the nodes logged, in simulation. */
  readonly logRecords?: readonly LogRecord[] | undefined;
  /** How simulated nodes would have started after a loss of power between two changes of their files. */
  readonly crashPoints?: readonly CrashPoint[] | undefined;
  readonly logs: ReadonlyMap<number, readonly string[]>;
  /** The lines that the nodes printed, with their times; bounded. */
  readonly output?: readonly OutputLine[];
  /** Faults of the harness, the workload or the host: the run proves nothing. */
  readonly problems: readonly string[];
  /** The run was stopped from outside before its end. */
  readonly isInterrupted?: true;
  readonly maxLagMs: number;
  /** Nanoseconds at which the workload phase began and ended. */
  readonly workloadNs: readonly [number, number];
  readonly durationNs: number;
}

/** One segment between two machines. Times in microseconds since the run began. */
export interface Flight {
  /** A server by its sid, a client of the plan by −1 − its number. */
  readonly from: number;
  readonly to: number;
  readonly sentUs: number;
  readonly dueUs: number;
  /** Null: held up by a cut, and not arrived when the film ends. */
  readonly arrivedUs: number | null;
  /** The last message in it, by the system's own name. */
  readonly message: string;
}

export interface Film {
  readonly fromUs: number;
  readonly toUs: number;
  readonly flights: readonly Flight[];
}

/** One message between two machines, which are given by their names. */
export interface ProgramMessage {
  readonly from: string;
  readonly to: string;
  readonly text: string;
  readonly sentUs: number;
  /** Null: it had not arrived when the run ended. */
  readonly arrivedUs: number | null;
}

/** A time in which the wire between two machines was cut in at least one direction. */
export interface ProgramCut {
  readonly from: string;
  readonly to: string;
  readonly fromUs: number;
  readonly toUs: number | null;
}

export interface ProgramFilm {
  readonly toUs: number;
  /** The machine of the test, and then those of the nodes. All other machines belong to services. */
  readonly programs: readonly string[];
  /** In the order of sending. */
  readonly messages: readonly ProgramMessage[];
  readonly cuts: readonly ProgramCut[];
  /** The number of messages that were left out. */
  readonly omitted: number;
}

/** The value of a history entry `leaders`: these nodes gave only the answer "leader" from `sinceNs` until the entry. */
export interface LeadersSeen {
  readonly nodes: readonly number[];
  readonly sinceNs: number;
  readonly answers: number;
}
