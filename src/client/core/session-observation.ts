/**
 * The messages between one session and its servers, in the order in which the client saw them: handshakes
 * and requests when they are sent, replies and watch events when they arrive. They are enough to check a
 * server against its contract. The waits of programs for their watches are among them, to check the client. Paths are those that programs see, without the client's chroot.
 */
import type { Disconnection } from '../../base/disconnection.ts';
import type { WatcherEvent } from '../../wire/client.ts';
import type { SessionId, Zxid } from '../../wire/zxid.ts';
import type { WatchFired, WatchHandle, ZkError, ZkReply, ZkRequest } from './program.ts';
import type { WatchBatch } from './watch-table.ts';

export type ObservedRequest =
  | Exclude<ZkRequest, { readonly op: 'addAuth' }>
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
      /** The time since the client dialed. */
      readonly dialMs?: number;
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
  /** The client sent credentials, or has logged in by SASL. */
  | { readonly type: 'identity'; readonly scheme: string; readonly auth: string }
  /** The newest answer has left a watch. */
  | { readonly type: 'watching'; readonly watch: WatchHandle }
  | {
      readonly type: 'awaited';
      readonly watch: WatchHandle;
      readonly fired: WatchFired | undefined;
    }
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
