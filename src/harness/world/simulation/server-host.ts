/**
 * One life of one simulated server: its core, its place on the machine's disk, and its end. A kill may
 * come between any two effects: it is armed with a number of effects that the server may still have, and
 * strikes in the middle of a turn, or when the server stays idle.
 *
 * With `busyMs`, turns are those of the real driver. Input gathers while the process is busy. A turn then handles the
 * completions and the connections to other servers, then the rest, and ends with `turn-ended` if the core waits for that.
 */
import type { ConnectionId, Core } from '../../../base/core.ts';
import type { Prng } from '../../../base/prng.ts';
import type {
  CommandAnswer,
  ServerEffect,
  ServerEvent,
  ServerInput,
  TracedEvent,
} from '../../../base/server-core.ts';
import type { LogRecord } from '../../output/log-record.ts';
import type { SimulatedDisk } from './disk.ts';
import { CoreHost, type Waiting } from './host.ts';
import type { Machine, Socket } from './network.ts';
import type { Stage } from './stage.ts';

export interface ServerClock {
  /** Uptime of the machine at simulated time 0, on its monotonic clock. */
  readonly uptimeMs: number;
  /** The offset of the wall clock at `sinceUs`, and its rate since then. */
  wall: { readonly offsetMs: number; readonly ratePerMille: number; readonly sinceUs: number };
}

export interface ServerHostOptions {
  readonly stage: Stage;
  readonly machine: Machine;
  readonly id: number;
  readonly incarnation: number;
  readonly core: Core<ServerEvent, ServerEffect>;
  readonly disk: SimulatedDisk;
  readonly clock: ServerClock;
  /** See `SimulationKnobs`. */
  readonly busyMs?: number | undefined;
  /** Connections to this port wait for all others in a turn. */
  readonly clientPort?: number;
  /** See `CoreNodes.subjects`. */
  readonly subjects?: Readonly<Record<string, string>> | undefined;
  readonly onTrace: (event: TracedEvent) => void;
  readonly onLog: (line: string) => void;
  /** Gets the lines of all levels. */
  readonly onRecord?: (line: Omit<LogRecord, 'node' | 'time'>) => void;
  /** The process ended by itself. */
  readonly onExit: (code: number, reason: string, isCrash: boolean) => void;
}

/** The longest time that an armed kill waits for a turn to interrupt. */
const ARMED_US = 4000;
const CRASH_EXIT_CODE = 70;
/** The share of the turns that begin late, because the process is busy. */
const BUSY_PER_MILLE = 300;
/** The share of the turns whose time ends before the inbox is empty. */
const CUT_SHORT_PER_MILLE = 100;

export class ServerHost extends CoreHost<ServerInput, ServerEffect> {
  readonly #options: ServerHostOptions;
  readonly #kills: Prng;
  readonly #load: Prng;
  readonly #clients = new Set<ConnectionId>();
  /** By the id of the command; undefined once it is answered. */
  readonly #commands: (((answer: CommandAnswer) => void) | undefined)[] = [];
  #onStopped: (() => void) | undefined;
  #isTurnAwaited = false;
  #nextAccepted = 1;
  #armed: { effectsLeft: number; strike: () => void } | undefined;

  constructor(options: ServerHostOptions) {
    const { stage, machine, id, incarnation, core } = options;
    super(stage, machine, id, `server/${id}/${incarnation}`, core);
    this.#options = options;
    this.#kills = stage.streams.stream(`kill/${id}/${incarnation}`);
    this.#load = stage.streams.stream(`load/${id}/${incarnation}`);
    this.enqueue({ type: 'started', incarnation, seed: stage.streams.seed });
  }

  /** Ends the process between two effects soon; `done` is called when it is gone. */
  kill(done: () => void): void {
    let isDone = false;
    const strike = (): void => {
      if (isDone) return;
      isDone = true;
      this.#armed = undefined;
      if (!this.isDead) {
        // The output of an interrupted turn may have left already.
        if (this.#kills.chance(500)) this.flushSockets();
        this.end();
      }
      done();
    };
    if (this.isDead || this.isPaused || this.#kills.chance(400)) {
      strike();
      return;
    }
    this.#armed = { effectsLeft: this.#kills.int(0, 8), strike };
    this.stage.queue.after(this.#kills.int(0, ARMED_US), strike);
  }

  /** Sends SIGTERM; `done` is called when the process is gone. A server that still runs after `graceMs` counts as crashed. */
  stop(graceMs: number, done: () => void): void {
    this.#onStopped = done;
    this.enqueue({ type: 'stop-requested' });
    this.stage.queue.after(graceMs * 1000, () => {
      if (!this.isDead) this.crashed(`it did not end within ${graceMs} ms after SIGTERM`);
    });
  }

  command(command: string, argument: string, done: (answer: CommandAnswer) => void): void {
    this.enqueue({ type: 'command-asked', id: this.#commands.push(done) - 1, command, argument });
  }

  #answer(id: number, answer: CommandAnswer): void {
    const done = this.#commands[id];
    this.#commands[id] = undefined;
    if (done !== undefined) this.stage.queue.after(0, () => done(answer));
  }

  override end(): void {
    for (const id of this.#commands.keys()) this.#answer(id, { ok: false, reason: 'it has ended' });
    if (!this.isDead && this.#onStopped !== undefined) this.stage.queue.after(0, this.#onStopped);
    super.end();
  }

  protected override drawTurnDelayUs(): number {
    const { busyMs } = this.#options;
    if (busyMs === undefined || !this.#load.chance(BUSY_PER_MILLE)) return super.drawTurnDelayUs();
    return this.#load.int(0, Math.round(busyMs * 1000));
  }

  protected override takeBatch(inbox: Waiting<ServerInput>[]): Waiting<ServerInput>[] {
    if (this.#options.busyMs === undefined || inbox.length < 2) return super.takeBatch(inbox);
    const batch = this.#load.chance(CUT_SHORT_PER_MILLE) ? super.takeBatch(inbox) : inbox.splice(0);
    return batch.sort((a, b) => Number(this.#isUrgent(b.input)) - Number(this.#isUrgent(a.input)));
  }

  #isUrgent(input: ServerInput): boolean {
    if ('connection' in input) return !this.#clients.has(input.connection);
    return input.type === 'file-completed';
  }

  protected override handled(isTurnOver: boolean): void {
    const hasLongTurns = this.#options.busyMs !== undefined;
    if (hasLongTurns && !isTurnOver) return;
    while (this.#isTurnAwaited && !this.isDead) {
      this.#isTurnAwaited = false;
      this.stepNow({ type: 'turn-ended' });
      if (hasLongTurns && this.#isTurnAwaited) {
        this.wake();
        return;
      }
    }
  }

  protected override mayGoOn(): boolean {
    const armed = this.#armed;
    if (armed === undefined) return true;
    if (armed.effectsLeft > 0) {
      armed.effectsLeft--;
      return true;
    }
    armed.strike();
    return false;
  }

  override monotonicMs(): number {
    return this.#options.clock.uptimeMs + Math.floor(this.stage.queue.nowUs / 1000);
  }

  override wallMs(): number {
    const { nowUs } = this.stage.queue;
    const { offsetMs, ratePerMille, sinceUs } = this.#options.clock.wall;
    const gainedUs = ((nowUs - sinceUs) * (ratePerMille - 1000)) / 1000;
    return this.stage.epochMs + offsetMs + Math.floor((nowUs + gainedUs) / 1000);
  }

  protected override timeOfUs(atMs: number): number {
    return (atMs - this.#options.clock.uptimeMs) * 1000;
  }

  protected override crashed(error: unknown): void {
    this.end();
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    this.#options.onExit(CRASH_EXIT_CODE, text, true);
  }

  protected override carryOutOwn(effect: ServerEffect): void {
    const { disk, onTrace, onLog, onExit } = this.#options;
    switch (effect.type) {
      case 'listen':
        this.#listen(effect.listener, effect.port);
        return;
      case 'unlisten':
        this.#unlisten(effect.listener);
        return;
      case 'file':
        disk.request(effect.operation, effect.request, (operation, result) => {
          this.enqueue({ type: 'file-completed', operation, result });
        });
        return;
      case 'await-turn':
        this.#isTurnAwaited = true;
        return;
      case 'command-answered':
        this.#answer(effect.id, effect.answer);
        return;
      case 'trace':
        onTrace(effect.event);
        return;
      case 'log':
        this.#options.onRecord?.(effect);
        if (effect.level === 'warn' || effect.level === 'error') {
          onLog(`${effect.level}: ${effect.message} ${JSON.stringify(effect.fields, jsonValue)}`);
        }
        return;
      case 'halt':
        this.flushSockets();
        this.end();
        if (effect.code !== 0 || this.#onStopped === undefined)
          onExit(effect.code, effect.reason, false);
        return;
      default:
        throw new Error(`the effect ${effect.type} has no meaning here`);
    }
  }

  readonly #ports = new Map<string, number>();

  #listen(listener: string, port: number): void {
    const { listeners } = this.machine;
    if (listeners.has(port)) {
      this.enqueue({ type: 'listen-failed', listener, reason: `port ${port} is in use` });
      return;
    }
    this.#ports.set(listener, port);
    listeners.set(port, (socket, remote) => this.#accept(listener, socket, remote));
    this.enqueue({ type: 'listening', listener });
  }

  #unlisten(listener: string): void {
    const port = this.#ports.get(listener);
    this.#ports.delete(listener);
    if (port !== undefined) this.machine.listeners.delete(port);
  }

  #accept(listener: string, socket: Socket, remote: string): ReturnType<typeof this.owner> {
    const connection = this.#nextAccepted as ConnectionId;
    this.#nextAccepted += 2;
    if (this.#ports.get(listener) === this.#options.clientPort) this.#clients.add(connection);
    this.sockets.set(connection, socket);
    const subject = this.#options.subjects?.[listener];
    this.enqueue({
      type: 'connection-accepted',
      connection,
      listener,
      remote,
      ...(subject === undefined ? {} : { subject }),
    });
    return this.owner(connection, () => socket);
  }
}

function jsonValue(_: string, value: unknown): unknown {
  return typeof value === 'bigint' ? `0x${BigInt.asUintN(64, value).toString(16)}` : value;
}
