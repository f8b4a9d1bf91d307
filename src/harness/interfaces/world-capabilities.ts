/** The optional parts of `World`, grouped by what they make possible. */

import type { RandomStreams } from '../../base/prng.ts';
import type { WireRecording } from '../messages/wire-tap/wire-tap.ts';
import type { LogRecord } from '../output/log-record.ts';
import type { TimedOutput } from '../output/timed-output.ts';
import type { HeldNetwork } from './held-network.ts';
import type { NodeAddress } from './node-address.ts';
import type { Operator } from './operator.ts';
import type { Injection, Support } from './primitives.ts';
import type { UsedServices } from './used-services.ts';

/** What the nemesis can do here. */
export interface WorldFaults {
  /** The primitives that it supports. */
  readonly primitives: Support;
  /** Called before `start` with the primitives that the run will inject. Some need preparation, such as a disk. */
  expect?(actions: readonly Injection['action'][]): void;
  /** Present if the nodes write to disks of the harness. */
  readonly disks?: DiskWitness;
  /** The services of `System.uses`. Absent in worlds that cannot start any. */
  readonly used?: UsedServices;
  /** The pairs of nodes that have talked to each other so far, apart from probes. Undefined if this host cannot see that. */
  usedLinks?(done: (links: readonly (readonly [number, number])[] | undefined) => void): void;
  /** Has an entry for each connection whose last packets got no answer, with the number of its retransmissions so far. */
  retransmissions?(done: (counts: ReadonlyMap<unknown, number>) => void): void;
}

/** What only worlds with real nodes or async clients have. */
export interface WithRealNodes {
  /** The nodes as client libraries dial them, once they are started. Absent where async functions cannot run. */
  addresses?(): readonly NodeAddress[];
  /** Calls `System.bootstrap` in a world that has started the nodes. A text is its error. */
  bootstrap?(done: (answer: boolean | string) => void): void;
  /**
   * Asked once every node serves: do they all agree on it? Calls back with undefined, or with the reason why not.
   * Absent where serving is enough.
   */
  agreement?(done: (missing: string | undefined) => void): void;
  /** `stop` will move the directory of each node N to `folder/N`, unless it returns the node's files. */
  leaveFilesIn?(folder: string): void;
}

/** What only a simulation has. */
export interface WithSimulation {
  /** The source of all that the world draws. A simulation needs it for forks. */
  readonly streams?: RandomStreams;
  /** Lets a model decide when each message arrives. Present if the cluster has `holdsMessages`. */
  readonly held?: HeldNetwork | undefined;
  /** Does what an operator would do with the files and ports of nodes. */
  readonly operator?: Operator;
  /**
   * What a node would still have if it lost its power now, and with it everything that was not flushed. Simulation only.
   */
  durableFiles?(node: number): DurableFiles;
  /** The listener is called before code runs, with its node, or else with `CLIENTS`. `step` is the function of a core. */
  onTurn?(listener: (node: number, step?: unknown) => void): void;
  /** All that the nodes logged. */
  readonly logRecords?: readonly LogRecord[] | undefined;
}

/** What a world observes beside events and exits. */
export interface WorldReports {
  /** The lines that the nodes print. The report shows them beside the timeline. */
  readonly output?: TimedOutput;
  /** The messages on the wires, if this world taps them. The recording is complete after `stop`. */
  wires?(): WireRecording | undefined;
  /** Facts about the environment, for readers of the result. */
  environment?(): Readonly<Record<string, string>>;
  /** Protocol steps of nodes that report no events, as soon as their logs show them: see `System.loggedSteps`. */
  onLoggedStep?(listener: (node: number, act: string) => void): void;
  /** The listener gets mistakes in the test that belong to no operation, such as a client that crashes. */
  onProblem?(listener: (text: string) => void): void;
  /** Why the run proves nothing from now on, such as a node that does not speak its protocol; ends the run. */
  broken?(): string | undefined;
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
  /** Calls back with true if every node has written since the workload began. */
  haveAllWritten?(done: (answer: boolean) => void): void;
  /** After a heal: why the node's last injection of this action did not meet its program. Undefined if it did. */
  whyUnmet(injection: Injection): string | undefined;
  hadNothingToDamage(node: number): boolean;
  /** The nodes that were shown a disk error and have not been started since. */
  survivorsOfErrors(): readonly number[];
  onEvent(listener: (event: DiskEvent) => void): void;
}
