/**
 * A world runs one ensemble and its clients. Everything is callback-based and never awaited, so that the
 * simulation stays synchronous; the process world calls back from its event loop. Callbacks are never
 * called re-entrantly from within the method that takes them.
 */

import type { RandomStreams } from '../../base/prng.ts';
import type { TracedEvent } from '../../base/server-core.ts';
import type { Host, Program, ProgramOutcome, SessionView } from '../../program/program.ts';
import type { WireRecording } from '../messages/wire-tap/wire-tap.ts';
import type { LogRecord } from '../output/log-record.ts';
import type { TimedOutput } from '../output/timed-output.ts';
import type { CrashPoint } from './crash-point.ts';
import type { HeldNetwork } from './held-network.ts';
import type { NodeAddress } from './node-address.ts';
import type { Operator } from './operator.ts';
import type { Injection, Probe, ProbeResult, Support } from './primitives.ts';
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
  readonly reason: string;
  /** A thrown exception or a broken invariant, not a decision of the server to stop. */
  readonly isCrash: boolean;
  /** The kind of the fault that kept the node from its service at its start. Such an exit is no violation. */
  readonly excuse?: string;
  /** Its last lines of output, where the world reads them. */
  readonly output?: readonly string[];
}

/** A file as it is on the medium of a disk. The object stays the same as long as the file exists. */
export interface DurableFile {
  readonly sizeBytes: number;
  /** Counts the changes of bytes that were there before. While it stays the same, the file only grows. */
  readonly rewrites: number;
  /** The bytes are valid until the file changes. */
  read(offset: number, sizeBytes: number): Uint8Array;
}

/** By path below the data directory. */
export type DurableFiles = ReadonlyMap<string, DurableFile>;

/** Files of one server after the run, by path below its data directory. */
export type ServerFiles = ReadonlyMap<string, Uint8Array>;

/** In simulation, `ServerFiles` also has the last removed file of each name, behind this prefix. */
export const REMOVED_FILES = '.removed/';

/** Releases had these faults of a real network outside of `Injection`: see released-world.ts. */
export interface RealLinks {
  /** Undefined if this host can inject it. */
  whyNot(fault: 'delay' | 'loss' | 'clients'): string | undefined;
  /** The directed peer link loses this share of its packets. 0 ends it. */
  setLoss(from: number, to: number, percent: number, done: (error?: string) => void): void;
  measureLoss(from: number, to: number, done: (percent: number) => void): void;
  /** Bytes between the node and all clients stall, and connections stay open. */
  setClientsCut(node: number, isCut: boolean, done: (error?: string) => void): void;
  /** A text says why it is unknown. */
  areClientsCut(node: number, done: (answer: boolean | string) => void): void;
}

/** The value of a history entry `disk`: a consequence of a disk fault that is no violation. */
export interface DiskEvent {
  readonly node: number;
  readonly event: 'stopped-by-error' | 'stopped-by-damage' | 'repaired' | 'restarted';
}

/** What the mounted disks of real nodes have seen of their programs. */
export interface DiskWitness {
  /** Earlier writes do not show that a node keeps its state on its disk. */
  beginWorkload(): void;
  /** Calls back with true if every node has written since the workload began. */
  haveAllWritten?(done: (answer: boolean) => void): void;
  /** After a heal: why the node's last injection of this action did not meet its program. Undefined if it did. */
  whyUnmet(injection: Injection): string | undefined;
  hadNothingToDamage(node: number): boolean;
  /** The nodes that were shown a disk error and have not been started since. */
  survivorsOfErrors(): readonly number[];
  onEvent(listener: (event: DiskEvent) => void): void;
}

export interface World {
  readonly disks?: DiskWitness;
  readonly name: WorldName;
  /** The primitives that it supports. Absent only in a world that was written against a release. */
  readonly primitives?: Support;
  /** @deprecated Use `primitives`. */
  readonly missing: ReadonlyMap<Injection['action'], string>;
  /** @deprecated Use `primitives`. */
  readonly hasClientFaults?: boolean;
  /** @deprecated Use `inject` and `probe`. */
  readonly links?: RealLinks;
  /** The services of `System.uses`. Absent in worlds that cannot start any. */
  readonly used?: UsedServices;
  /** Nanoseconds since the world began, monotonic, a safe integer. */
  nowNs(): number;
  /** Calls back once after `delayMs`. */
  schedule(delayMs: number, action: () => void): { cancel(): void };
  /** Called before `start` with the primitives that the run will inject. Some need preparation, such as a disk. */
  expect?(actions: readonly Injection['action'][]): void;
  /** Starts every server; does not wait for a leader. */
  start(done: (error?: string) => void): void;
  /** Calls `System.bootstrap` in a world that has started the nodes. A text is its error. */
  bootstrap?(done: (answer: boolean | string) => void): void;
  /** The nodes as client libraries dial them, once they are started. Absent where async functions cannot run. */
  addresses?(): readonly NodeAddress[];
  /** The source of all that the world draws. A simulation needs it for forks. */
  readonly streams?: RandomStreams;
  /** Present if the cluster has `holdsMessages`. */
  readonly held?: HeldNetwork | undefined;
  /** Simulation only. */
  readonly operator?: Operator;
  /** The monotonic clock of every client is `nowNs`, in milliseconds: what they believe can be compared. */
  openClient(spec: ClientSpec): WorldClient;
  inject(injection: Injection, done: (error?: string) => void): void;
  probe(probe: Probe, done: (result: ProbeResult) => void): void;
  /**
   * Asked once every node serves: do they all agree on it? Calls back with undefined, or with the reason why not.
   * Absent where serving is enough.
   */
  agreement?(done: (missing: string | undefined) => void): void;
  /** Services outside the ensemble that programs reach by `external` calls. */
  serve(target: string, answer: Service): void;
  onEvent(listener: (event: TracedEvent) => void): void;
  /** Protocol steps of nodes that report no events, as soon as their logs show them: see `System.loggedSteps`. */
  onLoggedStep?(listener: (node: number, act: string) => void): void;
  /** Faults of clients that belong to no operation. */
  onProblem?(listener: (text: string) => void): void;
  /** How long the harness's own event loop was late at most since the last call; 0 in simulation. */
  takeLagMs(): number;
  /** Why the run proves nothing from now on, such as a node that does not speak its protocol; ends the run. */
  broken?(): string | undefined;
  /** All that the nodes logged, in simulation. */
  readonly logRecords?: readonly LogRecord[] | undefined;
  /** In simulation, if the system asks for them. */
  readonly crashPoints?: readonly CrashPoint[] | undefined;
  /** Lines that servers logged at `warn` or above, newest last, bounded. */
  logs(node: number): readonly string[];
  /** The lines that the nodes print. The report shows them beside the timeline. */
  readonly output?: TimedOutput;
  /** `stop` will move the directory of each node N to `folder/N`, unless it returns the node's files. */
  leaveFilesIn?(folder: string): void;
  /** Servers that ended by themselves so far, in order. */
  exits(): readonly ServerExit[];
  /**
   * Kills every server and returns its files. Nothing runs afterwards. If there is an error, some files may
   * be missing.
   */
  stop(done: (files: ReadonlyMap<number, ServerFiles>, error?: string) => void): void;
  /**
   * What a node would still have if it lost its power now, and with it everything that was not flushed. Simulation only.
   */
  durableFiles?(node: number): DurableFiles;
  /** Rolling hash of every event and effect in simulation, hex; null elsewhere. */
  traceHash(): string | null;
  /** The messages on the wires, if this world taps them. The recording is complete after `stop`. */
  wires?(): WireRecording | undefined;
  /** Facts about the environment, for readers of the result. */
  environment?(): Readonly<Record<string, string>>;
}

/** A world in which time passes only while it is driven. */
export interface DrivenWorld extends World {
  /** Lets time pass until `isDone`. Returns undefined when it is; otherwise why time cannot go on. */
  drive(isDone: () => boolean): string | undefined;
  /** `drive` may be called again after it has returned. The runner then ends a step that does not return. */
  readonly isResumable?: true;
}

/** Receives everything that a client reports about its session. */
export type ClientObserver = (observation: unknown) => void;

/**
 * Answers an `external` call of a client. `servers` has the addresses by which that client reaches its servers. In
 * worlds of real servers it may be an async function, such as one that uses a client library.
 */
export type Service = (value: unknown, client: number, servers: readonly Host[]) => unknown;
