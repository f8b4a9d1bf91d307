/** The ways in which the harness opens a client of a system, and what the errors of a client mean. */

import { assert } from '../../base/assert.ts';
import type { Core } from '../../base/core.ts';
import type {
  ClientEffect,
  ClientEvent,
  ClientOptions,
  Program,
  SessionView,
} from '../../program/program.ts';
import type { ClusterSpec } from '../plan/plan.ts';
import type { NodeAddress } from './node-address.ts';
import type { NodeProgram } from './node-program.ts';
import type { ClientObserver } from './world.ts';

export type ClientDriver = CoreDriver | ClientLibrary;

/**
 * Says what an error of an operation means: above all, whether the operation certainly did not happen. Undefined blames the
 * test, and not the system.
 */
export type ClassifyError = (error: unknown) => KnownError | undefined;

/** Each client is a pure core, which runs the programs of the operations in simulation and on real sockets. */
export interface CoreDriver {
  readonly kind: 'core';
  open(
    options: ClientOptions,
    observed: ClientObserver | undefined,
    cluster: ClusterSpec,
  ): ClientCore;
  /** The last program of a client that has a session. It ends the session in good order. */
  close?(): Program<unknown>;
  readonly errorOf: ClassifyError;
  /** The codes of errors that mean a lost connection, and not a response of a node. */
  readonly unansweredErrors?: readonly string[];
}

/**
 * Each client uses async functions, and connects to one node by the address that the world gave it. Programs get the connection by an
 * `external` call whose value is a function of the connection.
 */
export interface ClientLibrary<Connection = unknown> {
  /** A `library` runs in the process of the harness. With `command`, each connection is a program of its own. */
  readonly kind: 'library' | 'command';
  /** Each connection is the harness's own HTTP client, so a workload may describe its operations as requests. */
  readonly speaksHttp?: true;
  open(node: NodeAddress, all: readonly NodeAddress[], site?: ClientSite): Promise<Connection>;
  /** Without it, a call goes on after its operation has timed out. */
  close?(connection: Connection): unknown;
  readonly errorOf: ClassifyError;
}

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

/** A running client that is a program of its own. */
export interface ClientProgram {
  /** Writes to its standard input. */
  write(text: string): void;
  endInput(): void;
  /** It has no effect after the end of the program. */
  kill(): void;
}

export interface ClientEvents {
  /** A line of the standard output. */
  line(text: string): void;
  /** A line of the standard error. */
  log(text: string): void;
  /** `how` is a signal, or an exit code as in `code 1`. */
  ended(how: string): void;
  /** The program could not be started. */
  failed(text: string): void;
}

/** What a world gives a client that is a program of its own. */
export interface ClientSite {
  /** No fault has begun, so the node is no excuse for silence. */
  readonly isOfSetup: boolean;
  /** Starts the program in the folder of the test file. */
  start(program: NodeProgram, events: ClientEvents): ClientProgram;
  print(line: string): void;
  /** Reports a mistake in the test. */
  problem(text: string): void;
}

interface WithClient {
  readonly client: ClientDriver;
}

export const usesLibrary = ({ client }: WithClient): boolean => client.kind !== 'core';

export const speaksHttp = ({ client }: WithClient): boolean =>
  client.kind !== 'core' && client.speaksHttp === true;

/** For the parts of a world that run only cores. */
export function coreDriverOf({ client }: WithClient): CoreDriver {
  assert(client.kind === 'core', 'the clients of the system are cores');
  return client;
}

export const unansweredErrorsOf = ({ client }: WithClient): readonly string[] =>
  client.kind === 'core' ? (client.unansweredErrors ?? []) : [];

/** The last program of a client. It makes no call if the client has no session. */
export function* endSession({ client }: WithClient): Program<unknown> {
  if (client.kind !== 'core' || client.close === undefined) return undefined;
  return yield* client.close();
}
