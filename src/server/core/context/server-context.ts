/**
 * The CoreContext of one life of a server. It turns calls into effects, and runs callbacks when operations
 * complete. A timer may fire late, because the process was paused or busy. Then waiting input is handled
 * first, before the timer may expire a session or end the role of a leader.
 */

import { assert } from '../../../base/assert.ts';
import type { ConnectionId, Effects } from '../../../base/core.ts';
import type { FileEvent, FileOperationId, FileRequest, FileResult } from '../../../base/file.ts';
import { type Prng, prngStream } from '../../../base/prng.ts';
import { TransientMap } from '../../../base/transient-map.ts';
import {
  PROTOCOL_EVENT_VERSION,
  type ProtocolAct,
  type ProtocolEvent,
  type ProtocolState,
  type RoleEndCause,
} from '../../../wire/protocol-event.ts';
import { formatHex } from '../../../wire/zxid.ts';
import type { ServerConfig } from './config.ts';
import type { CoreContext, TraceArgs } from './context.ts';
import type { Holdings } from './holdings.ts';
import type { CommandAnswer, LogLevel, ServerEffect } from './seam.ts';
import { ServerMetrics } from './server-metrics.ts';

interface Timer {
  readonly dueMs: number;
  readonly fire: () => void;
  readonly isDeferred: boolean;
}

export class ServerContext implements CoreContext {
  readonly config: ServerConfig;
  readonly metrics = new ServerMetrics(() => this.#nowMs);
  readonly prng: Prng;
  readonly #incarnation: number;
  readonly #state: () => ProtocolState;
  readonly #timers = new TransientMap<string, Timer>();
  readonly #files = new TransientMap<FileOperationId, (result: FileResult) => void>();
  #effects: Effects<ServerEffect> | undefined;
  #nowMs = 0;
  #wallMs = 0;
  #nextConnection = 2;
  #nextFileOperation = 1;
  #nextTrace = 1;
  #afterTurn: Array<() => void> = [];
  readonly #afterStep: Array<() => void> = [];
  isHalted = false;

  constructor(
    config: ServerConfig,
    life: { readonly incarnation: number; readonly seed: string },
    state: () => ProtocolState,
  ) {
    this.config = config;
    this.prng = prngStream(life.seed, `server/${config.sid}/${life.incarnation}`);
    this.#incarnation = life.incarnation;
    this.#state = state;
  }

  /** Binds the clocks and the effect list of one step. */
  enter(nowMs: number, wallMs: number, effects: Effects<ServerEffect>): void {
    assert(nowMs >= this.#nowMs, 'monotonic time never goes back', { nowMs, was: this.#nowMs });
    this.#nowMs = nowMs;
    this.#wallMs = wallMs;
    this.#effects = effects;
  }

  leave(): void {
    this.#finishStep();
    this.#effects = undefined;
  }

  get holdings(): Holdings {
    return { 'open file operations': this.#files.size };
  }

  now(): number {
    return this.#nowMs;
  }
  wallMs(): number {
    return this.#wallMs;
  }

  #push(effect: ServerEffect): void {
    assert(this.#effects !== undefined, 'effects are pushed only within a step');
    if (!this.isHalted) this.#effects.push(effect);
  }

  dial(host: string, port: number): ConnectionId {
    const connection = this.#nextConnection as ConnectionId;
    this.#nextConnection += 2;
    this.#push({ type: 'dial', connection, host, port, timeoutMs: this.config.connectTimeoutMs });
    return connection;
  }
  send(connection: ConnectionId, bytes: Uint8Array): void {
    this.#push({ type: 'send', connection, bytes });
  }
  close(connection: ConnectionId, isInputOver?: true): void {
    this.#finishStep();
    this.#push(
      isInputOver ? { type: 'close', connection, isInputOver } : { type: 'close', connection },
    );
  }
  pauseReading(connection: ConnectionId): void {
    this.#push({ type: 'pause-reading', connection });
  }
  resumeReading(connection: ConnectionId): void {
    this.#push({ type: 'resume-reading', connection });
  }
  listen(listener: string, host: string, port: number): void {
    this.#push({ type: 'listen', listener, host, port });
  }
  unlisten(listener: string): void {
    this.#push({ type: 'unlisten', listener });
  }

  setTimer(timer: string, afterMs: number, fire: () => void): void {
    const dueMs = this.#nowMs + Math.max(0, Math.ceil(afterMs));
    this.#timers.set(timer, { dueMs, fire, isDeferred: false });
    this.#push({ type: 'set-timer', timer, atMs: dueMs });
  }
  cancelTimer(timer: string): void {
    if (this.#timers.delete(timer)) this.#push({ type: 'cancel-timer', timer });
  }
  timerFired(name: string): void {
    const timer = this.#timers.get(name);
    // A timer that was moved or cancelled in the same turn may still be delivered.
    if (timer === undefined || timer.dueMs > this.#nowMs) return;
    if (this.#nowMs - timer.dueMs > this.config.tickTimeMs && !timer.isDeferred) {
      this.#timers.set(name, { ...timer, isDeferred: true });
      this.#push({ type: 'set-timer', timer: name, atMs: this.#nowMs });
      return;
    }
    this.#timers.delete(name);
    timer.fire();
  }

  file(request: FileRequest, done: (result: FileResult) => void): void {
    const operation = this.#nextFileOperation++ as FileOperationId;
    this.#files.set(operation, done);
    this.#push({ type: 'file', operation, request });
  }
  fileCompleted(event: FileEvent): void {
    const done = this.#files.get(event.operation);
    assert(done !== undefined, 'a file operation completes once', { operation: event.operation });
    this.#files.delete(event.operation);
    done(event.result);
  }

  afterTurn(then: () => void): void {
    if (this.#afterTurn.length === 0) this.#push({ type: 'await-turn' });
    this.#afterTurn.push(then);
  }
  turnEnded(): void {
    const waiting = this.#afterTurn;
    this.#afterTurn = [];
    for (const then of waiting) then();
  }

  afterStep(then: () => void): void {
    this.#afterStep.push(then);
  }
  #finishStep(): void {
    while (this.#afterStep.length > 0) this.#afterStep.shift()?.();
  }

  trace<A extends ProtocolAct>(act: A, args: TraceArgs<A>, cause?: RoleEndCause): void {
    if (!this.config.isTraced) return;
    const event = {
      v: PROTOCOL_EVENT_VERSION,
      node: this.config.sid,
      incarnation: this.#incarnation,
      n: this.#nextTrace++,
      now: this.#nowMs,
      wallMs: this.#wallMs,
      act,
      args: withHex(args),
      post: this.#state(),
      ...(cause && { cause }),
    };
    this.#push({ type: 'trace', event: event as unknown as ProtocolEvent });
  }

  log(level: LogLevel, message: string, fields: Readonly<Record<string, unknown>> = {}): void {
    this.#push({ type: 'log', level, message, fields });
  }

  answerCommand(id: number, answer: CommandAnswer): void {
    this.#push({ type: 'command-answered', id, answer });
  }

  halt(code: number, reason: string): void {
    this.#finishStep();
    this.#push({ type: 'halt', code, reason });
    this.isHalted = true;
  }
}

function withHex(args: object): object {
  const shown: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(args)) {
    shown[name] = typeof value === 'bigint' ? formatHex(value) : value;
  }
  return shown;
}
