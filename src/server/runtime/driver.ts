/**
 * Runs one real server: it turns reports of sockets, files and timers into events, steps the core, and
 * carries out its effects. The simulator does the same with simulated parts. This code makes no decisions.
 *
 * One turn of the event loop has three parts. The poll phase reads sockets and completions into the queue.
 * Then, in the check phase, one batch of steps empties the queue. Then every socket that has output gets
 * one write. `step` is never re-entered: effects are carried out after it has returned, and completions
 * that are ready at once only join the queue. A batch ends after a few milliseconds even if the queue never
 * empties, so that input is never starved.
 *
 * There are two queues, and a batch handles a part of each. Completions, the connections to other servers and their
 * heartbeats have a queue of their own. Otherwise a leader whose clients ask for much at once is silent for
 * seconds, and loses its followers.
 *
 * A batch ends with the event `turn-ended`, if the core waits for it. While new connections come, this event waits for a later
 * batch. If the event loop has time to spare, small flushes come last. They are then done in this thread, and their completions
 * are handled at once.
 *
 * Effects on files need not wait for the end of their step. Files are ordered only among themselves, so the
 * disk can write the next transactions while the step answers the ones before.
 *
 * If there is a trace file, all effects wait. Trace lines of a step reach the operating system before any other
 * effect of that step. So if a message or a flush is visible, its trace line survives a `kill -9`.
 */

import { AssertionError, assert, unreachable } from '../../base/assert.ts';
import type { Clocks, Core, Effects } from '../../base/core.ts';
import { hostPort } from '../../base/host-port.ts';
import { messageOf } from '../../base/thrown.ts';
import type {
  CommandAnswer,
  ServerEffect,
  ServerEvent,
  ServerInput,
} from '../core/context/seam.ts';
import type { Deliver, TakeInput } from './deliver.ts';
import { Files } from './disk/files.ts';
import type { ServerLog } from './logging/log.ts';
import type { TraceFile } from './logging/trace-file.ts';
import { type SocketOptions, Sockets } from './net/sockets.ts';
import { SpareTime } from './spare-time.ts';
import { type TimerOptions, Timers } from './timers.ts';

export interface DriverOptions extends SocketOptions, TimerOptions {
  readonly core: Core<ServerEvent, ServerEffect>;
  readonly log: ServerLog;
  readonly traceFile?: TraceFile;
  /** Called once, after the last byte of a clean end has left. */
  readonly onHalt: (code: number, reason: string) => void;
  /** Printed with the state dump of a crash. */
  readonly describeState?: () => unknown;
}

/** Exit code of a broken invariant (EX_SOFTWARE). */
export const CRASH_EXIT_CODE = 70;
const BATCH_BUDGET_MS = 10;
/** While new connections come, the end of a turn waits for at most so long. */
const ACCEPTING_MAX_MS = 2;
const REMEMBERED_EVENTS = 32;

/** A crash dump lists the last events by type and subject. The subject is a connection, a timer or a file operation. */
interface Remembered {
  type: string;
  subject: string | number;
}

export class Driver {
  readonly #options: DriverOptions;
  readonly #sockets: Sockets;
  readonly #files: Files;
  readonly #timers: Timers;
  readonly #urgent: TakeInput[] = [];
  readonly #queue: TakeInput[] = [];
  #scheduled: NodeJS.Immediate | undefined;
  #isStepping = false;
  #isTurnAwaited = false;
  /** Since when the core waits for the end of the turn. */
  #awaitedMs = 0;
  #ended = false;
  readonly #clocks: { -readonly [K in keyof Clocks]: Clocks[K] } = { now: -1, wallMs: 0 };
  readonly #commands = new Map<number, (answer: CommandAnswer) => void>();
  #nextCommand = 1;
  /** The last events, oldest first from `#recentAt` on. */
  readonly #recent = Array.from(
    { length: REMEMBERED_EVENTS },
    (): Remembered => ({ type: '', subject: '' }),
  );
  #recentAt = 0;

  constructor(options: DriverOptions) {
    this.#options = options;
    const deliver: Deliver = (take, isUrgent) => this.#deliver(take, isUrgent);
    this.#sockets = new Sockets(deliver, options);
    this.#files = new Files(deliver, new SpareTime());
    this.#timers = new Timers(options, deliver);
  }

  start(incarnation: number, seed: string): void {
    this.enqueue({ type: 'started', incarnation, seed });
  }

  enqueue(input: ServerInput): void {
    this.#deliver(() => input, false);
  }

  /** Passes on a command of the operator. */
  ask(command: string, argument = ''): Promise<CommandAnswer> {
    const id = this.#nextCommand++;
    return new Promise((resolve) => {
      this.#commands.set(id, resolve);
      this.enqueue({ type: 'command-asked', id, command, argument });
    });
  }

  isListening(listener: string): boolean {
    return this.#sockets.isListening(listener);
  }

  /**
   * Drops the core and everything around it at once, as `kill -9` would: nothing is flushed. Resolves when
   * the disk access that was under way has ended.
   */
  abandon(): Promise<void> {
    this.#end();
    this.#sockets.destroyAll();
    return this.#files.stop();
  }

  #deliver(take: TakeInput, isUrgent: boolean): void {
    if (this.#ended) return;
    (isUrgent ? this.#urgent : this.#queue).push(take);
    this.#scheduled ??= setImmediate(() => this.#runBatch());
  }

  #runBatch(): void {
    do this.#runTurn();
    while (this.#files.endTurn());
    if (this.#ended) return;
    this.#scheduled = this.#hasWork() ? setImmediate(() => this.#runBatch()) : undefined;
  }

  #hasWork(): boolean {
    return this.#urgent.length + this.#queue.length > 0 || this.#isTurnAwaited;
  }

  #runTurn(): void {
    this.#handle(this.#urgent);
    this.#handle(this.#queue);
    if (this.#ended) return;
    // Node.js accepts one connection for each poll. If each of them ended a turn, each new session would need its own flush.
    const isEarly = this.#clocks.now - this.#awaitedMs < ACCEPTING_MAX_MS;
    const hasAccepted = this.#sockets.takeAcceptedCount() > 0;
    if (this.#isTurnAwaited && !(hasAccepted && isEarly)) {
      this.#isTurnAwaited = false;
      this.#step({ type: 'turn-ended' });
      if (this.#ended) return;
    }
    this.#sockets.flush();
  }

  /** Returns the monotonic time. To read a clock takes longer than many a step, so the wall clock is read once in a millisecond. */
  #readClocks(): number {
    const { clock } = this.#options;
    const now = clock.now();
    if (now !== this.#clocks.now) {
      this.#clocks.now = now;
      this.#clocks.wallMs = clock.wallMs();
    }
    return now;
  }

  /** Takes input until the queue is empty or the time for it is over. */
  #handle(queue: TakeInput[]): void {
    if (queue.length === 0) return;
    const startedMs = this.#readClocks();
    let taken = 0;
    while (taken < queue.length) {
      const input = (queue[taken++] as TakeInput)();
      if (input !== undefined) this.#step(input);
      if (this.#ended) return;
      if (this.#readClocks() - startedMs >= BATCH_BUDGET_MS) break;
    }
    // `splice` makes an array of what it removes, and to set `length` calls into the engine.
    if (taken === queue.length) while (queue.pop() !== undefined);
    else queue.splice(0, taken);
  }

  #step(input: ServerInput): void {
    assert(!this.#isStepping, 'a step is never re-entered', { input: input.type });
    this.#remember(input);
    const effects: ServerEffect[] = [];
    this.#isStepping = true;
    try {
      this.#options.core.step(stamped(input, this.#clocks), this.#collector(effects));
      this.#writeTrace(effects);
      for (const effect of effects) {
        this.#carryOut(effect);
        if (this.#ended) break;
      }
    } catch (error) {
      this.#crash(error);
    } finally {
      this.#isStepping = false;
    }
  }

  #collector(effects: ServerEffect[]): Effects<ServerEffect> {
    if (this.#options.traceFile !== undefined) return effects;
    return {
      push: (effect) => {
        if (effect.type === 'file') this.#files.request(effect.operation, effect.request);
        else effects.push(effect);
      },
    };
  }

  #writeTrace(effects: readonly ServerEffect[]): void {
    const { traceFile } = this.#options;
    if (traceFile === undefined) return;
    for (const effect of effects) if (effect.type === 'trace') traceFile.add(effect.event);
    traceFile.flush();
  }

  #carryOut(effect: ServerEffect): void {
    switch (effect.type) {
      case 'dial':
        this.#sockets.dial(
          effect.connection,
          effect.host,
          effect.port,
          effect.timeoutMs,
          effect.turn,
        );
        break;
      case 'send':
        this.#sockets.send(effect.connection, effect.bytes);
        break;
      case 'close':
        this.#sockets.close(effect.connection, effect.isInputOver);
        break;
      case 'pause-reading':
        this.#sockets.pauseReading(effect.connection);
        break;
      case 'resume-reading':
        this.#sockets.resumeReading(effect.connection);
        break;
      case 'listen': {
        const { listener, host, port } = effect;
        const address = hostPort(host, port);
        this.#options.log.write('info', `opening the ${listener} port`, { address });
        this.#sockets.listen(listener, host, port);
        break;
      }
      case 'unlisten':
        this.#sockets.unlisten(effect.listener);
        break;
      case 'set-timer':
        this.#timers.set(effect.timer, effect.atMs);
        break;
      case 'cancel-timer':
        this.#timers.cancel(effect.timer);
        break;
      case 'file':
        this.#files.request(effect.operation, effect.request);
        break;
      case 'await-turn':
        if (!this.#isTurnAwaited) this.#awaitedMs = this.#clocks.now;
        this.#isTurnAwaited = true;
        break;
      case 'command-answered':
        this.#commands.get(effect.id)?.(effect.answer);
        this.#commands.delete(effect.id);
        break;
      case 'trace':
        // Written by writeTrace, ahead of the other effects of its step.
        break;
      case 'log':
        this.#options.log.write(effect.level, effect.message, effect.fields);
        break;
      case 'halt':
        this.#halt(effect.code, effect.reason);
        break;
      default:
        unreachable(effect);
    }
  }

  #halt(code: number, reason: string): void {
    this.#end();
    this.#sockets.endAll(() => {
      this.#options.traceFile?.close();
      this.#options.onHalt(code, reason);
    });
  }

  #crash(error: unknown): void {
    this.#end();
    this.#sockets.destroyAll();
    const dump = {
      crash: messageOf(error),
      values: error instanceof AssertionError ? error.values : undefined,
      stack: error instanceof Error ? error.stack : undefined,
      recentEvents: this.#recentEvents(),
      state: this.#describeState(),
    };
    this.#options.log.dump(dump);
    this.#options.traceFile?.close();
    this.#options.onHalt(CRASH_EXIT_CODE, `a broken invariant: ${dump.crash}`);
  }

  /**
   * Describes the state for a crash dump. The state itself may be broken, so an error here must not hide
   * the first error.
   */
  #describeState(): unknown {
    try {
      return this.#options.describeState?.();
    } catch (error) {
      return `the state cannot be described: ${String(error)}`;
    }
  }

  #end(): void {
    this.#ended = true;
    for (const resolve of this.#commands.values()) {
      resolve({ ok: false, reason: 'the server ends' });
    }
    this.#commands.clear();
    this.#urgent.length = 0;
    this.#queue.length = 0;
    clearImmediate(this.#scheduled);
    this.#timers.stop();
    void this.#files.stop();
  }

  #remember(input: ServerInput): void {
    const subject =
      'connection' in input
        ? input.connection
        : 'timer' in input
          ? input.timer
          : 'operation' in input
            ? input.operation
            : '';
    const recent = this.#recent[this.#recentAt] as Remembered;
    recent.type = input.type;
    recent.subject = subject;
    this.#recentAt = (this.#recentAt + 1) % REMEMBERED_EVENTS;
  }

  #recentEvents(): string[] {
    const ordered = [
      ...this.#recent.slice(this.#recentAt),
      ...this.#recent.slice(0, this.#recentAt),
    ];
    return ordered
      .map(({ type, subject }) => `${type} ${subject}`.trim())
      .filter((text) => text !== '');
  }
}

/** Adds the clocks to the input itself, because a copy of an object is slow to make. */
function stamped(input: ServerInput, { now, wallMs }: Clocks): ServerEvent {
  const event = input as ServerInput & { -readonly [K in keyof Clocks]: Clocks[K] };
  event.now = now;
  event.wallMs = wallMs;
  return event;
}
