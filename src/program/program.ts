/**
 * Programs are generator functions that yield the calls of a client. The simulator, the socket driver and
 * the client with promises run the same generators. So the simulator never awaits, it can drop a crashed
 * client as a whole, and it can explore a schedule.
 */
import type {
  Clocks,
  ConnectionEffect,
  ConnectionEvent,
  ConnectionId,
  TimerEffect,
  TimerEvent,
} from '../base/core.ts';
import type { SessionId } from '../base/session-id.ts';

/** The calls that every client answers. The client of a system adds its own by declaration merging. */
export interface Calls {
  sleep: { readonly call: 'sleep'; readonly durationMs: number };
  /** Resumes with the client's own monotonic milliseconds. */
  now: { readonly call: 'now' };
  /** Resumes with the wall clock of the client's machine, in milliseconds since 1970. It may jump. */
  wallClock: { readonly call: 'wall-clock' };
  session: { readonly call: 'session' };
  /** Waits until the client is connected. Throws if the session is lost. */
  connected: { readonly call: 'connected' };
  /** Calls a service of the workload, such as the store that a lock guards, and resumes with its answer. */
  external: { readonly call: 'external'; readonly target: string; readonly value: unknown };
}

export type ClientCall = Calls[keyof Calls];

/** A computation of a client. It yields calls, and is resumed with their answers or with a thrown error. */
export type Program<T> = Generator<ClientCall, T, unknown>;

export interface SessionView {
  /** `lost`: expired or closed; nothing brings it back. */
  readonly state: 'connecting' | 'connected' | 'disconnected' | 'lost';
  readonly sessionId: SessionId;
  readonly negotiatedTimeoutMs: number;
  /** Monotonic milliseconds at which the last bytes from a server arrived. */
  readonly lastContactMs: number;
  /**
   * When the client sent the newest message that has been answered. A server heard this client then or
   * later. To judge whether its session still lives, a client must count from this time, not from the
   * arrival of the answer.
   */
  readonly lastAnsweredSendMs: number;
  readonly server: number | undefined;
  /** The server has no leader. It answers reads with old data, and refuses everything else with NotReadOnly. */
  readonly isReadOnly?: true;
  /** Why the user for SASL was refused. The session is `lost` then. */
  readonly refusal?: string;
}

/** One host of the host list; `server` is carried through into replies. */
export interface Host {
  readonly host: string;
  readonly port: number;
  readonly server?: number;
}

export interface ClientOptions {
  readonly hosts: readonly Host[];
  readonly sessionTimeoutMs: number;
  /** Seed of host order and reconnect back-off. */
  readonly seed: string;
}

export type ProgramId = number & { readonly __brand: 'program' };

/** The input of a client core, which hosts one session and any number of programs on it. */
export type ClientInput =
  | { readonly type: 'started' }
  | {
      readonly type: 'program-submitted';
      readonly program: ProgramId;
      readonly body: Program<unknown>;
    }
  /** It follows only a `dial` with `turn`. */
  | { readonly type: 'name-resolved'; readonly dialled: ConnectionId; readonly addresses: number }
  /** The program is dropped (a CancelledError is thrown into it); a request in flight may still happen. */
  | { readonly type: 'program-cancelled'; readonly program: ProgramId }
  | { readonly type: 'external-completed'; readonly external: number; readonly value: unknown }
  /** `error` is thrown into the program. */
  | { readonly type: 'external-failed'; readonly external: number; readonly error: unknown }
  | ConnectionEvent
  | TimerEvent;
export type ClientEvent = ClientInput & Clocks;

export type ProgramOutcome =
  | { readonly ok: true; readonly value: unknown }
  /** The error that the program threw. */
  | { readonly ok: false; readonly error: unknown };

export type ClientEffect =
  | ConnectionEffect
  | TimerEffect
  | {
      readonly type: 'program-ended';
      readonly program: ProgramId;
      readonly outcome: ProgramOutcome;
    }
  | {
      readonly type: 'external-requested';
      readonly external: number;
      readonly target: string;
      readonly value: unknown;
    }
  | { readonly type: 'session-changed'; readonly session: SessionView };
