/**
 * The journal of ZooKeeper sessions: all messages between clients and servers, in one order, as the clients saw
 * them. Any harness that controls the clients can write it, with one line per record in `sessions.ndjson`. The
 * order of the records is the order of real time: a request is recorded before it is sent, and a reply after it has
 * arrived. The journal may also say which events the watches of a client reported to its programs.
 *
 * Zxids are plain numbers, exact up to epoch 2 097 151, and hex text in JSON. Sessions are named by their hex id.
 * Data is text with one character per byte.
 */
import type { Disconnection } from '../../../../base/disconnection.ts';
import type { PlainAcl } from '../acl.ts';
import type { NodeStat, PlainWrite } from '../plain-tree.ts';

export type { NodeStat, PlainWrite };

/**
 * Version 2 has every request, with whole ACLs, TTLs and the clients' identities. A journal of version 1 may lack these. So it
 * does not show whether a client may read a node, or whether a server may delete it. Version 3 has digests instead of passwords.
 */
export const JOURNAL_VERSION = 3;

/** One run of one client. It uses one session at a time, and one connection at a time. */
interface Seen {
  readonly client: string;
  /** Nanoseconds on the harness's monotonic clock. */
  readonly time: number;
}

/** The second session of client 4 has the label `client/4/1`. */
export const clientText = (label: string): string =>
  label.replace(/^client\/(\d+)\/\d+$/, 'client $1');

export type WatchedRead = {
  readonly op: 'exists' | 'getData' | 'getChildren';
  readonly path: string;
  /** True if the read sets a one-shot watch. */
  readonly watch: boolean;
};

export interface AddWatch {
  readonly op: 'addWatch';
  readonly path: string;
  readonly mode: 'persistent' | 'recursive';
}

/** Removes this connection's watches of one node: all, or those of one kind. */
export interface RemoveWatches {
  readonly op: 'removeWatches';
  readonly path: string;
  readonly type: 'children' | 'data' | 'any' | 'persistent' | 'persistentRecursive';
}

export interface SetWatches {
  readonly op: 'setWatches';
  readonly relativeZxid: number;
  readonly data: readonly string[];
  readonly exist: readonly string[];
  readonly child: readonly string[];
  readonly persistent?: readonly string[];
  readonly recursive?: readonly string[];
}

export type JournalRequest =
  | PlainWrite
  | { readonly op: 'multi'; readonly operations: readonly PlainWrite[] }
  | WatchedRead
  | {
      readonly op: 'sync' | 'getAcl' | 'getAllChildrenNumber' | 'getEphemerals';
      readonly path: string;
    }
  | { readonly op: 'whoAmI' | 'getConfig' | 'reconfig' }
  | AddWatch
  | RemoveWatches
  | SetWatches
  | { readonly op: 'close' }
  | { readonly op: 'ping' };

/** One result of a multi. */
export interface MultiPart {
  /** `Ok` for the parts before the part that failed. */
  readonly error?: string;
  readonly path?: string;
  readonly stat?: NodeStat;
}

export interface JournalReply {
  /** Name in the protocol's error table. */
  readonly error?: string;
  readonly path?: string;
  readonly data?: string | null;
  readonly stat?: NodeStat;
  readonly children?: readonly string[];
  readonly results?: readonly MultiPart[];
  readonly acl?: PlainAcl;
  /** Of getAllChildrenNumber. */
  readonly count?: number;
  /** Of whoAmI, each as `scheme:user`. */
  readonly users?: readonly string[];
}

export type WatchEventName =
  'nodeCreated' | 'nodeDeleted' | 'nodeDataChanged' | 'nodeChildrenChanged';

/** A server keeps watches in two tables. Returns true if this event fires a watch in that table. */
export function isHeardBy(table: 'data' | 'child', event: WatchEventName): boolean {
  if (event === 'nodeDeleted') return true;
  return (event === 'nodeChildrenChanged') === (table === 'child');
}

export type JournalRecord = Seen &
  (
    | {
        /** The client sent a handshake; `session` is empty for a new session. */
        readonly type: 'connecting';
        /** The version of the journal. Default: 1 */
        readonly v?: number;
        readonly session: string;
        readonly lastZxidSeen: number;
        readonly node?: number;
        /** The session timeout that the client wants. */
        readonly askedMs?: number;
        /** The time since the client dialed. The server may have had the connection for so long. */
        readonly dialMs?: number;
      }
    | {
        readonly type: 'connected';
        readonly session: string;
        readonly timeoutMs: number;
        /** The server has no leader. Only this server knows the session. */
        readonly isReadOnly?: true;
      }
    /** The server does not know the session any more. */
    | { readonly type: 'refused'; readonly session: string }
    | ({ readonly type: 'disconnected' } & Disconnection)
    | {
        /** The client presented an identity, which counts for the later requests of this connection. */
        readonly type: 'identity';
        readonly scheme: string;
        /** For `sasl` it is the user. For `digest` it is the first of `digestIds`, or without those `user:password`. */
        readonly auth: string;
        /** The ids under which servers know the user if their digests are SHA-1, SHA-256 and SHA-512. */
        readonly digestIds?: readonly string[];
      }
    /** The client's newest reply has left a watch. No other watch of this client has its number. */
    | { readonly type: 'watching'; readonly watch: number }
    | {
        /** A program has waited for a watch. Without `event`, the watch had nothing to report. */
        readonly type: 'awaited';
        readonly watch: number;
        readonly event?: WatchEventName | 'watchRemoved' | 'eventsMissed' | 'session';
        readonly path?: string;
      }
    | { readonly type: 'request'; readonly xid: number; readonly request: JournalRequest }
    | {
        readonly type: 'reply';
        readonly xid: number;
        /** Zxid in the reply's header. */
        readonly zxid: number;
        readonly reply: JournalReply;
      }
    | {
        readonly type: 'event';
        readonly event: WatchEventName;
        readonly path: string;
        /** Zxid in the event's header: the change's own zxid, or -1 if the server does not send it. */
        readonly zxid: number;
      }
  );

/** The log of the tested servers, as far as they still have it. It resolves writes without an answer. */
export interface SuspectLog {
  readonly txns: readonly LoggedWrite[];
  /**
   * True if the log is complete: no snapshot has replaced a part of it. Then a write that is not in it did
   * not happen.
   */
  readonly isWhole: boolean;
}

export interface LoggedWrite {
  readonly zxid: number;
  readonly session: string;
  /** The xid of the request; 0 where the server itself made it. */
  readonly xid: number;
  /** `createSession`, `closeSession`, an operation of a client, or `error` where that was refused. */
  readonly op: string;
  /** The nodes that it wrote, by their final names, if the log has them. */
  readonly paths?: readonly string[];
  /** False if the transaction is on some disk but was perhaps never committed. */
  readonly isCertain: boolean;
}

/** The journal breaks its own rules, so it cannot be used as evidence. */
export class JournalError extends Error {
  override readonly name = 'JournalError';
  /** Counted from 0. */
  readonly record: number;
  constructor(record: number, why: string) {
    super(`journal record ${record}: ${why}`);
    this.record = record;
  }
}
