/** The kinds of machines on which the nodes of a world run. Each kind has controls that the others cannot offer. */

import { assert } from '../../base/assert.ts';
import type { RandomStreams } from '../../base/prng.ts';
import type { Task } from '../../base/task.ts';
import type { WireRecording } from '../messages/wire-tap/wire-tap.ts';
import type { HeldNetwork } from './held-network.ts';
import type { NodeAddress } from './node-address.ts';
import type { Operator } from './operator.ts';
import type { Injection } from './primitives.ts';
import type { SourceLines } from './result.ts';

export type Machines = SimulatedMachines | RealMachines | PipedMachines;

export type SimulatedMachines = CoreMachines | ProgramMachines | HandlerMachines | HeldMachines;

/** Pure cores on a simulated network, with simulated disks. */
export interface CoreMachines extends RandomSimulation {
  readonly kind: 'cores';
  /** Does what an operator would do with the files and ports of nodes. */
  readonly operator: Operator;
  /** What a node would still have if it lost its power now, and with it everything that was not flushed. */
  durableFiles(node: number): DurableFiles;
  /** The messages on the wires so far, if they are tapped. */
  wires(): WireRecording | undefined;
}

/** Unchanged Node.js programs in a simulation. They are driven only once, and end a callback that does not return by themselves. */
export interface ProgramMachines extends RandomSimulation, Bootstrapping {
  readonly kind: 'programs';
  /** The number of events so far. It measures the work of the run, whatever the speed of the host. */
  eventCount(): number;
  /**
   * Moves the clocks of all nodes and services forward together, and returns their new time. Each timer that becomes due fires once.
   * `later` gets the present time. Both are milliseconds since 1970.
   */
  skipTime(later: (nowMs: number) => number): number;
  /** True if the run was void, because it has found out that it must be simulated in another way. */
  needsNewRun(): boolean;
  /** For Python nodes. It has to be called before they start. */
  stopInPdb(moment: Moment, stopped: () => void): void;
}

/** Where a debugger stops. */
export interface Moment {
  /** Nanoseconds on the world's clock. */
  readonly time: number;
  /** Default: any node. */
  readonly node?: number | undefined;
  /** The line of the finding at this very time. It may be in a package. */
  readonly place?: Pick<SourceLines, 'file' | 'line'> | undefined;
}

/** Simulated handlers of messages. They have no addresses and no disks, because the harness carries their messages. */
export interface HandlerMachines extends RandomSimulation {
  readonly kind: 'handlers';
}

/** Pure cores to which nothing happens unless a model orders it. */
export interface HeldMachines extends Simulation {
  readonly kind: 'held';
  readonly held: HeldNetwork;
}

/** Processes, containers or a running cluster. Only here can a fault call async functions. */
export interface RealMachines extends RealTime, Bootstrapping {
  readonly kind: 'real';
  readonly disks: DiskWitness;
  /** Lets a model decide when each message arrives. Undefined unless the cluster has `holdsMessages`. */
  readonly held: HeldNetwork | undefined;
  /** The nodes as client libraries connect to them, once they are started. */
  addresses(): readonly NodeAddress[];
  /** The messages so far that have passed through the proxies of the harness, if they are tapped. */
  wires(): WireRecording | undefined;
}

/** Processes that have no addresses, because the harness carries their messages through pipes. */
export interface PipedMachines extends RealTime {
  readonly kind: 'piped';
}

interface Simulation {
  /** Lets time pass until `isDone`. Returns undefined when it is; otherwise why time cannot go on. */
  drive(isDone: () => boolean): string | undefined;
  /** The fingerprint so far. A run that does not reach its end has no other. */
  fingerprint(): Fingerprint;
}

/** A simulation in which a seed decides the order of events. */
interface RandomSimulation extends Simulation {
  /** The source of all random numbers of the world. A fork gives it a new seed. */
  readonly streams: RandomStreams;
  /** The listener is called before code runs, with its node, or else with `CLIENTS`. `step` is the function of a core. */
  onTurn(listener: (node: number, step?: unknown) => void): void;
}

interface RealTime {
  /** The longest stall of the harness itself since the last call. A run that stalled blames no node. */
  takeLagMs(): number;
}

interface Bootstrapping {
  /** Calls `AskedRoles.bootstrap`, and returns false if it has to be called again. Throws a WorldError if it fails. */
  bootstrap(): Task<boolean>;
}

/** What identifies a run in its result, beside its plan. */
export interface Fingerprint {
  /** A hash of everything that has happened in a simulation, in hex. It is null in other worlds. */
  readonly traceHash: string | null;
  /** Facts about the environment, such as the versions of the servers. */
  readonly environment?: Readonly<Record<string, string>>;
}

interface OnMachines {
  readonly machines: Machines;
}

export function streamsOf({ machines }: OnMachines): RandomStreams | undefined {
  return 'streams' in machines ? machines.streams : undefined;
}

export function disksOf({ machines }: OnMachines): DiskWitness | undefined {
  return machines.kind === 'real' ? machines.disks : undefined;
}

/** For the faults and drills that are refused in a world without an operator. */
export function operatorOf({ machines }: OnMachines): Operator {
  assert(machines.kind === 'cores', 'the machines have an operator', { kind: machines.kind });
  return machines.operator;
}

/** True if the world reports the lines that its nodes print, as `output` events. */
export function hasOutput({ machines: { kind } }: OnMachines): boolean {
  return kind === 'real' || kind === 'programs' || kind === 'handlers';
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

/** The value of a history entry `disk`: a consequence of a disk fault that is no violation. */
export interface DiskEvent {
  readonly node: number;
  readonly event: 'stopped-by-error' | 'stopped-by-damage' | 'repaired' | 'restarted';
}

/** What the mounted disks of real nodes have seen of their programs. */
export interface DiskWitness {
  /** Earlier writes do not show that a node keeps its state on its disk. */
  beginWorkload(): void;
  /** Returns true if every node has written since the workload began. */
  haveAllWritten(): Task<boolean>;
  /** After a heal: why the node's last injection of this action did not meet its program. Undefined if it did. */
  whyUnmet(injection: Injection): string | undefined;
  hadNothingToDamage(node: number): boolean;
  /** The nodes that were shown a disk error and have not been started since. */
  survivorsOfErrors(): readonly number[];
}
