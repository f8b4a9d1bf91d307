/**
 * A world runs the nodes and the clients of one run. Whatever takes time is a task, so a simulation stays synchronous, and
 * the same harness runs on real timers and sockets.
 */

import type { TracedEvent } from '../../base/server-core.ts';
import type { Cancellable, Task } from '../../base/task.ts';
import type { Host, Program, ProgramOutcome, SessionView } from '../../program/program.ts';
import type { WireRecording } from '../messages/wire-tap/wire-tap.ts';
import type { Assertion } from '../output/assertion-line.ts';
import type { LogRecord } from '../output/log-record.ts';
import type { DiskEvent, Fingerprint, Machines, SimulatedMachines } from './machines.ts';
import type { Injection, Support } from './primitives.ts';
import type { AnswerTo, Question } from './questions.ts';
import type { UsedServices } from './used-services.ts';

export type WorldName = 'simulation' | 'process' | 'namespace' | 'container' | 'running';

export type {
  DamageKind,
  DiskFailure,
  Injection,
  Mode,
  Probe,
  ProbeResult,
} from './primitives.ts';

export interface World {
  readonly name: WorldName;
  /** What the nodes run on, with the controls that only this kind of machine has. */
  readonly machines: Machines;
  /** The primitives that `inject` supports, and the reasons why it lacks the others. */
  readonly primitives: Support;
  /** The services of `System.uses`. Undefined in a world that cannot start any. */
  readonly services: UsedServices | undefined;
  /** Nanoseconds since the world began, monotonic, a safe integer. */
  nowNs(): number;
  /** Calls back once after `delayMs`. */
  schedule(delayMs: number, action: () => void): Cancellable;
  /** Starts every node, without waiting for a leader. Throws a WorldError if that fails. */
  start(preparation?: Preparation): Task;
  /** Connects a client. Its clock is `nowNs`, so the times at which clients believe something can be compared. */
  connect(spec: ClientSpec): WorldClient;
  /** Carries out one step of a fault or of a heal, such as a kill or a cut. Throws a WorldError if that fails. */
  inject(injection: Injection): Task;
  /** Observes a node, a link or the whole cluster, for example to verify a fault or a heal. */
  probe<Asked extends Question>(question: Asked): Task<AnswerTo<Asked>>;
  /** Adds a listener for one type of event. It gets only later events, so add it before `start`. */
  on<Type extends keyof WorldEvents>(
    type: Type,
    listener: (event: WorldEvents[Type]) => void,
  ): void;
  /** Kills every node, and returns what is left of the run. Nothing runs afterwards. */
  stop(): Task<Remains>;
}

/** A world in which time passes only while its machines are driven. */
export interface DrivenWorld extends World {
  readonly machines: SimulatedMachines;
}

/** What a world has to know before its nodes start. */
export interface Preparation {
  /** The actions that the run will inject. Some of them need preparation, such as a mounted disk. */
  readonly actions?: readonly Injection['action'][];
  /** Answers the `external` calls of client programs. The world looks up the target at each call. */
  readonly externals?: ReadonlyMap<string, Service> | undefined;
  /** `stop` moves the directory of each real node N to `filesFolder/N`, unless it returns the node's files. */
  readonly filesFolder?: string | undefined;
}

/** The types of events, each with the value that its listeners get. */
export interface WorldEvents {
  /** A node has reported a step of its protocol. */
  readonly protocol: TracedEvent;
  /** The log of a node that reports no events shows a step of its protocol: see the observer `logs`. */
  readonly 'logged-step': { readonly node: number; readonly act: string };
  /** A simulated core has logged something. */
  readonly log: LogRecord;
  /** A program has printed a line. For a service or a client program, `source` is its name and `node` is `CLIENTS`. */
  readonly output: { readonly node: number; readonly line: string; readonly source?: string };
  /** A real program has written an assertion to its file. */
  readonly assertion: { readonly node: number; readonly assertion: Assertion };
  readonly exit: ServerExit;
  readonly disk: DiskEvent;
  /** A mistake that belongs to no operation, such as a client that crashes. The run goes on, but it proves nothing. */
  readonly problem: string;
  /** The reason why the run cannot go on, such as a node that does not speak its protocol. It comes at most once. */
  readonly broken: string;
}

/** What can be read when a world has stopped. */
export interface Remains extends Fingerprint {
  readonly files: ReadonlyMap<number, ServerFiles>;
  /** For each node that was started: the last lines that it logged at `warn` or above, oldest first. */
  readonly logs: ReadonlyMap<number, readonly string[]>;
  /** All that simulated cores have logged. */
  readonly logRecords?: readonly LogRecord[];
  /** The messages on the wires, if this world taps them. */
  readonly wires?: WireRecording | undefined;
  /** Why the world could not be stopped completely. Some files may then be missing. */
  readonly error?: string | undefined;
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
  /** The name of its process, if it is a background node. */
  readonly process?: string;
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
  /** How the node was restarted after an exit without an excuse. `alone`: it had exited while all nodes started for the first time. */
  readonly restart?: 'alone' | 'delayed';
  /** The system may crash, so the exit is no violation. */
  readonly isAllowed?: true;
  /** It is the last of so many crashes in a row, and the node was not restarted. */
  readonly loopLength?: number;
  /** Its last lines of output, where the world reads them. */
  readonly output?: readonly string[];
}

/** Files of one server after the run, by path below its data directory. */
export type ServerFiles = ReadonlyMap<string, Uint8Array>;

/** In simulation, `ServerFiles` also has the last removed file of each name, behind this prefix. */
export const REMOVED_FILES = '.removed/';

/** Receives everything that a client reports about its session. */
export type ClientObserver = (observation: unknown) => void;

/**
 * Answers an `external` call of a client. `servers` has the addresses by which that client reaches its servers. In
 * worlds of real servers it may be an async function, such as one that uses a client library.
 */
export type Service = (value: unknown, client: number, servers: readonly Host[]) => unknown;

/** The properties of a world that say which faults it can inject. */
export interface Abilities extends Pick<World, 'name' | 'primitives'> {
  readonly machines: Pick<Machines, 'kind'>;
}
