/**
 * The messages between one session and its servers, in the order in which the client saw them: handshakes
 * and requests when they are sent, replies and watch events when they arrive. They are enough to check a
 * server against its contract. Paths are those that programs see, without the client's chroot.
 */
import type { Disconnection } from '../../base/disconnection.ts';
import type { SessionId, Zxid } from '../../base/zxid.ts';
import type { WatcherEvent } from '../../wire/client.ts';
import type {
  AccessRequest,
  AdministrationRequest,
  ZkError,
  ZkReply,
  ZkRequest,
} from './program.ts';
import type { WatchBatch } from './watch-table.ts';

/** Requests for access control are left out, because the contract does not include identities. */
type PlainRequest =
  | Exclude<ZkRequest, AccessRequest | AdministrationRequest>
  | Extract<AdministrationRequest, { readonly op: 'removeWatches' }>;
export type ObservedRequest =
  | PlainRequest
  | { readonly op: 'ping' }
  | ({ readonly op: 'setWatches'; readonly relativeZxid: bigint } & WatchBatch);

export type SessionObservation =
  /** A handshake left. `sessionId` is 0 for a new session. */
  | {
      readonly type: 'connecting';
      readonly sessionId: SessionId;
      readonly lastZxidSeen: bigint;
      readonly timeoutMs: number;
      readonly server: number | undefined;
    }
  | {
      readonly type: 'connected';
      readonly sessionId: SessionId;
      readonly timeoutMs: number;
      /** The server has no leader, and the session ends with the connection. */
      readonly isReadOnly?: true;
    }
  /** The server does not know the session any more. */
  | { readonly type: 'refused'; readonly sessionId: SessionId }
  | ({ readonly type: 'disconnected' } & Disconnection)
  | { readonly type: 'requested'; readonly xid: number; readonly request: ObservedRequest }
  | {
      readonly type: 'answered';
      readonly xid: number;
      readonly zxid: Zxid;
      /** Undefined if the reply was not decoded: for pings, setWatches, and replies without a waiting request. */
      readonly answer: ZkReply | ZkError | undefined;
    }
  | { readonly type: 'notified'; readonly zxid: Zxid; readonly event: WatcherEvent };

export type SessionObserver = (observation: SessionObservation) => void;

const observed: Readonly<Record<PlainRequest['op'], true>> = {
  create: true,
  delete: true,
  exists: true,
  getData: true,
  setData: true,
  getChildren: true,
  sync: true,
  multi: true,
  addWatch: true,
  removeWatches: true,
  close: true,
};

export function isObserved(request: ZkRequest): request is PlainRequest {
  return request.op in observed;
}
