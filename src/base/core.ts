/**
 * The interface between a core, which decides, and the world, which acts. A core is a pure, synchronous
 * state machine. `step` takes one event and pushes effects. It never waits and is never re-entered. The
 * world carries out the effects in order and answers with further events. To drop a core object has the
 * same effect as `kill -9`.
 */
export interface Effects<Effect> {
  push(effect: Effect): void;
}

export interface Core<Event, Effect> {
  step(event: Event, effects: Effects<Effect>): void;
}

/**
 * Identifies one connection. An id is never reused, so that late events of a closed connection can be
 * ignored. A core chooses the ids of the connections that it dials (even numbers). The world chooses those
 * of accepted connections (odd numbers).
 */
export type ConnectionId = number & { readonly __brand: 'connection' };

/** Events by which the world reports on connections. Chunks are arbitrary pieces of the byte stream. */
export type ConnectionEvent =
  | {
      readonly type: 'connection-accepted';
      readonly connection: ConnectionId;
      readonly listener: string;
      /** `host:port` of the other end. */
      readonly remote: string;
      /** The name in the certificate that the other end has shown, such as `CN=alice,O=Example`. */
      readonly subject?: string;
    }
  | { readonly type: 'connection-established'; readonly connection: ConnectionId }
  | {
      readonly type: 'bytes-received';
      readonly connection: ConnectionId;
      readonly bytes: Uint8Array;
    }
  /** Bytes of earlier `send` effects have left. This gives credit back. */
  | {
      readonly type: 'bytes-drained';
      readonly connection: ConnectionId;
      readonly sizeBytes: number;
    }
  /** The end of a connection, also the answer to a dial that failed. Comes once, also after `close`-less ends; never after our own `close`. */
  | {
      readonly type: 'connection-closed';
      readonly connection: ConnectionId;
      readonly reason: string;
    };

export type ListenerEvent =
  | { readonly type: 'listening'; readonly listener: string }
  | { readonly type: 'listen-failed'; readonly listener: string; readonly reason: string };

export type TimerEvent = { readonly type: 'timer-fired'; readonly timer: string };

/** Bound of the bytes that a connection may still deliver after `pause-reading`. */
export const INPUT_AFTER_PAUSE_MAX_BYTES = 512 * 1024;

export type ConnectionEffect =
  | {
      readonly type: 'dial';
      readonly connection: ConnectionId;
      readonly host: string;
      readonly port: number;
      /** It chooses the first address to try, if the name has several. */
      readonly turn?: number;
      readonly timeoutMs: number;
    }
  /** The bytes belong to the world until `bytes-drained` counts them. */
  | { readonly type: 'send'; readonly connection: ConnectionId; readonly bytes: Uint8Array }
  /**
   * Bytes sent before are still delivered (FIN, not RST). No event follows for this connection. `isInputOver` says that the
   * other side has announced its last bytes, or was sent nothing. Then the world need not wait for more, and may answer more
   * with RST. A packet that the network has lost is not sent again after that.
   */
  | { readonly type: 'close'; readonly connection: ConnectionId; readonly isInputOver?: true }
  /**
   * Stops reading, which slows down the sender. Bytes that the world had read before still arrive, at most
   * `INPUT_AFTER_PAUSE_MAX_BYTES`. The core keeps them.
   */
  | { readonly type: 'pause-reading'; readonly connection: ConnectionId }
  | { readonly type: 'resume-reading'; readonly connection: ConnectionId };

export type ListenerEffect =
  | {
      readonly type: 'listen';
      readonly listener: string;
      readonly host: string;
      readonly port: number;
    }
  | { readonly type: 'unlisten'; readonly listener: string };

/** A timer is named; setting it again moves it. `atMs` is on the core's own monotonic clock. */
export type TimerEffect =
  | { readonly type: 'set-timer'; readonly timer: string; readonly atMs: number }
  | { readonly type: 'cancel-timer'; readonly timer: string };

/** Two clocks on purpose: timeouts use `now`, only stored stamps use `wallMs`. Both are integers. */
export type Clocks = { readonly now: number; readonly wallMs: number };
