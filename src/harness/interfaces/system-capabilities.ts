/** The optional parts of `System`, grouped by what they make possible. */

import type { Core } from '../../base/core.ts';
import type { Prng } from '../../base/prng.ts';
import type { Property } from '../../base/properties.ts';
import type { ServerEffect, ServerEvent, TracedEvent } from '../../base/server-core.ts';
import type { Task } from '../../base/task.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import type { Program } from '../../program/program.ts';
import type { MessageRecorder } from '../messages/message-trace.ts';
import type { DecodeWire } from '../messages/wire-tap/wire-tap.ts';
import type { ClusterSpec, Plan } from '../plan/plan.ts';
import type { Evidence, SessionRecord } from './evidence.ts';
import type { FaultKind } from './fault-kind.ts';
import type { DurableFiles } from './machines.ts';
import type { NodeAddress } from './node-address.ts';
import type { NodeProgram } from './node-program.ts';
import type { Scenario } from './scenario.ts';
import type { SystemTraits } from './traits.ts';
import type { UsedService } from './used-service.ts';
import type { ClientObserver, DrivenWorld, ServerFiles, World } from './world.ts';

/** How nodes run as processes or in containers. Without `program` or `compose` a system is only simulated. */
export interface RealNodes {
  /** Returns the command, the environment and the files of a node. */
  readonly program?: MakeNodeProgram;
  /** The Docker image in which `program` runs. */
  readonly image?: string;
  /** The nodes are these services of a Compose file. Its path starts at the test file. */
  readonly compose?: { readonly file: string; readonly nodes: readonly string[] };
  /** Each node runs this module, and `program` gives only its environment. The path starts at the test file. */
  readonly module?: string;
  /** A client library with async functions. Real worlds use it in place of `client`. */
  readonly library?: ClientLibrary;
  /** Forms the cluster. It resolves with false, and does nothing, until all nodes accept connections. */
  bootstrap?(all: readonly NodeAddress[]): Promise<boolean>;
  /** True once all nodes agree on who serves, where it takes longer than until each of them serves. */
  isReady?(all: readonly NodeAddress[]): Promise<boolean>;
  /** What a power loss may do to the unflushed changes of a real node. Default: `ordered`. */
  readonly disk?: 'ordered' | 'strict';
}

/** How nodes run in simulation: as cores, as unchanged Node.js programs, or in a world of their own. */
export interface SimulatedNodes {
  /** Returns the argument of `makeServer` for one node, which keeps its files below `/data`. */
  readonly configure?: (
    self: NodeAddress,
    all: readonly NodeAddress[],
    cluster: ClusterSpec,
  ) => unknown;
  /** Makes the core of a simulated node. */
  readonly makeServer?: MakeServer;
  /** A simulation has no TLS. So this gives, for each listener, the certificate's name that the node sees for all who connect. */
  readonly subjects?: Readonly<Record<string, string>>;
  /** Files that simulated programs get in the place of modules, by the names that they import. Paths start at the test file. */
  readonly simulatedModules?: Readonly<Record<string, string | URL>> | undefined;
  /** A simulated world of its own, for nodes that do not speak over sockets. It adds its messages to `recorder`. */
  readonly simulation?: (plan: Plan, recorder?: MessageRecorder) => DrivenWorld;
}

/** Which nodes the cluster has, and what they depend on. */
export interface Topology {
  /** Marks the nodes that take no clients or no faults, such as an arbiter. */
  readonly kindOf?: (node: number, nodes: number) => NodeKind | undefined;
  /** Services that the nodes depend on, by name. `faults` has their faults too. */
  readonly uses?: Readonly<Record<string, UsedService>>;
  /** Nodes can leave a cluster and join it again while it runs. */
  readonly members?: MembersOfSystem;
  /** Some nodes may serve clients without voting. `ClusterSpec` says which. */
  readonly hasObservers?: true;
}

/** What the system promises under faults. The harness then plans and judges by that. */
export interface Promises {
  /** Present if the harness does not choose the system's timeouts. Some faults and gaps then wait for the system. */
  readonly failover?: Failover;
  /** The nodes are asked for their roles throughout a run, for the checker `single-leader`. */
  readonly hasSingleLeader?: boolean;
  /** Clients are served as long as a majority of the nodes is up and connected. */
  readonly needsMajority?: true;
  /** Set if simulated nodes notice damaged files, and then repair themselves or refuse to start. */
  readonly damageRules?: DamageRules;
  /** True if the nodes stop serving for a moment after this event, by design. That is then no violation. */
  isPlannedOutage?(event: TracedEvent): boolean;
  /**
   * The description of the system may be wrong. A run in which it never served, or in which no operation succeeded, is
   * a harness error and not a violation.
   */
  readonly mayBeMisdescribed?: true;
}

/** What faults need from the system, and the faults that it adds. */
export interface FaultSupport {
  /** Kinds of faults beside those of the fault table. */
  readonly faults?: readonly FaultKind[];
  /**
   * Bytes that make a node close a connection to this port of its peers: they prove that a link is open. Without
   * them, links can only be cut in worlds that can verify it by themselves.
   */
  readonly linkProbe?: { readonly port: string; readonly bytes: Uint8Array };
  /** Nodes wait for the byte by which a proxy announces that it has reached its target. */
  readonly awaitsProxies?: boolean;
  /** Asks a node for its wall clock, in milliseconds since 1970, where it reports no events. */
  clock?(node: NodeAddress): Promise<number>;
  /** The reason why the clocks of real nodes cannot be read. Clock faults are then left out. */
  readonly clockMissing?: string;
  /** Real nodes are Node.js programs that read the wall clock from `Date`, so clock faults need no libfaketime. */
  readonly runsOnNode?: boolean;
  /** Protocol steps at which a fault may start: frequent ones, rare ones, and those that only a script names. */
  readonly triggers?: {
    readonly frequent: readonly string[];
    readonly rare: readonly string[];
    readonly scripted?: readonly string[];
  };
  /** For nodes that report no events: texts in their logs, each with the protocol step that it shows. Faults may start there. */
  readonly loggedSteps?: Readonly<Record<string, string>>;
}

/** Ways to make the plans of many simulated runs differ from each other. */
export interface PlanVariety {
  /** Draws further settings of a simulated cluster. With `areRare`, it also turns on features that few clusters use. */
  readonly settings?: (prng: Prng, areRare: boolean) => Partial<ClusterSpec>;
  /** Changes a finished plan, for settings that must fit its faults and its timing. The result may depend only on the plan. */
  readonly tune?: (plan: Plan) => Plan;
  /** Scenarios that take turns in a batch of random plans. */
  readonly features?: readonly Scenario[];
  /** Returns the operator's procedure that ends a simulated plan, if it has one. */
  drill?(plan: Plan): Drill | undefined;
}

/** Evidence beside the history, for the system's own checkers. */
export interface OwnEvidence {
  /** The codes of errors that mean a lost connection, and not an answer of a node. */
  readonly unansweredErrors?: readonly string[];
  /** Starts a record of all requests and replies of the clients, for one run. */
  journal?(nowNs: () => number): SessionJournal;
  /** Decodes what passes between nodes, and between clients and nodes. */
  readonly decodeWire?: DecodeWire;
  /**
   * Called for each event of a simulated node, with the files that a loss of power at this moment would leave. The result is
   * kept with the event. Made anew for each run.
   */
  readonly readsDurableStates?: () => (event: TracedEvent, files: () => DurableFiles) => unknown;
  /** Adds evidence from the files of the nodes. */
  examine?(evidence: Evidence, files: ReadonlyMap<number, ServerFiles>): Evidence;
  /** Returns the likely causes for which these nodes do not serve, as the end of a sentence. */
  explainOutage?(events: Evidence['events'], nodes: readonly number[]): string;
  /** For an outage that lasted until `untilNs`: explains it if a time limit of the plan is too short for a correct system. */
  tooShortLimit?(evidence: Evidence, untilNs: number): string | undefined;
  /** Counts what a run has shown, by name. The counts of many runs can be added. */
  measure?(
    evidence: Evidence,
    checks: readonly CheckResult[],
  ): Readonly<Record<string, number>> | undefined;
  /** What is special about storing and replaying its runs. */
  readonly traits?: SystemTraits;
}

/** Which start of a node this is. */
export interface NodeStart {
  /** 1 at the first start. */
  readonly count: number;
  /** The text that a fault last passed to `startNode` for this node, such as a version. It outlasts later kills. */
  readonly variant: string | undefined;
}

/** What a node takes part in. All are true by default. */
export interface NodeKind {
  /** False: no client, setup or final operation goes to it. */
  readonly clients?: boolean;
  /** False: it is never drawn as the victim of a fault. */
  readonly faults?: boolean;
  /** False: it may leave its clients without answers, also while no fault is open, and in the final operations. */
  readonly progress?: boolean;
}

export type MakeNodeProgram = (
  self: NodeAddress,
  all: readonly NodeAddress[],
  cluster: ClusterSpec,
  start?: NodeStart,
) => NodeProgram;

/** Makes the core of a simulated node from what the system's `configure` returned. */
export type MakeServer = (config: never) => Core<ServerEvent, ServerEffect>;

export interface SessionJournal {
  readonly records: readonly SessionRecord[];
  /** The options for one run of a client. */
  observer(client: string): ClientObserver;
}

/**
 * A client library whose functions are async. Its clients dial a node by the address that the world gave it. Programs
 * get the connection by an `external` call whose value is a function of it.
 */
export interface ClientLibrary<Connection = unknown> {
  /** Each client is a program of its own. */
  readonly isCommand?: true;
  /** `close` does nothing, so a call goes on after its operation has timed out. */
  readonly isNeverClosed?: boolean;
  open(node: NodeAddress, all: readonly NodeAddress[], site?: ClientSite): Promise<Connection>;
  close(connection: Connection): unknown;
}

/** What a real world gives a client that is a program of its own. */
export interface ClientSite {
  /** The folder of the test file. */
  readonly folder: string | undefined;
  /** No fault has begun, so the node is no excuse for silence. */
  readonly isOfSetup: boolean;
  /** It kills these groups of processes at the end of the run. */
  watchdog(): { add(group: number): void; remove(group: number): void };
  print(line: string): void;
  /** Returns a new file for the assertions of a program. Call `end` when the program has ended; `hasExited` means the code 0. */
  followAssertions?(): { readonly path: string; end(hasExited: boolean): void };
  /** Reports a mistake in the test. */
  problem(text: string): void;
}

export interface MembersOfSystem {
  /**
   * Asks once to add or remove a node. The request fails while the cluster has no leader. The harness then repeats it, so a
   * repeated request must change nothing more.
   */
  change(node: NodeAddress, isMember: boolean, cluster: ClusterSpec): Program<unknown>;
  /** Any node answers this word with its list of members. */
  readonly question: string;
  /** Reads the answer. A newer list has a higher version. */
  listed(answer: string): { readonly version: bigint; readonly nodes: readonly number[] };
}

/** An operator's procedure that breaks the promises to clients by design. So it comes after all evidence was collected. */
export interface Drill {
  readonly name: string;
  /** What a problem breaks. Default: `Recovery from disk broken`. */
  readonly property?: Property;
  /** Returns a problem, which is a violation. */
  run(world: World): Task<string | undefined>;
}

export interface Failover {
  /** Nodes report whether they lead. */
  readonly hasRoles: boolean;
  /** The longest time from the loss of a node until others have taken over, if it is known. `never`: the leader is fixed. */
  readonly timeMs: number | 'never' | undefined;
}

/** The conditions under which a system promises to notice damaged files. Names are relative to the data directory. */
export interface DamageRules {
  /** The files that an operator puts there for the first start. A wiped disk lacks them. */
  firstFiles(cluster: ClusterSpec): ServerFiles;
  /** Returns the files that may be damaged, each up to the last byte that may be. */
  exposed(files: ServerFiles): ServerFiles;
}
