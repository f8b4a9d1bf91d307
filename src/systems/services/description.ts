/** What `service`, `postgres` and `redis` each say about their server. */

import { randomBytes } from 'node:crypto';
import type { Write } from '../../harness/interfaces/breaks.ts';
import type { QueryResult } from '../../harness/interfaces/invariant.ts';
import type {
  HostAndPort,
  Orphan,
  ReadChunk,
  Refusals,
  SteppedProgram,
} from '../../harness/interfaces/service-program.ts';
import type { MessageText } from '../../harness/messages/message-trace.ts';
import { describeMessage, narrateAny } from '../../harness/messages/narrator.ts';
import { type Parser, StreamParser } from '../../harness/messages/wire-tap/stream-parser.ts';

/** A real database has a password. A simulated one needs none, because nothing outside the simulation can reach it. */
export interface Login extends HostAndPort {
  readonly password?: string | undefined;
  /** Default: the server's own administrator. */
  readonly user?: string;
}

/** Receives what the parsers of one connection read. */
export interface Listener {
  message(text: string, fields?: object): void;
  /** The server has answered a request that is not certainly a read. Requests of one `kind` differ only in their values. */
  acknowledged(write: string, kind: string, isEmpty: boolean): void;
  /** Whether the session keeps locks while it waits for its client. */
  holds(hasLocks: boolean): void;
}

/** So many requests may wait for their replies, or have names. This bounds the memory of a connection. */
export const MOST_REQUESTS = 10_000;

/** The parser of replies returns if it can no longer match them with their requests. Any reply then counts as a write. */
export type Protocol = (listener: Listener) => readonly [requests: Parser, replies: Parser];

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
  allowStandby?(at: Login): Promise<unknown>;
  /** Makes a running server a replica. It drops its own data. */
  follow(at: Login, primary: HostAndPort): Promise<unknown>;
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

/** A program between the nodes and the primary. */
export interface Pooler {
  /** For a violation: what the pooler changes for the application. */
  readonly hint: string | undefined;
  /** `logins` is the result of `loginsOf`. */
  describe(primary: HostAndPort, logins: readonly string[]): Description;
  /** Lists the users of the server. */
  loginsOf(at: Login): Promise<readonly string[]>;
}

export type Description = Omit<ServiceDescription, 'image'>;

/** Without `ping`, its port has to accept connections. `port` is for where it has an address of its own. */
export interface ServiceDescription
  extends Pick<
    SteppedProgram,
    'port' | 'program' | 'ping' | 'prepare' | 'dataVersion' | 'openScript'
  > {
  readonly image: string | undefined;
  /** Present for a real server that can run on the simulated clock. Any other service is simulated as a node is. */
  readonly stepped?: Pick<SteppedProgram, 'versionScript' | 'installScript' | 'stopSignal'>;
  /** Present if the server's settings do not work on the simulated clock. */
  readonly whyNotSimulated?: string | undefined;
  readonly protocol?: Protocol;
  readonly refusals?: Refusals;
  /** The script of `Watchdog` that removes the shared memory of a killed server. */
  readonly removeSharedMemory?: string;
  /** See `UsedService`. */
  readonly variable?: string;
  /** Present if the server takes SQL. It returns the function that runs the queries of one run. */
  queries?(): (at: Login, sql: string) => Promise<QueryResult>;
  /** Makes the password of a real run. */
  makePassword?(): string | undefined;
  /** How long a connection is idle before the server sends a keep-alive probe. */
  keepAliveMs?(at: Login): Promise<number | undefined>;
  /** The note of a run at whose end these sessions are in the way of others. */
  orphanNote?(orphans: readonly Orphan[]): string | undefined;
  /** The note of a run that has killed the server, if Umpire has made it more durable than it is by default. */
  readonly durabilityNote?: string | undefined;
  readonly replication?: Replication | undefined;
  readonly pooler?: Pooler | undefined;
  urlOf(at: Login): string;
}

export const randomPassword = (): string => randomBytes(16).toString('hex');

/** The beginning of an `openScript`. The server works on a copy, so that the kept data stays as it is. */
export const COPY_DATA = `copy=$(mktemp -d)
trap 'stop >/dev/null 2>&1 || :; rm -rf "$copy"' EXIT
trap exit HUP INT TERM
cp -R "$(dirname "$0")/data" "$copy/data"`;

/** Undefined for a user's own service. */
export function steppedOf(description: Description): SteppedProgram | undefined {
  const { stepped, protocol } = description;
  return stepped && { ...description, ...stepped, reader: () => readerOf(protocol) };
}

/** Follows one connection. */
export function readerOf(protocol: Protocol | undefined): ReadChunk {
  const texts: MessageText[] = [];
  const writes: Write[] = [];
  let holdsLocks = false;
  const parsers = protocol?.({
    holds(hasLocks): void {
      holdsLocks = hasLocks;
    },
    message: (text, fields) => texts.push(describeMessage(text, fields)),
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
    if (parsers === undefined) texts.push(describeMessage(narrateAny(bytes, isRequest).join()));
    else parsers[isRequest ? 0 : 1]?.push(bytes);
    const write = writes.splice(0)[0] ?? (parsers?.[1]?.hasEnded === false ? false : undefined);
    return { texts: texts.splice(0), write, holdsLocks };
  };
}
