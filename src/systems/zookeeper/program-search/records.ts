/** What a run of a program leaves for its judge: each session as its program saw it, and the headers of its messages. */
import type { WatchFired } from '../../../client/core/program.ts';
import type { Call, ClientSetup } from './program.ts';

/** One connection. */
export interface Link {
  /** The zxid at which its server has set the session's watches again. */
  restoredAt?: number;
}

/** One call that a program has made. */
export interface Made extends Call {
  /** The call as source text. */
  readonly text: () => string;
  /** No write that any client had been told of when this call began has a later zxid. */
  readonly newestAcknowledged: number;
  /** True from the abort of its signal on. */
  readonly isAborted: () => boolean;
  /** Present once its request is on the wire. `ids` are the identities that the program had added before. */
  sent?: { readonly link: Link; readonly xid: number; readonly ids: readonly string[] };
  /** Present once a server has sent the reply. */
  reply?: { readonly zxid: number; readonly sizeBytes: number };
}

export type Outcome = { readonly value: unknown } | { readonly error: unknown };

export type Seen =
  /** `state` is that of the client when the promise settled. */
  | {
      readonly type: 'answer';
      readonly call: Made;
      readonly outcome: Outcome;
      readonly state: string;
      readonly isAborted: boolean;
    }
  | {
      readonly type: 'event';
      readonly call: Made;
      readonly event: WatchFired;
      readonly isAborted: boolean;
    }
  | { readonly type: 'connected'; readonly link: Link }
  /** The session has expired, or the program has begun to close it. */
  | { readonly type: 'ended' };

export interface Session {
  readonly client: string;
  readonly address: string;
  readonly setup: ClientSetup;
  /** 0 until a server has granted it. */
  id: bigint;
  /** All identities that the program has added. */
  readonly ids: string[];
  /** The calls whose requests were sent, in that order. */
  readonly sent: Made[];
  readonly seen: Seen[];
  /** True if its client was without a network for so long that it may have expired. */
  mayExpire: boolean;
  /** The connection of its last handshake. That moves the session, also if the client never sees the answer. */
  lastLink?: Link;
}

/** The path that servers see. A chroot changes only a path that names a node below it. */
export function fullPath(
  { setup: { chroot } }: Session,
  path: string,
  isSequential = false,
): string {
  if (!isSequential && (path === '' || path === '/')) return chroot || path;
  return path.startsWith('/') ? chroot + path : path;
}

export const shortPath = ({ setup: { chroot } }: Session, path: string): string =>
  path.startsWith('/') ? path.slice(chroot.length) || '/' : path;
