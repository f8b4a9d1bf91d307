/** A system under test, as the harness sees it. The worlds inject faults into its nodes, and know nothing else about it. */

import type { ClientDriver, CoreDriver } from './client-driver.ts';
import type { FaultKind } from './fault-kind.ts';
import type { CoreNodes, NodeKind, Nodes } from './nodes.ts';
import type { Observer } from './observer.ts';
import type { Planner } from './planner.ts';
import type { BackgroundProcess } from './processes.ts';
import type { Roles, TextQuestions } from './roles.ts';
import type { SystemTraits } from './traits.ts';
import type { UsedService } from './used-service.ts';

/** What the harness needs to start, probe and call a system under test. `defineSystem` builds one. */
export interface System {
  /** Reports and run directories show it. */
  readonly name: string;
  /** The TCP ports of a node, by name. The first is the clients'. Nodes that share an address get free ports instead. */
  readonly ports: Readonly<Record<string, number>>;
  /** How the nodes run. */
  readonly nodes: Nodes;
  /** How a client opens and closes, and what its errors mean. */
  readonly client: ClientDriver;
  /** How a node is asked whether it serves and whether it leads. Absent if the system's own world knows that. */
  readonly roles?: Roles;
  /** Marks the nodes that take no clients or no faults, such as an arbiter. */
  readonly kindOf?: (node: number, nodes: number) => NodeKind | undefined;
  /** Its processes that serve no requests. `nodes` describes how these run too. */
  readonly background?: readonly BackgroundProcess[];
  /** Services that the nodes depend on, by name. `faults` has their faults too. */
  readonly uses?: Readonly<Record<string, UsedService>>;
  /** Kinds of faults beside those of the fault table. */
  readonly faults?: readonly FaultKind[];
  /** Without it, links can only be cut in worlds that can verify a cut by themselves. */
  readonly linkProbe?: LinkProbe;
  /** They record evidence beside the history, and bring the checkers of the system. */
  readonly observers: readonly Observer[];
  /** Adds the system's own settings to plans, and makes plans differ from each other. */
  readonly planner?: Planner;
  /** What is special about storing, showing and replaying its runs. */
  readonly traits?: SystemTraits;
}

/** A system whose servers and clients are pure cores, as the simulation of cores needs it. */
export interface CoreSystem extends System {
  readonly nodes: CoreNodes;
  readonly client: CoreDriver;
  readonly roles: TextQuestions;
  readonly planner: Planner;
}

/** Bytes that make a node close a connection to this port of its peers. The closed connection proves that a link is open. */
export interface LinkProbe {
  readonly port: string;
  readonly bytes: Uint8Array;
  /** Nodes wait for the byte by which a proxy announces that it has reached its target. */
  readonly awaitsProxies?: true;
}

/**
 * True if a user has described the clients, or has given the addresses of the nodes. That description may be wrong. So a run in which
 * the system never served, or in which no operation succeeded, is a harness error and not a violation.
 */
export const mayBeMisdescribed = ({ client, nodes }: System): boolean =>
  client.kind !== 'core' || nodes.kind === 'running';
