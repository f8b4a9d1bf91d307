/**
 * The harness's view of a system under test. The worlds start, kill, pause and partition nodes, move their
 * clocks and keep their files. Everything that is special to one system is behind this interface: how a node
 * runs, how a client speaks to it, what its errors mean, and which checks it brings.
 */

import type { Core } from '../../base/core.ts';
import type { Prng } from '../../base/prng.ts';
import type { Property } from '../../base/properties.ts';
import type { ServerEffect, ServerEvent, TracedEvent } from '../../base/server-core.ts';
import type { Checker } from '../../checker/checker.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import type {
  ClientEffect,
  ClientEvent,
  ClientOptions,
  Program,
  SessionView,
} from '../../program/program.ts';
import type { MessageRecorder } from '../messages/message-trace.ts';
import type { DecodeWire } from '../messages/wire-tap/wire-tap.ts';
import type { ClusterSpec, Plan } from '../plan/plan.ts';
import type { Evidence, SessionRecord } from './evidence.ts';
import type { FaultKind } from './fault-kind.ts';
import type { Feature } from './feature.ts';
import type { NodeAddress } from './node-address.ts';
import type { NodeProgram } from './node-program.ts';
import type { Scenario } from './scenario.ts';
import type { SystemTraits } from './traits.ts';
import type { UsedService } from './used-service.ts';
import type {
  ClientObserver,
  DrivenWorld,
  DurableFiles,
  Mode,
  ServerFiles,
  World,
} from './world.ts';

export type { NodeAddress, NodeProgram };

/** Which start of a node this is. */
export interface NodeStart {
  /** 1 at the first start. */
  readonly count: number;
  /** The text that a fault last passed to `startNode` for this node, such as a version. It outlasts later kills. */
  readonly variant: string | undefined;
}

/** What a node takes part in. Both are true by default. */
export interface NodeKind {
  /** False: no client, setup or final operation goes to it. */
  readonly clients?: boolean;
  /** False: it is never drawn as the victim of a fault. */
  readonly faults?: boolean;
}

export type MakeNodeProgram = (
  self: NodeAddress,
  all: readonly NodeAddress[],
  cluster: ClusterSpec,
  start?: NodeStart,
) => NodeProgram;

/** Makes the core of a simulated node from what the system's `configure` returned. */
export type MakeServer = (config: never) => Core<ServerEvent, ServerEffect>;

/** A client as a pure core: it runs programs, in simulation and on real sockets. */
export interface ClientCore extends Core<ClientEvent, ClientEffect> {
  /**
   * The state that a system keeps for one client over all of its connections. A system without sessions is always
   * `connected`, with id 0.
   */
  readonly session: SessionView;
}

export interface SessionJournal {
  readonly records: readonly SessionRecord[];
  /** The options for one run of a client. */
  observer(client: string): ClientObserver;
}

export interface KnownError {
  readonly code: string;
  /** The operation certainly did not happen. */
  readonly isDefinite: boolean;
  /** Further words for a reader. */
  readonly reason?: string;
}

/** A goal that at least one run of a portfolio should reach. */
export interface SystemGoal {
  readonly name: string;
  /** How often a run reached it; undefined if no run of such a cluster can reach it. */
  countIn(evidence: Evidence): number | undefined;
}

/** For nodes that answer a line of text on their clients' port and then close the connection. */
export interface TextQuestions {
  /** Any answer to it proves that the node lives. */
  readonly alive: string;
  readonly mode: string;
  /** Reads the answer to `mode`. */
  modeOf(answer: string): Mode;
  /** Reads the version of the node from the same answer. */
  versionOf?(answer: string): string | undefined;
}

/** For all other nodes, in worlds of real servers. Throws where the node does not serve. */
export type AskMode = (node: NodeAddress, all: readonly NodeAddress[]) => Promise<Mode>;

/**
 * A client library whose functions are async. Its clients dial a node by the address that the world gave it. Programs
 * get the connection by an `external` call whose value is a function of it.
 */
export interface ClientLibrary<Connection = unknown> {
  /** Each client is a program of its own. */
  readonly isCommand?: true;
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
  /** A problem is a violation. */
  run(world: World, done: (problem: string | undefined) => void): void;
}

export interface Failover {
  /** Nodes report whether they lead. */
  readonly hasRoles: boolean;
  /** The longest time from the loss of a node until others have taken over, if it is known. `never`: the leader is fixed. */
  readonly timeMs: number | 'never' | undefined;
}

/** What the harness needs to start, probe and call a system under test. */
export interface System {
  readonly name: string;

  /** TCP ports by name, as in a world where every node has its own address. The first is the clients'. */
  readonly ports: Readonly<Record<string, number>>;
  /** Parameters of a cluster: drawn for a simulation, fixed ones that any host can keep without `prng`. */
  cluster(nodes: number, prng?: Prng): ClusterSpec;
  /**
   * Draws further settings of simulated clusters. `areRare`: also those that they have only on request, each with a feature that
   * few clusters use.
   */
  readonly settings?: (prng: Prng, areRare: boolean) => Partial<ClusterSpec>;
  /** Varies each finished plan of a job of simulated runs, by its seed: for settings that must fit its faults and its timing. */
  readonly tune?: (plan: Plan) => Plan;
  /** Set if simulated nodes notice damaged files, and then repair themselves or refuse to start. */
  readonly damageRules?: DamageRules;
  /** Absent if all nodes take clients and faults. */
  readonly kindOf?: (node: number, nodes: number) => NodeKind | undefined;
  /** The Docker image in which `program` runs. */
  readonly image?: string;
  /** The nodes are these services of a Compose file. Its path starts at the test file. */
  readonly compose?: { readonly file: string; readonly nodes: readonly string[] };
  /** How a node runs as a process. */
  readonly program?: MakeNodeProgram;
  /** The configuration of a simulated node, which keeps its files below `/data`. */
  readonly configure?: (
    self: NodeAddress,
    all: readonly NodeAddress[],
    cluster: ClusterSpec,
  ) => unknown;
  readonly makeServer?: MakeServer;
  /** A simulation has no TLS. By the name of a listener: the name in the certificate of all that connect to it. */
  readonly subjects?: Readonly<Record<string, string>>;
  /** A simulated world of its own, for nodes that do not speak over sockets. It adds its messages to `recorder`. */
  readonly simulation?: (plan: Plan, recorder?: MessageRecorder) => DrivenWorld;

  /** How a node is asked for its mode. A simulation needs texts. */
  readonly questions: TextQuestions | AskMode;
  /** Forms the cluster. It resolves with false, and does nothing, until all nodes accept connections. */
  bootstrap?(all: readonly NodeAddress[]): Promise<boolean>;
  /** True once all nodes agree on who serves, where it takes longer than until each of them serves. */
  isReady?(all: readonly NodeAddress[]): Promise<boolean>;
  /**
   * Bytes that make a node close a connection to this port of its peers: they prove that a link is open. Without
   * them, links can only be cut in worlds that can verify it by themselves.
   */
  readonly linkProbe?: { readonly port: string; readonly bytes: Uint8Array };
  /** Nodes wait for the byte by which a proxy announces that it has reached its target. */
  readonly awaitsProxies?: boolean;
  /** Why clocks of real nodes cannot be verified; absent if nodes report them in their events. */
  readonly clockMissing?: string;
  /** Real nodes are Node.js programs that read the wall clock from `Date`, so clock faults need no libfaketime. */
  readonly runsOnNode?: boolean;
  /** What a power loss may do to the unflushed changes of a real node. Default: `ordered`. */
  readonly disk?: 'ordered' | 'strict';
  /** Files that simulated programs get in the place of modules, by the names that they import. Paths start at the test file. */
  readonly simulatedModules?: Readonly<Record<string, string | URL>> | undefined;
  /** Asks a node for its wall clock, in milliseconds since 1970, where it reports no events. */
  clock?(node: NodeAddress): Promise<number>;
  /**
   * The description of the system may be wrong. A run in which it never served, or in which no operation succeeded, is
   * a harness error and not a violation.
   */
  readonly mayBeMisdescribed?: true;

  /** Present if the harness does not choose the system's timeouts. Some faults and gaps then wait for the system. */
  readonly failover?: Failover;

  /** Scenarios that take turns in a batch of random plans. */
  readonly features?: readonly (Scenario | Feature)[];
  /** The drill of a simulated plan, if it has one. */
  drill?(plan: Plan): Drill | undefined;

  /** Kinds of faults beside those of the fault table. */
  readonly faults?: readonly FaultKind[];

  /** Services that the nodes depend on, by name. `faults` has their faults too. */
  readonly uses?: Readonly<Record<string, UsedService>>;
  /** The nodes are asked for their roles throughout a run, for the checker `single-leader`. */
  readonly hasSingleLeader?: boolean;

  /** Clients are served as long as a majority of the nodes is up and connected. */
  readonly needsMajority?: true;
  /** Nodes may be observers: see `ClusterSpec`. */
  readonly hasObservers?: true;

  /** Nodes can leave a cluster and join it again while it runs. */
  readonly members?: MembersOfSystem;

  /** Used instead of `client` in worlds of real servers. */
  readonly library?: ClientLibrary;
  client(
    options: ClientOptions,
    observed: ClientObserver | undefined,
    cluster: ClusterSpec,
  ): ClientCore;
  /** The last program of a client: ends its session in good order. */
  close(): Program<unknown>;
  /**
   * Classifies an error that was thrown into a program. Definite: the operation certainly did not happen.
   * Undefined: the program itself is broken.
   */
  errorOf(error: unknown): KnownError | undefined;
  /** Codes of errors that no server sent: the client lost its connection. */
  readonly unansweredErrors?: readonly string[];
  /** With this event the servers stop serving for a moment, by design and without a fault. */
  isPlannedOutage?(event: TracedEvent): boolean;
  journal?(nowNs: () => number): SessionJournal;

  /** Protocol steps at which a fault may start: frequent ones, rare ones, and those that only a script names. */
  readonly triggers?: {
    readonly frequent: readonly string[];
    readonly rare: readonly string[];
    readonly scripted?: readonly string[];
  };
  /** For nodes that report no events: texts in their logs, each with the protocol step that it shows. Faults may start there. */
  readonly loggedSteps?: Readonly<Record<string, string>>;
  /**
   * Called for each event of a simulated node, with the files that a loss of power at this moment would leave. The result is
   * kept with the event. Made anew for each run.
   */
  readonly readsDurableStates?: () => (event: TracedEvent, files: () => DurableFiles) => unknown;
  /** Simulated nodes are also started on what a loss of power would leave after a change of their files: `Evidence.crashPoints`. A run tries 20 to 40 changes. */
  readonly hasTrialStarts?: true;
  /** Decodes what passes between nodes, and between clients and nodes. */
  readonly decodeWire?: DecodeWire;
  /** Adds evidence from the files of the nodes. */
  examine?(evidence: Evidence, files: ReadonlyMap<number, ServerFiles>): Evidence;
  /**
   * Checkers that find internal causes of the failures that clients saw. Their findings are reported before
   * those of the workload.
   */
  readonly causes: readonly Checker<Evidence>[];
  /** Reported after the findings of the workload. */
  readonly checkers: readonly Checker<Evidence>[];
  readonly goals: readonly SystemGoal[];
  readonly traits?: SystemTraits;
  /** Counts what a run has shown, by name. The counts of many runs can be added. */
  measure?(
    evidence: Evidence,
    checks: readonly CheckResult[],
  ): Readonly<Record<string, number>> | undefined;
}

/** A system whose nodes answer texts, as simulations and containers need it. */
export interface AnsweringSystem extends System {
  readonly questions: TextQuestions;
}

/** The conditions under which a system promises to notice damaged files. Names are relative to the data directory. */
export interface DamageRules {
  /** The files that an operator puts there for the first start. A wiped disk lacks them. */
  firstFiles(cluster: ClusterSpec): ServerFiles;
  /** Returns the files that may be damaged, each up to the last byte that may be. */
  exposed(files: ServerFiles): ServerFiles;
}
