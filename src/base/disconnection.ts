/** The end of a client's connection to a ZooKeeper server, as each side saw it. */

/** Programs branch on this code. The texts beside it are for people, and may be reworded. */
export type DisconnectionCause =
  /** The server or the network closed the connection, or refused it. */
  | 'closed'
  /** The server did not answer the dial, the handshake or the authentication in time. */
  | 'no-handshake'
  | 'server-silent'
  /** The server sent bytes that do not parse. */
  | 'protocol-broken'
  | 'out-of-order'
  /** The server has no leader, and another server has one. */
  | 'better-server'
  | 'session-ended'
  /** A stored journal does not say why. */
  | 'unknown';

export interface Disconnection {
  readonly cause: DisconnectionCause;
  /** How the server broke the protocol. */
  readonly complaint?: string;
  /** The client closed the connection, because its server did this: `is silent`. */
  readonly leftBecause?: string;
  /** The oldest request without an answer: `setData /a`. */
  readonly awaited?: string;
}

/** Why a server has closed a connection that its client still wanted. Its log has this code beside a sentence. */
export type DropCode =
  /** Another connection to this server has asked for the session. */
  | 'replaced'
  /** The session belongs to another server. */
  | 'moved'
  | 'session-ended'
  | 'client-silent'
  | 'stale-requests'
  | 'unread-replies'
  | 'bad-identity'
  /** A request is malformed, too large or not implemented. */
  | 'bad-request';
