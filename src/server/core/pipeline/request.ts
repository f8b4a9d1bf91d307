/**
 * A request in the pipeline, and the kind of its operation, which decides how it is handled.
 * Upstream: Request, ZooKeeperServer.processPacket.
 */
import type { ConnectionId } from '../../../base/core.ts';
import { type Id, OpCode, operationOf, type RequestKind } from '../../../wire/client.ts';

/** Where a request entered this server. */
export type Origin =
  | { readonly kind: 'local'; readonly connection: ConnectionId }
  /** Forwarded by a learner to its leader. */
  | { readonly kind: 'learner'; readonly sid: number }
  /** Made by the server itself: expired sessions, empty containers. */
  | { readonly kind: 'internal' };

export interface Request {
  readonly origin: Origin;
  readonly sessionId: bigint;
  readonly cxid: number;
  readonly type: number;
  /** The request without its header. */
  readonly body: Uint8Array;
  readonly authinfo: readonly Id[];
  /** Of a deletion by the server itself. It is asked when the request is decided, which a reconfiguration can delay. */
  readonly isStillDue?: () => boolean;
}

const listReads: ReadonlySet<number> = new Set([
  OpCode.getChildren,
  OpCode.getChildren2,
  OpCode.getEphemerals,
  OpCode.multiRead,
]);

/** Whether the reply is large without sharing its bytes with the tree. */
export const isListRead = (type: number): boolean => listReads.has(type);

/**
 * The kind of a request. Two operations are refused, depending on where the request comes from:
 * - Creating a session: only servers do that.
 * - deleteContainer, except from the leader itself. An Apache follower forwards its client's
 *   deleteContainer, and that is refused too.
 *
 * Without an origin, the strict rules for clients apply.
 */
export function requestKind(type: number, origin: Origin['kind'] = 'local'): RequestKind {
  if (type === OpCode.createSession && origin === 'local') return 'refused';
  if (type === OpCode.deleteContainer && origin !== 'internal') return 'refused';
  return operationOf(type)?.kind ?? 'refused';
}
