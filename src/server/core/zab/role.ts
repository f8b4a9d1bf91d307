/** The role that the peer plays after an election, until the role ends. */

import type { ConnectionEvent, ConnectionId } from '../../../base/core.ts';
import type { RoleEndCode } from '../../../wire/protocol-event.ts';
import type { Holdings } from '../context/holdings.ts';
import type { DecidedTxn } from '../replica/replica.ts';

/** `successor`: the next leader, if it is known without an election: after a change of the members, or for a learner that comes back. */
export type EndRole = (
  code: RoleEndCode,
  reason: string,
  more?: { readonly successor?: number | undefined; readonly silentMs?: number },
) => void;

export interface Role {
  /**
   * The transactions that are logged but not applied, oldest first. Defined only in the broadcast phase: then
   * the tree has exactly the others, so memory can be kept when the role ends.
   */
  readonly unapplied: readonly DecidedTxn[] | undefined;
  readonly holdings: Holdings;
  start(): void;
  owns(connection: ConnectionId): boolean;
  /** A connection on the quorum port; only a leader listens there. */
  accepted(connection: ConnectionId): void;
  handle(event: ConnectionEvent): void;
  listenFailed(reason: string): void;
  /** Ends the role without a call of `onEnd`. */
  stop(): void;
}
