/** What `service`, `postgres` and `redis` each say about their server. */

import { randomBytes } from 'node:crypto';
import type { Prng } from '../../base/prng.ts';
import { messageOf } from '../../base/thrown.ts';
import type { Write } from '../../harness/interfaces/breaks.ts';
import {
  type Orphan,
  plainReading,
  type ReadChunk,
  type ServerKind,
  type SteppedServer,
  type Translate,
} from '../../harness/interfaces/group.ts';
import type { QueryResult } from '../../harness/interfaces/invariant.ts';
import type { HostAndPort } from '../../harness/interfaces/node-address.ts';
import type { NodeProgram } from '../../harness/interfaces/node-program.ts';
import type { Connection, Queries } from '../../harness/interfaces/running-service.ts';
import type { CallMeaning } from '../../harness/interfaces/service-calls.ts';
import type { MessageText } from '../../harness/messages/message-trace.ts';
import { describeMessage } from '../../harness/messages/narrator.ts';
import { type Parser, StreamParser } from '../../harness/messages/wire-tap/stream-parser.ts';

/** The address of one server of a service. */
export interface ServerAddress {
  readonly host: string;
  readonly port: number;
}

/** A real database has a password. A simulated one needs none, because nothing outside the simulation can reach it. */
export interface Login extends ServerAddress {
  readonly password?: string | undefined;
  /** Default: the server's own administrator. */
  readonly user?: string;
}

/** Receives what the parsers of one connection read. */
export interface ProtocolListener {
  /** Adds a request or a reply to the messages in the report. */
  message(text: string, fields?: object): void;
  /**
   * Call it when the server has answered a request that may have written. Faults then aim at this reply. Requests of one `kind` differ
   * only in their values. `isEmpty` is true if the request has changed nothing.
   */
  acknowledged(write: string, kind: string, isEmpty: boolean): void;
  /** Says whether the session keeps locks while it waits for its client. */
  holds(hasLocks: boolean): void;
  /** Says that no request waits for a reply any more. You need it only if a request can have no reply, or several. */
  settled(): void;
}

/** The commands of a fault that makes a running server respond with errors, or late. They reject if the server does not accept them. */
export interface ErrorCommands {
  /**
   * Begins the fault, and resolves with a few words for the report, such as `has dropped all keys`. A fault without `heal` resolves with
   * `undefined` if it found nothing to affect, and is then tried again for a moment.
   */
  start(): Promise<string | undefined>;
  /** True if the server has to restart before `start` takes effect. */
  readonly needsRestart?: true;
  /** The second step of a fault that needs a session or a commit of the nodes. It is repeated until it resolves with what it has caught. */
  catch?(): Promise<string | undefined>;
  /** Ends the fault. */
  heal?(): Promise<unknown>;
  /** Required with `heal`, to verify the fault. It tries what the fault forbids, and resolves with the server's error if there is one. */
  trial?(): Promise<string | undefined>;
}

export type CommandsAt = (server: ServerAddress, random: Prng) => ErrorCommands;

/** The error faults of a server, by their names. */
export type Errors = Readonly<Partial<Record<string, CommandsAt>>>;

/** So many requests may wait for their replies, or have names. This bounds the memory of a connection. */
export const MOST_REQUESTS = 10_000;

/**
 * Returns two generators for one connection, which parse its requests and its replies. Each yields `{ take: n }` to get the next `n`
 * bytes, or `{ skip: n }`, or calls `yield* readLine()`. If the parser of replies returns, any later reply counts as a write.
 */
export type Protocol = (listener: ProtocolListener) => readonly [requests: Parser, replies: Parser];

/** What a server says about its role. Positions count the bytes of the log of changes. */
export interface ReplicationStatus {
  readonly role: 'primary' | 'following' | 'disconnected';
  /** Present if positions may begin again after a restart. They are comparable only if this is equal. */
  readonly history?: string;
  readonly received: number;
  /** Reads see the changes up to here. */
  readonly applied: number;
}

/** The commands that set up and change the roles of several servers. */
export interface Replication {
  /** With 0, a standby starts only for a failover. */
  readonly replicas: number;
  /** The fault that leaves sessions on a standby. */
  readonly fault: 'failover' | 'switchover';
  /** See `UsedService`. */
  readonly readVariable: string;
  /** Prepares a running primary for its first standby. It rejects if the settings allow none. */
  allowStandby?(at: Login): Promise<{ readonly needsRestart: boolean }>;
  /** Makes a running server a replica. It drops its own data. The server reaches its primary at `primary`, and the harness at `source`. */
  follow(at: Login, primary: HostAndPort, source: Login): Promise<unknown>;
  /** True if `follow` takes effect only with the next start. */
  readonly restartsToFollow: boolean;
  promote(at: Login): Promise<unknown>;
  statusOf(at: Login): Promise<ReplicationStatus>;
  /** Present if a primary keeps its sessions when it becomes a replica. Writes wait while they are held. */
  holdWrites?(at: Login, isHeld: boolean): Promise<unknown>;
  /** Both resolve with the number of the clients' sessions. */
  countSessions(at: Login): Promise<number>;
  endSessions(at: Login): Promise<number>;
  /** How to keep acknowledged writes in a failover. It is absent if the settings do that already. */
  readonly remedy: string | undefined;
}

/** What a database says whose servers elect their leader. */
export interface Election {
  /** The other servers replace a leader that they cannot reach within this time. */
  readonly withinMs: number;
  /** Returns the function that tells whether all other servers have what this leader has written until now. */
  followersOf(leader: Login): Promise<() => Promise<boolean>>;
  /** See `UsedService`. */
  readonly readVariable: string;
  readUrl(first: Login, all: readonly Login[]): string;
}

/** A program between the nodes and the primary. */
export interface Pooler {
  /** For a violation: what the pooler changes for the application. */
  readonly hint: string | undefined;
  /** `logins` is the result of `loginsOf`. */
  describe(primary: HostAndPort, logins: readonly string[]): Description;
  /** Lists the users of the server. */
  loginsOf(at: Login): Promise<readonly string[]>;
}

/** How the servers of a service run, and how Umpire talks to them. */
export interface ServerOptions {
  /**
   * Returns the command that runs a server, as for a node. It must listen on the host and port of `self`, and keep its state in `data`.
   * `all` has the addresses at which it reaches all `servers`.
   */
  program(self: ServerAddress, all: readonly ServerAddress[]): NodeProgram;
  /** The port in a container and in the simulation. A process on this host gets a free port instead. Default: 8000. */
  readonly port?: number;
  /** Returns `url` of `ServiceAccess`. `first` is the first of `all` servers. Default: `http://HOST:PORT`. */
  url?(first: ServerAddress, all: readonly ServerAddress[]): string;
  /** The environment variable in which a `command` or `processes` gets that URL, such as `CACHE_URL`. */
  readonly variable?: string;
  /** Rejects while the server does not serve. Default: its port has to accept connections. */
  ping?(server: ServerAddress): Promise<unknown>;
  /** Runs once, when all servers serve and before the nodes start. Use it to create a schema, or to form a cluster. */
  setup?(first: ServerAddress, all: readonly ServerAddress[]): Promise<unknown>;
  /** Reads the traffic of a connection. Reports then show its requests, and faults aim at its writes. */
  readonly protocol?: Protocol;
  /** Runs the text of an invariant on the leader, and resolves with its rows. */
  query?(server: ServerAddress, text: string): Promise<QueryResult>;
  /** Opens a direct connection to the leader for the function of an invariant. Default: a `client` with the method `query`. */
  connect?(server: ServerAddress): Promise<Connection>;
  /** Reads the server's wall clock, in milliseconds since 1970. Without it, only a simulated server gets clock faults. */
  clock?(server: ServerAddress): Promise<number>;
  /** The number of servers, up to 9. Default: 1. */
  readonly servers?: number;
  /** For several servers that elect a leader. Faults of a server then target the leader, and the run waits for a new one afterwards. */
  role?(server: ServerAddress): Promise<'leader' | 'follower' | undefined>;
}

/** What only the built-in databases say. */
export interface DatabaseDetails {
  /** Present for a real server that can run on the simulated clock. Any other service is simulated as a node is. */
  readonly stepped?: SteppedServer;
  /** Present if the server's settings do not work on the simulated clock. */
  readonly whyNotSimulated?: string | undefined;
  /** The same for a fake clock of a real server. */
  readonly whyNoFakeClock?: string | undefined;
  /** See `ServerKind`. */
  readonly removeSharedMemory?: string;
  openScript?(): string;
  keepAliveMs?(at: Login): Promise<number | undefined>;
  /** Runs the query of an invariant that is an object. Each element of the result is a row. */
  queryObject?(server: ServerAddress, query: object): Promise<readonly unknown[]>;
  /** See `Queries`. */
  readonly greatestKeyQuery?: string;
  /** See `Queries`. */
  readonly followChanges?: Queries['followChanges'];
  /** See `RunningService`. */
  meaningOf?(text: string): CallMeaning;
  /** Makes the password of a real run. */
  makePassword?(): string | undefined;
  /** The note of a run at whose end these sessions are in the way of others. */
  orphanNote?(orphans: readonly Orphan[]): string | undefined;
  /** The note of a run that has killed the server, if Umpire has made it more durable than it is by default. */
  readonly durabilityNote?: string | undefined;
  /** At the end of a run, it names the data that a query has asked for, but that never existed. */
  whyUnseen?(): string | undefined;
  /** Returns a hint if a fault of the server can undo this write although it is acknowledged. */
  weaknessOf?(write: Write): string | undefined;
  /** See `ServerKind`. */
  readonly translator?: ServerKind['translator'];
  /** Runs before `setup`. `peers` has all servers, as the first reaches them. */
  form?(first: Login, peers: readonly HostAndPort[]): Promise<unknown>;
  readonly election?: Election;
  readonly replication?: Replication | undefined;
  readonly pooler?: Pooler | undefined;
}

export interface Description extends ServerOptions, DatabaseDetails {
  readonly image?: string | undefined;
  readonly errors?: Errors;
}

export function urlOf({ url }: Description, at: Login, all: readonly Login[] = [at]): string {
  return url?.(at, all) ?? `http://${at.host}:${at.port}`;
}

/** Adds the password, if the service has one. */
export function loginAt({ host, port }: HostAndPort, password: string | undefined): Login {
  return { host, port, ...(password !== undefined && { password }) };
}

/** What a world needs to run the servers. `fail` gets the error of a `protocol`. */
export function serverKindOf(
  description: Description,
  password: string | undefined,
  takesFaults: boolean,
  fail: (why: string) => void,
): ServerKind {
  const { port = 8000, image, program, ping, clock, protocol, keepAliveMs } = description;
  const { openScript, removeSharedMemory, stepped, translator } = description;
  const login = (at: HostAndPort): Login => loginAt(at, password);
  return {
    port,
    image,
    takesFaults,
    program: (self, all) => program(login(self), all.map(login)),
    ping: ping && ((at) => ping(login(at))),
    clock: clock && ((at) => clock(login(at))),
    reader: protocol && (() => guardedReaderOf(protocol, fail)),
    translator: translator && ((pairs) => guardedTranslate(translator(pairs), fail)),
    keepAliveMs: keepAliveMs && ((at) => keepAliveMs(login(at))),
    openScript,
    removeSharedMemory,
    stepped,
  };
}

export const randomPassword = (): string => randomBytes(16).toString('hex');

/** The beginning of an `openScript`. The server works on a copy, so that the kept data stays as it is. */
export const COPY_DATA = `copy=$(mktemp -d)
trap 'stop >/dev/null 2>&1 || :; rm -rf "$copy"' EXIT
trap exit HUP INT TERM
cp -R "$(dirname "$0")/data" "$copy/data"`;

/** A parser runs inside the handlers of a connection, where nothing else would catch its error. */
export function guardedReaderOf(protocol: Protocol, fail: (why: string) => void): ReadChunk {
  let read: ReadChunk | undefined;
  return (bytes, isRequest) => {
    try {
      read ??= readerOf(protocol);
      return read(bytes, isRequest);
    } catch (error) {
      fail(`its \`protocol\` failed: ${messageOf(error)}`);
      read = () => plainReading([]);
      return read(bytes, isRequest);
    }
  };
}

function guardedTranslate(translate: Translate, fail: (why: string) => void): Translate {
  return (chunk, isRequest) => {
    try {
      return translate(chunk, isRequest);
    } catch (error) {
      fail(`a message on its link cannot be read: ${messageOf(error)}`);
      return chunk;
    }
  };
}

/** Follows one connection. */
export function readerOf(protocol: Protocol): ReadChunk {
  const texts: MessageText[] = [];
  const wholeTexts: string[] = [];
  const writes: Write[] = [];
  let holdsLocks = false;
  let isSettled = false;
  const parsers = protocol({
    holds(hasLocks): void {
      holdsLocks = hasLocks;
    },
    settled(): void {
      isSettled = true;
    },
    message(text, fields): void {
      texts.push(describeMessage(text, fields));
      wholeTexts.push(text);
    },
    acknowledged: (write, kind, isEmpty) => {
      // A write that seldom changes something, such as the attempt to take a lock, then has a kind of its own.
      writes.push({
        text: describeMessage(write).text,
        kind: isEmpty ? `${kind} (no change)` : kind,
        isEmpty,
      });
    },
  }).map((parser) => new StreamParser(parser));
  return (bytes, isRequest) => {
    isSettled = false;
    parsers[isRequest ? 0 : 1]?.push(bytes);
    const write = writes.splice(0)[0] ?? (parsers[1]?.hasEnded === false ? false : undefined);
    return {
      texts: texts.splice(0),
      wholeTexts: wholeTexts.splice(0),
      write,
      holdsLocks,
      isSettled,
    };
  };
}
