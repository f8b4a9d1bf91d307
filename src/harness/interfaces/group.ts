/**
 * The servers of a service are nodes of the world, as those of the system are. They form a group, which takes the same injections and
 * probes. Each kind of world implements this once, for all services.
 */

import type { Core } from '../../base/core.ts';
import type { CommandAnswer, ServerEffect, ServerEvent } from '../../base/server-core.ts';
import type { Task } from '../../base/task.ts';
import type { MessageText } from '../messages/message-trace.ts';
import type { Narration } from '../messages/narrator.ts';
import type { AcknowledgedWrite } from './breaks.ts';
import type { HostName } from './host-name.ts';
import type { HostAndPort } from './node-address.ts';
import type { NodeProgram } from './node-program.ts';
import type { Injection, Primitives } from './primitives.ts';

export interface Group {
  /** For its servers, and for the links that lead to them. */
  readonly primitives: Primitives;
  serves(server: number): Task<boolean>;
  users(): Task<Users>;
  /** Why a fault of a disk has not affected its server. */
  whyUnmet?(injection: Injection): string | undefined;
  /** Undefined if the harness cannot see the folder `data` of the server. */
  hasFiles?(server: number): boolean | undefined;
  /** Present for real nodes. It holds new connections until each node has one, for at most `limitMs`. The returned function ends that. */
  gather?(limitMs: number): () => void;
  /** A real node loses its power, so it will not close its connections. */
  abandon?(node: number): void;
  /** Present if its calls pass through the harness only for the observer of the services. */
  stopFollowing?(): Task;
  /** Ends its servers and links. */
  stop?(): Promise<void>;
}

/** The system's nodes that have had traffic with a group so far. */
export interface Users {
  /** They have opened TCP connections to it. */
  readonly connected: readonly number[];
  /** They may have had other traffic with it, such as datagrams. */
  readonly others: readonly number[];
}

/** A group that its service fills with servers. */
export interface OpenGroup extends Group {
  /** For a service that runs inside the harness, and needs no servers of the world. */
  readonly place: /** `host` is an address of the harness that all nodes reach. */
    | { readonly kind: 'real'; readonly host: string }
    | { readonly kind: 'simulated'; readonly cores: CoreSite };
  /** The servers run after an injection of `start`. Each gets the addresses of the others. */
  addServers(names: readonly string[], kind: ServerKind): Task<readonly Server[]>;
  /** Adds a server that is a function of the harness. It takes only the faults of its links, and `call` then runs beside it. */
  addListener(name: string, kind: ListenerKind): Task<Server>;
  /** From their next start, these callers reach the address by a host name of the outside world. */
  addHostName(name: HostName, address: Address, callers: readonly number[]): Task;
  /** Each of the `callers` gets a link of its own to the address. The links have the faults of the server that it leads to. */
  addAddress(target: Server, callers: readonly number[]): Task<Address>;
  /** Runs a function that talks to the servers themselves. */
  call<T>(run: () => Promise<T>): Task<T>;
  /** The same for the function that gives a server its first data. Afterwards that data is durable. */
  fill(server: Server, run: () => Promise<unknown>): Task;
  /** The sessions that the servers still keep for nodes that have lost their power. */
  orphans(): readonly Orphan[];
}

export interface Server extends HostAndPort {
  readonly node: number;
  readonly name: string;
  /** The servers that were added together with it, as it reaches them. Default: at their own addresses. */
  readonly peers?: readonly HostAndPort[] | undefined;
}

/** The address at which the server of a link reaches a server, and the one at which the caller does. */
export interface AddressPair {
  readonly ofServer: HostAndPort;
  readonly ofCaller: HostAndPort;
}

/** Returns the bytes that one connection passes on instead of a chunk. It may keep the start of a message for later. */
export type Translate = (chunk: Buffer, isRequest: boolean) => Buffer;

export interface Address {
  /** Where one of its callers connects. */
  of(caller: number): HostAndPort;
  /** Open connections stay where they are. */
  moveTo(server: Server): void;
}

export interface Orphan {
  readonly holdsLocks: boolean;
}

/** How the servers of a service run. */
export interface ServerKind {
  /** A process on this host gets a free port instead. */
  readonly port: number;
  readonly image?: string | undefined;
  /** False for a helper, such as a pooler. It needs no mounted disk and no fake clock. */
  readonly takesFaults: boolean;
  /** `all` has the servers that were added together, as this one reaches them. */
  program(self: HostAndPort, all: readonly HostAndPort[]): NodeProgram;
  /** Rejects while the server does not serve. Default: its port has to accept connections. */
  readonly ping?: ((at: HostAndPort) => Promise<unknown>) | undefined;
  /** Reads its wall clock, in milliseconds since 1970. */
  readonly clock?: ((at: HostAndPort) => Promise<number>) | undefined;
  /** Present if its protocol is known. It is called for each connection. */
  readonly reader?: (() => ReadChunk) | undefined;
  /** Present if the servers tell their callers the addresses of servers. It is called for each connection through a link with an address of its own. */
  readonly translator?: ((pairs: readonly AddressPair[]) => Translate) | undefined;
  /** How long a connection is idle before the server sends a keep-alive probe. */
  readonly keepAliveMs?: ((at: HostAndPort) => Promise<number | undefined>) | undefined;
  /** Returns a shell script that opens a copy of the folder `data` beside it. */
  readonly openScript?: (() => string) | undefined;
  /** The script of `Watchdog` that removes the shared memory of a killed server. */
  readonly removeSharedMemory?: string | undefined;
  /** Present for a database. Any other server is simulated as a node of the system is. */
  readonly stepped?: SteppedServer | undefined;
}

/** How a server runs that is a function of the harness. */
export interface ListenerKind {
  /** On this host it gets port 0 instead. */
  readonly port: number;
  readonly reader: () => ReadChunk;
  listen(at: HostAndPort): Promise<Listening>;
}

export interface Listening {
  readonly port: number;
  close(): void;
}

/** What a database needs to run on the simulated clock. */
export interface SteppedServer {
  /** This shell script prints the version in its last line, or fails with the reason. */
  readonly versionScript: string;
  /** This shell script fills the folder `data`. Its result is kept for all runs of the same version. */
  readonly installScript?: string;
  /** The server shuts down at this signal. */
  readonly stopSignal: 'SIGTERM' | 'SIGINT';
  /** Identifies the first data that is not in the test file, so that a replay can name a difference. */
  dataVersion?(): string | undefined;
}

/** If this variable is set, the command of a `SteppedServer` has to replace itself by its server, with the value in LD_PRELOAD. */
export const PRELOAD = 'UMPIRE_PRELOAD';

/** Reads the next bytes of one connection. */
export type ReadChunk = (bytes: Uint8Array, isRequest: boolean) => Reading;

export interface Reading {
  /** The messages that end in these bytes. */
  readonly texts: readonly MessageText[];
  /** The same messages, before long texts are cut. */
  readonly wholeTexts: readonly string[];
  readonly write: AcknowledgedWrite;
  /** Describes the session after these bytes. */
  readonly holdsLocks: boolean;
  /** No earlier request waits for a reply any more. */
  readonly isSettled: boolean;
}

/** For bytes that no protocol explains. */
export const plainReading = (texts: readonly MessageText[]): Reading => ({
  texts,
  wholeTexts: [],
  write: undefined,
  holdsLocks: false,
  isSettled: false,
});

/** The part of a simulation in which a service runs as pure cores. */
export interface CoreSite {
  /** `onExit` is called if a core ends by itself. */
  addMachine(name: string, onExit: (reason: string) => void, narration?: Narration): CoreMachine;
  schedule(delayMs: number, action: () => void): void;
  /** The answer is empty if the connection was refused or closed, and undefined if it stayed silent. */
  askText(
    at: HostAndPort,
    text: string,
    timeoutMs: number,
    done: (answer: string | undefined) => void,
  ): void;
}

/** A simulated machine with a disk, which runs one core at a time. */
export interface CoreMachine {
  readonly host: string;
  /** Does nothing while a core runs. */
  start(core: Core<ServerEvent, ServerEffect>): void;
  kill(): void;
  ask(command: string, argument: string, done: (answer: CommandAnswer) => void): void;
}

/** The parameters of a cluster for which the real servers of a service get mounted disks, and fake clocks. */
export const diskSetting = (service: string): string => `${service}LosesPower`;
export const clockSetting = (service: string): string => `${service}MovesClock`;
