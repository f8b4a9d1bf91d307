/**
 * The events and effects between a server core and its world, for any kind of server. The same core runs in
 * the simulator and in a real process. Only the world around it differs.
 */
import type {
  Clocks,
  ConnectionEffect,
  ConnectionEvent,
  ListenerEffect,
  ListenerEvent,
  TimerEffect,
  TimerEvent,
} from './core.ts';
import type { FileEffect, FileEvent } from './file.ts';

export type ServerInput =
  /** The first event after a start. `seed` is for values that may differ between servers (snapshot jitter). */
  | { readonly type: 'started'; readonly incarnation: number; readonly seed: string }
  /** The answer to `await-turn`: the core has got all input that had arrived by then. */
  | { readonly type: 'turn-ended' }
  | ConnectionEvent
  | ListenerEvent
  | TimerEvent
  | FileEvent
  /** A command of the operator. The answer is `command-answered` with the same id. */
  | {
      readonly type: 'command-asked';
      readonly id: number;
      readonly command: string;
      readonly argument: string;
    }
  /** SIGTERM: close connections, flush, halt with code 0. */
  | { readonly type: 'stop-requested' };

/** `now` is the server's own monotonic clock in integer milliseconds. */
export type ServerEvent = ServerInput & Clocks;

/** The `v` of the events of the built-in servers. A stored run with a higher one is refused. */
export const TRACED_EVENT_VERSION = 2;

/** One step of a server's protocol, as the server reports it. */
export interface TracedEvent {
  readonly v: number;
  readonly node: number;
  /** Counts the starts of this server; together with `n` it orders its events. */
  readonly incarnation: number;
  readonly n: number;
  /** Monotonic and wall milliseconds of the server's own clocks. */
  readonly now: number;
  readonly wallMs: number;
  readonly act: string;
  readonly args: object;
  /** State after the step. */
  readonly post: object;
  /** Why the step happened, as a code for checkers. It only classifies what `args` says, so a trace hash leaves it out. */
  readonly cause?: object | undefined;
}

export type CommandAnswer =
  | { readonly ok: true; readonly values: Readonly<Record<string, string>> }
  | {
      readonly ok: false;
      readonly reason: string;
      /** The same command would be refused again later. */
      readonly isPermanent?: boolean;
      /** The command has begun, and may take effect all the same. */
      readonly isIndefinite?: boolean;
    };

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

export type ServerEffect<Traced extends TracedEvent = TracedEvent> =
  | ConnectionEffect
  | ListenerEffect
  | TimerEffect
  | FileEffect
  | { readonly type: 'command-answered'; readonly id: number; readonly answer: CommandAnswer }
  /** Asks for one `turn-ended`, however often it is asked before. */
  | { readonly type: 'await-turn' }
  /** Emitted in the tick of the change, before the sends that it explains. */
  | { readonly type: 'trace'; readonly event: Traced }
  | {
      readonly type: 'log';
      readonly level: LogLevel;
      readonly message: string;
      readonly fields: Readonly<Record<string, unknown>>;
    }
  /** The server ends; the world drops the core. */
  | { readonly type: 'halt'; readonly code: number; readonly reason: string };
