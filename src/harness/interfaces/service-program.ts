/** A service that is one program with one port. Its faults act on this, whether it is real or simulated. */
import type { Prng } from '../../base/prng.ts';
import type { Task } from '../../base/task.ts';
import type { MessageText } from '../messages/message-trace.ts';
import type { AcknowledgedWrite, Breaks, WriteWatch } from './breaks.ts';
import type { NodeProgram } from './node-program.ts';
import type { Done } from './primitives.ts';

export interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

/** The way from one node to the service. */
export interface ServiceLink {
  setCut(isCut: boolean): void;
  /** It applies to each direction. 0 ends it. */
  setDelay(delayMs: number): void;
  /** The returned function ends it. */
  breakConnections(breaks: Breaks): () => void;
  /** Present where the protocol of the service can be read. */
  watchWrites?(watch: WriteWatch): void;
  /** Measures the way there and back. The result is infinite after `silenceMs`. */
  roundTrip(silenceMs: number, done: (ms: number) => void): void;
}

export type ServiceChange =
  | { readonly action: 'power-loss' | 'start' | 'pause' | 'resume' }
  /** With `graceMs` it gets SIGTERM first, and so much time to end. */
  | { readonly action: 'kill'; readonly graceMs?: number };

export type Refusal = 'read-only' | 'cancel' | 'terminate' | 'full' | 'failover' | 'stall';

/** The commands of one fault that makes a living server answer with errors, or late. They reject if the server does not accept them. */
export interface RefusalCommands {
  /** A fault without `heal` resolves with what it has struck, or with undefined if it has found nothing. */
  start(): Promise<string | undefined>;
  /** The server has to restart before `start` takes effect. */
  readonly needsRestart?: true;
  /** The second step of a fault that needs a session or a commit of the nodes. It is repeated until it resolves with what it has caught. */
  catch?(): Promise<string | undefined>;
  heal?(): Promise<unknown>;
  /** For a fault with `heal`. It tries what the fault forbids, and resolves with the server's error if there is one. */
  trial?(): Promise<string | undefined>;
}

export type CommandsAt = (at: HostAndPort, prng: Prng) => RefusalCommands;

/** A server has only the faults for which it has commands. */
export type Refusals = Readonly<Partial<Record<Refusal, CommandsAt>>>;

/** An address that leads to one of several servers. Its link is the way from the other servers to that one. */
export interface MovableAddress
  extends HostAndPort,
    Pick<ServiceLink, 'setCut' | 'setDelay' | 'roundTrip'> {
  /** Open connections stay where they are. */
  moveTo(server: HostAndPort): void;
}

/** The replicas of a service, as its faults see them. */
export interface Replicas {
  /** The way from the replicas to the primary. */
  readonly link: Pick<ServiceLink, 'setDelay' | 'roundTrip'>;
  /** Cuts the replicas off for `lagMs`, kills the primary, and promotes a replica. Returns what it has done, for the report. */
  promote(lagMs: number, nodes: readonly number[], nowNs: number): Task<string>;
  /** Starts the old primary as a replica. */
  rejoin(): Task;
  /** Asks the servers: is there a primary, and does each other server follow it? */
  roles(): Task<{ readonly hasPrimary: boolean; readonly areAllFollowing: boolean }>;
}

/** A failover after which sessions of the nodes are on a standby. */
export interface Failover {
  /** Waits for an up-to-date standby. It throws if the settings of the server allow none. */
  prepare(): Task;
  /** Returns what it has done, or undefined if no session was affected. */
  start(nowNs: number): Task<string | undefined>;
  /** Asks the server that the nodes reach whether it is a standby. */
  isInEffect(): Task<boolean>;
  /** Afterwards new sessions reach the primary. */
  heal(): Task;
}

/** What the faults of a service need. */
export interface ServiceTarget {
  linkOf(node: number): ServiceLink;
  /** Calls back with the nodes whose links have carried something so far. `others` may have had other traffic with it, such as datagrams. */
  users(done: (nodes: readonly number[], others?: readonly number[]) => void): void;
  change(change: ServiceChange, done: Done): void;
  /** Present if the links of a stopped service accept connections and end them, as a load balancer does. Now they refuse them. */
  refuse?(): void;
  /** Present if the harness can see the folder `data` of the service. */
  hasFiles?(): boolean;
  /** Why the last power loss could not have lost anything. */
  whyUnmet?(): string | undefined;
  isServing(done: (isServing: boolean) => void): void;
  isPaused(done: (isPaused: boolean) => void): void;
  /** If it has replicas, all other members act on its present primary. */
  readonly replicas?: Replicas | undefined;
  /** Present if Umpire can start a standby for it. */
  readonly failover?: Failover | undefined;
  /** Waits until its standbys have all that the primary has now. It gives up after a while, because another fault may be in the way. */
  catchUp?(): Task;
  /** Runs a function that talks to the server itself, without a link. */
  operate?<T>(
    run: (at: HostAndPort) => Promise<T>,
    done: (answer: { readonly value: T } | { readonly error: unknown }) => void,
  ): void;
}

export interface Orphan {
  readonly holdsLocks: boolean;
}

/** A service that the harness starts, and whose addresses it gives to the nodes. */
export interface ServiceProgram extends ServiceTarget, HostAndPort {
  linkOf(node: number): ServiceLink & HostAndPort;
  failure(): string | undefined;
  /** Present for real nodes. It holds new connections until each node has one, for at most `limitMs`. The returned function ends that. */
  gather?(limitMs: number): () => void;
  /** The sessions that the server still keeps for nodes that have lost their power. */
  orphans?(): readonly Orphan[];
}

/** Reads the next bytes of one connection. `texts` has the messages that end in them. `holdsLocks` describes its session afterwards. */
export type ReadChunk = (
  bytes: Uint8Array,
  isRequest: boolean,
) => {
  readonly texts: readonly MessageText[];
  readonly write: AcknowledgedWrite;
  readonly holdsLocks: boolean;
};

/** If this variable is set, a command has to replace itself by its server, with the value in LD_PRELOAD. */
export const PRELOAD = 'UMPIRE_PRELOAD';

/** A real server that runs on the simulated clock. */
export interface SteppedProgram {
  readonly port: number;
  /** This shell script prints the version in its last line, or fails with the reason. */
  readonly versionScript: string;
  /** This shell script fills the folder `data`. Its result is kept for all runs of the same version. */
  readonly installScript?: string;
  /** The server shuts down at this signal. */
  readonly stopSignal: 'SIGTERM' | 'SIGINT';
  program(self: HostAndPort): NodeProgram;
  reader(): ReadChunk;
  /** This shell script opens a copy of the folder `data` beside it. */
  openScript?(): string;
  /** Rejects while the server does not serve. */
  ping?(at: HostAndPort): Promise<unknown>;
  /** Identifies the data of `prepare` that is not in the test file, so that a replay can name a difference. */
  dataVersion?(): string | undefined;
  /** Runs once, before the nodes start. */
  prepare?(at: HostAndPort): Promise<unknown>;
}
