/**
 * The context that every part of the server core gets: the configuration, the clocks of the current event,
 * and methods that request effects. There is one such object per life of a server. The parts keep no clock
 * of their own.
 */
import type { ConnectionId } from '../../../base/core.ts';
import type { FileRequest, FileResult } from '../../../base/file.ts';
import type { Prng } from '../../../base/prng.ts';
import type { ProtocolAct, ProtocolActs, RoleEndCause } from '../../../wire/protocol-event.ts';
import type { ServerConfig } from './config.ts';
import type { LogLevel } from './seam.ts';
import type { ServerMetrics } from './server-metrics.ts';

/** Zxids and session ids come as they are. Only a server that is traced formats them. */
export type TraceArgs<A extends ProtocolAct> = {
  readonly [K in keyof ProtocolActs[A]]: string extends ProtocolActs[A][K]
    ? ProtocolActs[A][K] | bigint
    : ProtocolActs[A][K];
};

export interface CoreContext {
  readonly config: ServerConfig;
  readonly metrics: ServerMetrics;
  /** Monotonic milliseconds of the event being handled. */
  now(): number;
  wallMs(): number;
  /** Random numbers that may differ between servers (snapshot jitter). */
  readonly prng: Prng;

  /** Dials; the answer is `connection-established` or `connection-closed`. Returns the new id. */
  dial(host: string, port: number): ConnectionId;
  send(connection: ConnectionId, bytes: Uint8Array): void;
  /** See the effect `close`. */
  close(connection: ConnectionId, isInputOver?: true): void;
  pauseReading(connection: ConnectionId): void;
  resumeReading(connection: ConnectionId): void;
  listen(listener: string, host: string, port: number): void;
  unlisten(listener: string): void;
  /** Sets a named timer, or moves it if it is already set. `fire` runs in the event of the timer. */
  setTimer(timer: string, afterMs: number, fire: () => void): void;
  cancelTimer(timer: string): void;
  /** `done` runs in the event of the completion; dropped when the server's life ends. */
  file(request: FileRequest, done: (result: FileResult) => void): void;
  /** Calls `then` when the server has handled the input that has arrived. Work that is cheaper in bulk waits for this. */
  afterTurn(then: () => void): void;
  /** Calls `then` at the end of this step, or before the step closes a connection or halts the server. */
  afterStep(then: () => void): void;

  trace<A extends ProtocolAct>(act: A, args: TraceArgs<A>, cause?: RoleEndCause): void;
  log(level: LogLevel, message: string, fields?: Readonly<Record<string, unknown>>): void;
  /** Stops the server. The caller must do nothing afterwards in this event. */
  halt(code: number, reason: string): void;
}
