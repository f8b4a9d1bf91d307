/** A system under test, as the harness sees it. The worlds strike its nodes, and know nothing else about it. */

import type { Core } from '../../base/core.ts';
import type { Prng } from '../../base/prng.ts';
import type { Checker } from '../../checker/checker.ts';
import type {
  ClientEffect,
  ClientEvent,
  ClientOptions,
  Program,
  SessionView,
} from '../../program/program.ts';
import type { ClusterSpec } from '../plan/plan.ts';
import type { Evidence } from './evidence.ts';
import type { NodeAddress } from './node-address.ts';
import type { GroupModes } from './primitives.ts';
import type {
  FaultSupport,
  OwnEvidence,
  PlanVariety,
  Promises,
  RealNodes,
  SimulatedNodes,
  Topology,
} from './system-capabilities.ts';
import type { ClientObserver, Mode } from './world.ts';

/**
 * What the harness needs to start, probe and call a system under test. `defineSystem` builds one. All that it inherits is
 * optional.
 */
export interface System
  extends RealNodes,
    SimulatedNodes,
    Topology,
    Promises,
    FaultSupport,
    PlanVariety,
    OwnEvidence {
  /** Reports and run directories show it. */
  readonly name: string;
  /** The TCP ports of a node, by name. The first is the clients'. Nodes that share an address get free ports instead. */
  readonly ports: Readonly<Record<string, number>>;
  /**
   * Returns the settings of a cluster, such as its timeouts. With `prng` it draws them for a simulation. Without it they must
   * suit a slow host.
   */
  cluster(nodes: number, prng?: Prng): ClusterSpec;
  /** How the harness asks a node whether it serves and whether it leads. A simulation needs `TextQuestions`. */
  readonly questions: TextQuestions | AskMode;
  /** Makes one client, which runs the programs of the operations. */
  client(
    options: ClientOptions,
    observed: ClientObserver | undefined,
    cluster: ClusterSpec,
  ): ClientCore;
  /** The last program of a client. It ends the session in good order. */
  close(): Program<unknown>;
  /**
   * Says what an error of an operation means: above all, whether the operation certainly did not happen. Undefined blames the
   * test, and not the system.
   */
  errorOf(error: unknown): KnownError | undefined;
  /** Checkers that look inside the system. Their findings come before the workload's, because they explain what clients saw. */
  readonly causes: readonly Checker<Evidence>[];
  /** Further checkers. Their findings come after the workload's. */
  readonly checkers: readonly Checker<Evidence>[];
  /** Situations that at least one of many runs should reach. */
  readonly goals: readonly SystemGoal[];
}

/** A system whose nodes answer texts, as simulations and containers need it. */
export interface AnsweringSystem extends System {
  readonly questions: TextQuestions;
}

/** A client as a pure core: it runs programs, in simulation and on real sockets. */
export interface ClientCore extends Core<ClientEvent, ClientEffect> {
  /**
   * The state that a system keeps for one client over all of its connections. A system without sessions is always
   * `connected`, with id 0.
   */
  readonly session: SessionView;
}

export interface KnownError {
  readonly code: string;
  /** The operation certainly did not happen. */
  readonly isDefinite: boolean;
  /** A server has refused the operation, so `code` is its text and has no meaning for the harness. */
  readonly isAnswered?: boolean;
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
export type AskMode = (
  node: NodeAddress,
  all: readonly NodeAddress[],
) => Promise<Mode | GroupModes>;
