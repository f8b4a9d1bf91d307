/**
 * A world runs one ensemble and its clients. Everything is callback-based and never awaited, so that the
 * simulation stays synchronous; the process world calls back from its event loop. Callbacks are never
 * called re-entrantly from within the method that takes them.
 */

import type { TracedEvent } from '../../base/server-core.ts';
import type { Host, Program, ProgramOutcome, SessionView } from '../../program/program.ts';
import type { Injection, Probe, ProbeResult } from './primitives.ts';
import type {
  WithRealNodes,
  WithSimulation,
  WorldFaults,
  WorldReports,
} from './world-capabilities.ts';

export type WorldName = 'simulation' | 'process' | 'namespace' | 'container' | 'running';

export type {
  DamageKind,
  DiskFailure,
  Injection,
  Mode,
  Probe,
  ProbeResult,
} from './primitives.ts';

/** The place where the nodes and the clients of one run live. All that it inherits is optional, apart from `missing`. */
export interface World extends WorldFaults, WithRealNodes, WithSimulation, WorldReports {
  readonly name: WorldName;
  /** Nanoseconds since the world began, monotonic, a safe integer. */
  nowNs(): number;
  /** Calls back once after `delayMs`. */
  schedule(delayMs: number, action: () => void): { cancel(): void };
  /** Starts every node. It does not wait for a leader. */
  start(done: (error?: string) => void): void;
  /** Connects a client. Its clock is `nowNs`, so the times at which clients believe something can be compared. */
  openClient(spec: ClientSpec): WorldClient;
  /** Answers the `external` calls of programs to this target. */
  serve(target: string, answer: Service): void;
  /** Carries out one step of a fault or of a heal, such as a kill or a cut. */
  inject(injection: Injection, done: (error?: string) => void): void;
  /** Observes a node or a link, to verify a fault or a heal. */
  probe(probe: Probe, done: (result: ProbeResult) => void): void;
  /** The listener gets each protocol step that a node reports. */
  onEvent(listener: (event: TracedEvent) => void): void;
  /** The last lines that a node logged at `warn` or above, oldest first. */
  logs(node: number): readonly string[];
  /** The nodes that have ended by themselves so far, in order. */
  exits(): readonly ServerExit[];
  /** The longest stall of the harness itself since the last call. A run that stalled blames no node. It is 0 in simulation. */
  takeLagMs(): number;
  /** A hash of everything that has happened in a simulation, in hex. It is null in other worlds. */
  traceHash(): string | null;
  /** Kills every node, and returns their files. Nothing runs afterwards. After an error, some files may be missing. */
  stop(done: (files: ReadonlyMap<number, ServerFiles>, error?: string) => void): void;
}

export interface WorldClient {
  readonly id: number;
  /** Runs a program on the client's session; `done` is called once unless the run is cancelled. */
  run(program: Program<unknown>, done: (outcome: ProgramOutcome) => void): { cancel(): void };
  session(): SessionView;
  /** Drops the client without closing its session, as a crashed process would. */
  drop(): void;
}

export interface ClientSpec {
  readonly id: number;
  /** Nodes in host-list order; one entry pins the client to a server. */
  readonly servers: readonly number[];
  readonly sessionTimeoutMs: number;
  /** Label of the client's random stream. */
  readonly label: string;
  /** Receives everything that passes between the client and its servers. */
  readonly observed?: ClientObserver | undefined;
}

/** In the place of a node, in exits and output: the simulated process that runs the clients of a test file. */
export const CLIENTS = 0;

/** A server process that ended without having been killed by the nemesis. */
export interface ServerExit {
  readonly node: number;
  /** Nanoseconds on the world's clock. */
  readonly time: number;
  /** As the process ended; 70 for a broken invariant. */
  readonly code: number;
  /** The whole explanation, such as `exit code 1; last words: no free port`. For a crash in simulation, the error with its stack. */
  readonly reason: string;
  /** The two parts of a `reason` that quotes the output: how the process ended, and the line that says most about it. */
  readonly ending?: string;
  readonly lastWords?: string;
  /** A thrown exception or a broken invariant, not a decision of the server to stop. */
  readonly isCrash: boolean;
  /** The kind of the fault that kept the node from its service at its start. Such an exit is no violation. */
  readonly excuse?: string;
  /** Its last lines of output, where the world reads them. */
  readonly output?: readonly string[];
}

/** Files of one server after the run, by path below its data directory. */
export type ServerFiles = ReadonlyMap<string, Uint8Array>;

/** In simulation, `ServerFiles` also has the last removed file of each name, behind this prefix. */
export const REMOVED_FILES = '.removed/';

/** A world in which time passes only while it is driven. */
export interface DrivenWorld extends World {
  /** Lets time pass until `isDone`. Returns undefined when it is; otherwise why time cannot go on. */
  drive(isDone: () => boolean): string | undefined;
  /** `drive` may be called again after it has returned. The harness then ends a step that does not return. */
  readonly isResumable?: true;
}

/** Receives everything that a client reports about its session. */
export type ClientObserver = (observation: unknown) => void;

/**
 * Answers an `external` call of a client. `servers` has the addresses by which that client reaches its servers. In
 * worlds of real servers it may be an async function, such as one that uses a client library.
 */
export type Service = (value: unknown, client: number, servers: readonly Host[]) => unknown;

/** The properties of a world that say which faults it can inject. */
export type Abilities = Pick<World, 'name' | 'primitives' | 'addresses' | 'operator'>;
