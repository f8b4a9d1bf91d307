/** The ways in which the nodes of a system run. */

import type { Core } from '../../base/core.ts';
import type { ServerEffect, ServerEvent } from '../../base/server-core.ts';
import type { Program } from '../../program/program.ts';
import type { MessageRecorder } from '../messages/message-trace.ts';
import type { ClusterSpec, Plan } from '../plan/plan.ts';
import type { ComposeDatabase } from './compose-database.ts';
import type { NodeAddress } from './node-address.ts';
import type { NodeProgram } from './node-program.ts';
import type { AllowedAddresses } from './sandbox.ts';
import type { DrivenWorld, ServerFiles } from './world.ts';

export type Nodes =
  ProgramNodes | ModuleNodes | ImageNodes | ComposeNodes | CoreNodes | ExternalNodes;

/** Whether the exit of a node is a violation. A node that crashes in a loop always is. */
export type CrashPolicy = 'reported' | 'allowed';

interface AnyNodes {
  readonly clock: NodeClock;
  /** The default of `--nodes`, if the system has one. */
  readonly count?: number | undefined;
  /** Present if a node that exits by itself is restarted. */
  readonly crashes?: CrashPolicy;
  /** The only addresses outside the test to which the nodes and the other programs of a test file can connect. */
  readonly allowedAddresses?: AllowedAddresses;
  /** Makes the world that simulates the nodes, instead of the simulation of cores. That world adds its messages to `recorder`. */
  readonly simulate?: (plan: Plan, recorder?: MessageRecorder) => DrivenWorld;
}

interface NodesWithFiles extends AnyNodes {
  /** What a power loss may do to the unflushed changes of a node. Default: `ordered`. */
  readonly disk?: 'ordered' | 'strict';
}

/** Each node is a process of this host. A Node.js program can also be simulated. */
export interface ProgramNodes extends NodesWithFiles {
  readonly kind: 'program';
  readonly program: MakeNodeProgram;
  readonly simulatedModules?: SimulatedModules | undefined;
}

/** Each node loads a module, whose exported functions are the operations. */
export interface ModuleNodes extends NodesWithFiles {
  readonly kind: 'module';
  /** The path starts at the test file. */
  readonly module: string;
  /** It gives only the environment. The world adds the command. */
  readonly program: MakeNodeProgram;
  readonly simulatedModules?: SimulatedModules | undefined;
}

/** Each node is a container of a Docker image. */
export interface ImageNodes extends NodesWithFiles {
  readonly kind: 'image';
  readonly image: string;
  readonly program: MakeNodeProgram;
}

/** The nodes are services of a Compose file. */
export interface ComposeNodes extends NodesWithFiles {
  readonly kind: 'compose';
  /** The path starts at the test file. */
  readonly file: string;
  /** The names of the services that are nodes, in the order of their ids. Once the file has been read, it has a name for each replica. */
  readonly services: readonly string[];
  /** The other services that are databases, by their names. Present once the file has been read. */
  readonly databases?: ReadonlyMap<string, ComposeDatabase>;
}

/** Each node is a pure core in a simulation. For a real world, the system replaces these nodes with programs. */
export interface CoreNodes extends AnyNodes {
  readonly kind: 'cores';
  /** Returns the argument of `makeServer` for one node, which keeps its files below `/data`. */
  configure(self: NodeAddress, all: readonly NodeAddress[], cluster: ClusterSpec): unknown;
  readonly makeServer: MakeServer;
  /** A simulation has no TLS. So this gives, for each listener, the certificate's name that the node sees for all who connect. */
  readonly subjects?: Readonly<Record<string, string>>;
  /** Present if nodes notice damaged files, and then repair themselves or refuse to start. */
  readonly damageRules?: DamageRules;
  /** Present if nodes can leave a cluster and join it again while it runs. */
  readonly members?: MembersOfSystem;
}

/** No general world starts these nodes. Either the system brings a world of its own, or their owner runs them already. */
export interface ExternalNodes extends AnyNodes {
  readonly kind: 'own-world' | 'running';
}

/** How the harness reads the wall clock of a node, to verify a clock fault. */
export type NodeClock =
  /** Clock faults are left out. */
  | { readonly kind: 'unreadable'; readonly why: string }
  /** `read` returns milliseconds since 1970. */
  | { readonly kind: 'asked'; read(node: NodeAddress): Promise<number> }
  /** The events of the node show its clock. */
  | { readonly kind: 'traced' }
  /** The same for a Node.js program that reads its clock from `Date`. Clock faults then need no libfaketime. */
  | { readonly kind: 'traced-date' };

/** Files that simulated programs get instead of modules, by the names that they import. Paths start at the test file. */
type SimulatedModules = Readonly<Record<string, string | URL>>;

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

/** Returns the command, the environment and the files of a node. */
export type MakeNodeProgram = (
  self: NodeAddress,
  all: readonly NodeAddress[],
  cluster: ClusterSpec,
  start?: NodeStart,
) => NodeProgram;

/** Makes the core of a simulated node from what `configure` returned. */
export type MakeServer = (config: never) => Core<ServerEvent, ServerEffect>;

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

/** The conditions under which a system promises to notice damaged files. Names are relative to the data directory. */
export interface DamageRules {
  /** The files that an operator puts there for the first start. A wiped disk lacks them. */
  firstFiles(cluster: ClusterSpec): ServerFiles;
  /** Returns the files that may be damaged, each up to the last byte that may be. */
  exposed(files: ServerFiles): ServerFiles;
}

interface WithNodes {
  readonly nodes: Nodes;
}

export const programOf = ({ nodes }: WithNodes): MakeNodeProgram | undefined =>
  'program' in nodes ? nodes.program : undefined;

export const moduleOf = ({ nodes }: WithNodes): string | undefined =>
  nodes.kind === 'module' ? nodes.module : undefined;

export const diskRulesOf = ({ nodes }: WithNodes): NodesWithFiles['disk'] =>
  'disk' in nodes ? nodes.disk : undefined;

export const simulatedModulesOf = ({ nodes }: WithNodes): SimulatedModules | undefined =>
  'simulatedModules' in nodes ? nodes.simulatedModules : undefined;

/** True if the nodes can run only in containers. */
export const isInContainers = ({ nodes }: WithNodes): boolean =>
  nodes.kind === 'image' || nodes.kind === 'compose';
