/** The seam of this server: that of every server core, with its own protocol events. */

import type { ServerEffect as AnyServerEffect } from '../../../base/server-core.ts';
import type { ProtocolEvent } from '../../../wire/protocol-event.ts';

export type {
  CommandAnswer,
  LogLevel,
  ServerEvent,
  ServerInput,
} from '../../../base/server-core.ts';

/** Codes of `halt` are upstream's ExitCode. */
export type ServerEffect = AnyServerEffect<ProtocolEvent>;

/** Listener names of `connection-accepted`. */
export const Listener = {
  client: 'client',
  /** For clients, with TLS. */
  secureClient: 'secure client',
  quorum: 'quorum',
  election: 'election',
} as const;

/** Names of the timers that send heartbeats to other servers. */
export const HeartbeatTimer = {
  leader: 'leader/tick',
  observerMaster: 'observer-master/tick',
} as const;
