/**
 * The calls, replies and errors that ZooKeeper adds to programs.
 *
 *   function* increment(zk: Zk): Program<number> {
 *     const { data, stat } = yield* zk.getData('/counter');
 *     ...
 *   }
 */
import { StacklessError } from '../../base/stackless-error.ts';
import type {
  Acl,
  AddWatchMode,
  ClientInfo,
  MultiOperation,
  MultiResult,
  Stat,
  WatcherType,
} from '../../wire/client.ts';
import type { ErrorName } from '../../wire/error-code.ts';
import type { Zxid } from '../../wire/zxid.ts';

export type CreateModeName =
  | 'persistent'
  | 'ephemeral'
  | 'persistentSequential'
  | 'ephemeralSequential'
  /** The server deletes it some time after its last child was deleted. */
  | 'container';
/** `persistent`: changes of the node and of its list of children. `persistentRecursive`: of all nodes from it down. */
export type WatchMode = keyof typeof AddWatchMode;
/** The watches of a node that `removeWatches` removes. Servers before 3.9 know only the first three. */
export type WatchType = keyof typeof WatcherType;

/** A ZooKeeper operation. `watch: true` leaves a one-shot watch; the answer carries its handle. */
export type ZkRequest =
  | {
      readonly op: 'create';
      readonly path: string;
      readonly data: Uint8Array | null;
      readonly mode: CreateModeName;
      /** The server deletes a persistent node after this time without a change and without children. */
      readonly ttlMs?: number;
      readonly acl?: readonly Acl[];
    }
  | { readonly op: 'delete'; readonly path: string; readonly version: number }
  | { readonly op: 'exists'; readonly path: string; readonly watch?: boolean }
  | { readonly op: 'getData'; readonly path: string; readonly watch?: boolean }
  | {
      readonly op: 'setData';
      readonly path: string;
      readonly data: Uint8Array | null;
      readonly version: number;
    }
  | { readonly op: 'getChildren'; readonly path: string; readonly watch?: boolean }
  | { readonly op: 'sync'; readonly path: string }
  | { readonly op: 'multi'; readonly operations: readonly MultiOperation[] }
  | { readonly op: 'addWatch'; readonly path: string; readonly mode: WatchMode }
  | AccessRequest
  | AdministrationRequest
  /** Ends the session. */
  | { readonly op: 'close' };

/** Requests for access control. `addAuth` adds an identity to the session's connection, and to each later one. */
export type AccessRequest =
  | { readonly op: 'getAcl'; readonly path: string }
  | {
      readonly op: 'setAcl';
      readonly path: string;
      readonly acl: readonly Acl[];
      readonly version: number;
    }
  | { readonly op: 'addAuth'; readonly scheme: string; readonly auth: Uint8Array };

/** Requests that no recipe needs. */
export type AdministrationRequest =
  | { readonly op: 'removeWatches'; readonly path: string; readonly type: WatchType }
  | { readonly op: 'getEphemerals'; readonly path: string }
  | { readonly op: 'getAllChildrenNumber'; readonly path: string }
  | { readonly op: 'whoAmI' }
  /** Reads the ensemble's configuration, which a chroot does not hide. */
  | { readonly op: 'getConfig' }
  | ({ readonly op: 'reconfig' } & ConfigChange);

/** A change of the ensemble's members: `joining` and `leaving`, or all `members`. */
export interface ConfigChange {
  /** Such as `server.4=zk4:2888:3888;2181`, separated by commas. */
  readonly joining?: string;
  /** Ids of servers, separated by commas. */
  readonly leaving?: string;
  readonly members?: string;
  /** The change fails with BadVersion if the configuration has another version (hexadecimal in its text). */
  readonly version?: bigint;
}

/** A watch of this client, unique within it; undefined fields are those the operation does not have. */
export type WatchHandle = number & { readonly __brand: 'watch' };

/** The answer to a request that succeeded. `zxid` is that of the reply header. */
export interface ZkReply {
  readonly zxid: Zxid;
  readonly path?: string;
  readonly data?: Uint8Array | null;
  /** Null from `exists` on a missing node. */
  readonly stat?: Stat | null;
  readonly children?: readonly string[];
  readonly acl?: readonly Acl[];
  readonly results?: readonly MultiResult[];
  /** From `getAllChildrenNumber`. */
  readonly totalNumber?: number;
  /** From `whoAmI`. */
  readonly clientInfo?: readonly ClientInfo[];
  readonly watch?: WatchHandle;
  /** sid of the host-list entry that answered, where the driver knows it. */
  readonly server?: number;
}

/**
 * The error that programs catch. `definite` means that the operation certainly did not happen. It always
 * has the value from the protocol's error table. So ConnectionLoss and SessionExpired are never definite,
 * even if this client knows that the request was not sent yet.
 */
export class ZkError extends StacklessError {
  override readonly name: string = 'ZkError';
  readonly code: ErrorName;
  readonly definite: boolean;
  readonly path: string | undefined;
  readonly zxid: Zxid | undefined;
  constructor(
    code: ErrorName,
    definite: boolean,
    details: { path?: string; zxid?: Zxid; message?: string } = {},
  ) {
    super(details.message ?? messageOf(code, details.path));
    this.code = code;
    this.definite = definite;
    this.path = details.path;
    this.zxid = details.zxid;
  }
}

function messageOf(code: ErrorName, path: string | undefined): string {
  if (path === undefined) return code;
  const isRelative = code === 'BadArguments' && !path.startsWith('/');
  return `${code} for ${path}${isRelative ? ': a path begins with /' : ''}`;
}

/**
 * Thrown into a program that is cancelled, so that its `finally` blocks clean up. Let it pass. The `return` of generators is
 * not enough: if an inner program still makes calls then, the outer one goes on as if the inner one had simply ended.
 */
export class CancelledError extends StacklessError {
  override readonly name = 'CancelledError';
}

/**
 * A request or a reply exceeds a size limit. A second try would fail too, so the request is not repeated.
 * `limitBytes` is known if it is a limit of this client. If it is a limit of a server, it is undefined and
 * the error is not definite, because servers close the connection without a reason.
 */
export class TooLargeError extends ZkError {
  override readonly name = 'TooLargeError';
  readonly sizeBytes: number;
  readonly limitBytes: number | undefined;
  constructor(
    message: string,
    details: { path?: string | undefined; sizeBytes: number; limitBytes?: number },
  ) {
    const { path, sizeBytes, limitBytes } = details;
    const text = path === undefined ? message : `${path}: ${message}`;
    super('MarshallingError', limitBytes !== undefined, {
      message: text,
      ...(path === undefined ? {} : { path }),
    });
    this.sizeBytes = sizeBytes;
    this.limitBytes = limitBytes;
  }
}

/** The event that a watch delivers. */
export interface WatchFired {
  readonly type:
    | 'nodeCreated'
    | 'nodeDeleted'
    | 'nodeDataChanged'
    | 'nodeChildrenChanged'
    /** The session has ended, and the watch with it. */
    | 'session'
    /** `removeWatches` has ended the watch. */
    | 'watchRemoved'
    /**
     * Only from persistent watches: events may be missing, because the connection was lost for a while. The watch
     * is set again. So a state that is read now is kept up to date.
     */
    | 'eventsMissed';
  readonly path: string;
}

export interface SaslUser {
  readonly user: string;
  readonly password: string;
}

declare module '../../program/program.ts' {
  interface Calls {
    request: { readonly call: 'request'; readonly request: ZkRequest };
    /**
     * Sends the requests without waiting for answers in between. Resumes with an array of an answer or a ZkError for each,
     * in the same order, when all are answered.
     */
    pipeline: { readonly call: 'pipeline'; readonly requests: readonly ZkRequest[] };
    /** Resumes with the next WatchFired; undefined after `timeoutMs`, which is at once for 0. */
    awaitWatch: {
      readonly call: 'await-watch';
      readonly watch: WatchHandle;
      readonly timeoutMs?: number;
    };
  }

  interface ClientOptions {
    /** Largest request; 1,048,575 by default, as servers accept unless their jute.maxbuffer says otherwise. */
    readonly maxRequestBytes?: number;
    /** Largest reply; 16 MiB by default. */
    readonly maxReplyBytes?: number;
    /** The node that programs see as `/`; the root by default. */
    readonly chroot?: string;
    /** The client authenticates by SASL (DIGEST-MD5) on each connection, before anything else. */
    readonly sasl?: SaslUser;
    /** The client also connects to servers that have no leader, and looks for a better one meanwhile. */
    readonly canBeReadOnly?: boolean;
    /** Requests stay queued while this many sent bytes are not yet drained; 1 MiB by default. */
    readonly highWaterBytes?: number | undefined;
    /** Characters of the paths in one request that sets watches again; 131,072 by default. */
    readonly watchBatchCharacters?: number | undefined;
  }
}

// Code that imports these types from this file sees ZooKeeper's calls and options in them.
export type {
  ClientCall,
  ClientEffect,
  ClientEvent,
  ClientInput,
  ClientOptions,
  Host,
  Program,
  ProgramId,
  ProgramOutcome,
  SessionView,
} from '../../program/program.ts';
