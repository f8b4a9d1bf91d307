/**
 * Runs one core in the simulator, with an inbox of events, named timers, and sockets. The server host and the
 * client host add their own effects.
 *
 * In one turn the host takes some or all of the waiting events. It steps the core with each event and carries
 * out the effects after every step. At the end all output leaves together, as with the real driver. Results of
 * effects only join the inbox, so a step is never re-entered. A paused process keeps its inbox. Its timers
 * become overdue, and are delivered in order when it goes on.
 */
import type { ConnectionEffect, ConnectionId, Core, TimerEffect } from '../../../base/core.ts';
import type { Prng } from '../../../base/prng.ts';
import type { TracedEvent } from '../../../base/server-core.ts';
import type { Scheduled } from './event-queue.ts';
import type { Machine, Socket, SocketOwner } from './network.ts';
import type { Stage } from './stage.ts';

/** A system may add `stepped` to its core, to look at the effects of each step before they are carried out. */
type WatchedCore<Event, Effect> = Core<Event, Effect> & {
  readonly stepped?: (event: Event, effects: Effect[]) => void;
};

interface Timer {
  readonly atMs: number;
  readonly scheduled: Scheduled;
}

export interface Waiting<Input> {
  readonly input: Timed<Input>;
  /** Dropped where the core has closed it meanwhile. */
  readonly socket: Socket | undefined;
  /** Dropped where it was moved or cancelled meanwhile. */
  readonly timer: Timer | undefined;
  readonly sizeBytes: number;
}

/** The host fills in its clocks when its turn comes. */
export type Timed<Input> = Input & { now: number; wallMs: number };

/**
 * A clock that the host has not filled in. With 0 instead of NaN, V8 would change the layout of each event when the clock gets a
 * fraction.
 */
const UNREAD = Number.NaN;

/** Range of the delay between an event and the turn that handles it, in microseconds. */
const TURN_DELAY_US = [5, 150] as const;
const MAX_BATCH = 16;
/**
 * If more events than this are waiting, the process is broken and not slow: TCP bounds the amount of unread
 * data.
 */
const MAX_INBOX = 200_000;

export abstract class CoreHost<
  Input extends { readonly type: string },
  Effect extends { readonly type: string },
> {
  protected readonly stage: Stage;
  readonly machine: Machine;
  protected readonly core: WatchedCore<Timed<Input>, Effect>;
  readonly #turns: Prng;
  readonly #id: number;
  #inbox: Waiting<Input>[] = [];
  readonly #timers = new Map<string, Timer>();
  protected readonly sockets = new Map<ConnectionId, Socket>();
  readonly #dirty = new Set<Socket>();
  #isTurnScheduled = false;
  #isWoken = false;
  #isPaused = false;
  isDead = false;

  constructor(
    stage: Stage,
    machine: Machine,
    id: number,
    label: string,
    core: Core<Timed<Input>, Effect>,
  ) {
    this.stage = stage;
    this.machine = machine;
    this.core = core;
    this.#id = id;
    this.#turns = stage.streams.stream(`turn/${label}`);
  }

  abstract monotonicMs(): number;
  abstract wallMs(): number;
  /** When this host's monotonic clock shows `atMs`, in simulated microseconds. */
  protected abstract timeOfUs(atMs: number): number;
  /** Effects beyond connections and timers. */
  protected abstract carryOutOwn(effect: Effect): void;
  /** The core threw. */
  protected abstract crashed(error: unknown): void;
  /** Asked between any two effects; false ends the turn, the host being dead. */
  protected abstract mayGoOn(): boolean;

  /** Microseconds from an event to the turn that handles it. */
  protected drawTurnDelayUs(): number {
    return this.#turns.int(TURN_DELAY_US[0], TURN_DELAY_US[1]);
  }

  /** Removes the events of one turn from the inbox. */
  protected takeBatch(inbox: Waiting<Input>[]): Waiting<Input>[] {
    const waiting = Math.min(inbox.length, MAX_BATCH);
    return inbox.splice(0, waiting > 1 ? this.#turns.int(1, waiting) : waiting);
  }

  /** Called after each event, and once more at the end of the turn, before its output leaves. */
  protected handled(_isTurnOver: boolean): void {}

  /** Steps the core ahead of the inbox. Only `handled` may call this. */
  protected stepNow(input: Input): void {
    this.#take({ input: input as Timed<Input>, socket: undefined, timer: undefined, sizeBytes: 0 });
  }

  /** Asks for another turn, also if no event waits. */
  protected wake(): void {
    this.#isWoken = true;
  }

  enqueue(input: Input): void {
    const timed = input as Timed<Input>;
    this.#wait({ input: timed, socket: undefined, timer: undefined, sizeBytes: 0 });
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    if (this.#inbox.length > 0 || this.#isWoken) this.#scheduleTurn();
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Ends the process: its pending events are dropped. The caller handles its connections. */
  end(): void {
    this.isDead = true;
    this.#inbox = [];
    for (const timer of this.#timers.values()) timer.scheduled.cancel();
    this.#timers.clear();
    this.sockets.clear();
    this.#dirty.clear();
  }

  /** Hands what was sent so far to the network. */
  flushSockets(): void {
    if (this.#dirty.size === 0) return;
    const dirty = [...this.#dirty];
    this.#dirty.clear();
    for (const socket of dirty) socket.pump();
  }

  protected owner(connection: ConnectionId, socket: () => Socket): SocketOwner {
    const wait = (input: unknown, sizeBytes: number): void =>
      this.#wait({
        input: input as Timed<Input>,
        socket: socket(),
        timer: undefined,
        sizeBytes,
      });
    // Whole literals, not spreads: these are most of all events.
    const clocks = { now: UNREAD, wallMs: UNREAD };
    return {
      established: () => wait({ type: 'connection-established', connection, ...clocks }, 0),
      received: (bytes) =>
        wait(
          { type: 'bytes-received', connection, bytes, now: UNREAD, wallMs: UNREAD },
          bytes.length,
        ),
      drained: (sizeBytes) =>
        wait({ type: 'bytes-drained', connection, sizeBytes, now: UNREAD, wallMs: UNREAD }, 0),
      closed: (reason) => wait({ type: 'connection-closed', connection, reason, ...clocks }, 0),
    };
  }

  #wait(waiting: Waiting<Input>): void {
    if (this.isDead) return;
    if (this.#inbox.length >= MAX_INBOX) {
      this.crashed(new Error(`more than ${MAX_INBOX} events wait for ${this.machine.name}`));
      return;
    }
    this.#inbox.push(waiting);
    this.#scheduleTurn();
  }

  #scheduleTurn(): void {
    if (this.#isTurnScheduled || this.#isPaused || this.isDead) return;
    this.#isTurnScheduled = true;
    this.stage.queue.after(this.drawTurnDelayUs(), () => {
      this.#isTurnScheduled = false;
      if (!this.#isPaused && !this.isDead) this.#turn();
    });
  }

  #turn(): void {
    this.#isWoken = false;
    for (const item of this.takeBatch(this.#inbox)) {
      this.#take(item);
      if (!this.isDead) this.handled(false);
      if (this.isDead) return;
    }
    this.handled(true);
    this.flushSockets();
    if (this.#inbox.length > 0 || this.#isWoken) this.#scheduleTurn();
  }

  #take({ input, socket, timer, sizeBytes }: Waiting<Input>): void {
    const { hash, queue } = this.stage;
    if (socket !== undefined) {
      if (sizeBytes > 0) socket.consumed(sizeBytes);
      const { connection } = input as unknown as { connection: ConnectionId };
      if (this.sockets.get(connection) !== socket) return;
      if (input.type === 'connection-closed') this.sockets.delete(connection);
    }
    if (timer !== undefined) {
      const name = (input as unknown as { timer: string }).timer;
      if (this.#timers.get(name) !== timer) return;
      this.#timers.delete(name);
    }
    input.now = this.monotonicMs();
    input.wallMs = this.wallMs();
    hash.int(this.#id);
    hash.number(queue.nowUs);
    hash.value(input);
    const effects: Effect[] = [];
    this.stage.onTurn?.(this.machine, this.core.step);
    try {
      this.core.step(input, effects);
      this.core.stepped?.(input, effects);
    } catch (error) {
      this.crashed(error);
      return;
    }
    for (const effect of effects) {
      // A kill just before `await-turn` would be the same as one just after it.
      if (effect.type !== 'await-turn' && !this.mayGoOn()) return;
      this.#mixIn(effect);
      this.#carryOut(effect);
      if (this.isDead) return;
    }
  }

  /** The bytes that are sent enter the hash when they arrive, and the clocks of a trace entered it with the event. */
  #mixIn(effect: Effect): void {
    const { hash } = this.stage;
    const common = effect as unknown as ConnectionEffect | { type: 'trace'; event: TracedEvent };
    if (common.type === 'send') {
      hash.int(common.connection);
      hash.int(common.bytes.length);
    } else if (common.type === 'trace') {
      const { act, args, post } = common.event;
      hash.name(act);
      hash.value(args);
      hash.value(post);
    } else hash.value(effect);
  }

  #carryOut(effect: Effect): void {
    const common = effect as unknown as ConnectionEffect | TimerEffect;
    switch (common.type) {
      case 'dial':
        this.#dial(common);
        return;
      case 'send': {
        const socket = this.sockets.get(common.connection);
        if (socket === undefined) return;
        socket.send(common.bytes);
        this.#dirty.add(socket);
        return;
      }
      case 'close': {
        const socket = this.sockets.get(common.connection);
        this.sockets.delete(common.connection);
        socket?.close();
        return;
      }
      case 'pause-reading':
        this.sockets.get(common.connection)?.pause();
        return;
      case 'resume-reading':
        this.sockets.get(common.connection)?.resume();
        return;
      case 'set-timer':
        this.#setTimer(common.timer, common.atMs);
        return;
      case 'cancel-timer':
        this.#timers.get(common.timer)?.scheduled.cancel();
        this.#timers.delete(common.timer);
        return;
      default:
        this.carryOutOwn(effect);
    }
  }

  #dial(effect: Extract<ConnectionEffect, { type: 'dial' }>): void {
    const { connection, host, port, timeoutMs } = effect;
    const owner = this.owner(connection, () => socket);
    const socket: Socket = this.stage.network.dial(this.machine, host, port, timeoutMs, owner);
    this.sockets.set(connection, socket);
  }

  #setTimer(name: string, atMs: number): void {
    this.#timers.get(name)?.scheduled.cancel();
    const scheduled = this.stage.queue.at(this.timeOfUs(atMs), () => {
      const event = { type: 'timer-fired', timer: name, now: UNREAD, wallMs: UNREAD };
      const input = event as unknown as Timed<Input>;
      this.#wait({ input, socket: undefined, timer, sizeBytes: 0 });
    });
    const timer: Timer = { atMs, scheduled };
    this.#timers.set(name, timer);
  }
}
