/**
 * A guest is one simulated Node process: its event loop, clocks, randomness and end. One callback runs at a time, and its
 * ticks and promises are drained before the next. So a plain variable tells to which guest any running code belongs.
 */

import { AsyncResource } from 'node:async_hooks';
import { EventEmitter } from 'node:events';
import http from 'node:http';
import { inspect } from 'node:util';
import type { Prng } from '../../../base/prng.ts';
import type { HostName } from '../../interfaces/host-name.ts';
import { LOG_LINE_MAX } from '../../support/log-lines.ts';
import type { FileSystem } from '../disk/file-system.ts';
import type { Held, Machine } from '../simulation/network.ts';
import type { Stage } from '../simulation/stage.ts';
import { Extensions } from './extensions.ts';
import type { HookGuard } from './hook-guard.ts';
import { drainTicks } from './internals.ts';
import type { ChooseResult } from './odd-results.ts';
import type { AnyFunction } from './patches.ts';
import { isOwnError } from './place.ts';

type Action = () => void;
type Referenced = { hasRef(): boolean };

function anyHasRef(handles: Iterable<Referenced>): boolean {
  for (const handle of handles) if (handle.hasRef()) return true;
  return false;
}

/** Modules by specifier: the path of a file, or exports that all guests share with the harness. */
export type Aliases = ReadonlyMap<string, string | object>;

/** What all guests of a run share. */
export interface Surroundings extends Stage {
  readonly aliases: Aliases;
  /** Addresses by host name. */
  readonly hosts: Map<string, string>;
  /** The names among those that stand for hosts of the outside world. */
  readonly hostNames: Map<string, HostName>;
  /** The digests of the loaded modules, by path. */
  readonly sources: Map<string, string>;
  /** They run after the simulation. */
  readonly cleanups: Set<Action>;
  readonly hooks: HookGuard;
  readonly odd?: ChooseResult | undefined;
  /** Ends the run without a verdict. The place in the running program is added. */
  fail(what: string, next: string): void;
  /** The same, but the run goes on for a while to find other refusals. */
  refuse(what: string, culprit?: Guest): void;
  noteModule(file: string, digest: string): void;
  /** A program may do without what it did not get. But then a failure of the run cannot be blamed on the system. */
  noteLack(what: string): void;
  /** Told of every effect. `text` is output, which is not in the trace hash because it may hold paths. */
  witness(who: string, kind: string, text?: string): void;
}

export interface ProgramExit {
  readonly code: number;
  /** For a crash, the error with its stack. */
  readonly reason: string;
  /** An uncaught exception or an unhandled rejection. */
  readonly isCrash: boolean;
  /** It is the exit of a real process, so `reason` has only its code or signal. */
  readonly isOfProcess?: true;
}

export interface GuestOptions {
  readonly site: Surroundings;
  /** For messages. With `start` it labels the random streams. */
  readonly name: string;
  readonly start: number;
  readonly hostname: string;
  readonly machine: Machine;
  readonly files: FileSystem;
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Its first working directory. Default: that of the simulated disk. */
  readonly cwd?: string | undefined;
  /** The user that it has been given. Without one it is root, but must not depend on that. */
  readonly uid?: number | undefined;
  /** Its modules load without the hooks of Umpire or tsx. */
  readonly isPlainNode?: boolean;
  /** It runs code of the test, and goes on when it is idle or has crashed. */
  readonly isResident: boolean;
  /** The script of `simulate` keeps the real files. */
  readonly isScript?: boolean;
  /** The processes that run on its machine. */
  processes(): readonly Guest[];
  wallMs(): number;
  print(line: string): void;
  onExit(exit: ProgramExit): void;
}

/** Unwinds the stack of a guest that has ended. If the program catches it, nothing that it does has an effect. */
export const ENDED = new Error('the simulated process has ended');

const TURN_US = [5, 150] as const;
const POOL_US = [20, 300] as const;
/** After so many readings in one callback the clock moves, so that a loop that waits for it ends. */
const FREE_CLOCK_READS = 10_000;
const SPIN_MS = 0.01;
const UNSETTLED_AWAIT_CODE = 13;
const KILL_WITHIN_US = 4000;
const KILL_WITHIN_EFFECTS = 8;
/** The packages that load these addons do the same in plain JavaScript. */
const OPTIONAL_ADDON =
  /node_modules[\\/]@?(msgpackr-extract|cbor-extract|bufferutil|utf-8-validate|cpu-features|ssh2)[\\/]/;

let running: Guest | undefined;

export const runningGuest = (): Guest | undefined => running;

export function guest(): Guest {
  if (running === undefined) throw new Error('code of a simulated program ran outside of it');
  return running;
}

/** For a callback that was terminated. */
export function leaveGuest(): void {
  running = undefined;
}

/** Does synchronous work of the harness with the real globals. */
export function outside<T>(work: () => T): T {
  const before = running;
  running = undefined;
  try {
    return work();
  } finally {
    running = before;
  }
}

/** Returns a getter for state that each guest has of its own. */
export function perGuest<T>(make: (owner: Guest) => T): () => T {
  return () => {
    const owner = guest();
    if (!owner.state.has(make)) owner.state.set(make, make(owner));
    return owner.state.get(make) as T;
  };
}

class Refusal extends Error {}

/** Fails the run, also if the program catches the error. */
export function refuse(what: string): never {
  const { site, options, isDead } = guest();
  const text = `${options.name} uses ${what}, which cannot be simulated`;
  if (!isDead) site.refuse(text);
  throw new Refusal(text);
}

export class Guest {
  readonly options: GuestOptions;
  readonly site: Surroundings;
  readonly random: Prng;
  /** The base of its `process`. */
  readonly events: EventEmitter & { exitCode?: number } = new EventEmitter();
  /** Sockets and requests that keep it alive. */
  readonly references = new Set<object>();
  readonly timers = new Set<Referenced & { advance(ms: number): void }>();
  readonly immediates = new Map<Referenced, Action>();
  readonly state = new Map<object, unknown>();
  /** They run after its end, or after the simulation. Until then Node's own lists keep all its objects in memory. */
  readonly cleanups = new Set<Action>();
  startUs: number;
  readonly held: Held = new WeakSet();
  /** Drawn when it first looks at `process`. */
  pid: number | undefined;
  readonly extensions = new Extensions();
  onEnd: Action | undefined;
  hasStarted = false;
  /** True until its main ES module has been evaluated. */
  awaitsMain = false;
  isDead = false;
  usesAsyncStorage = false;
  readonly #phases = { timers: [] as Action[], io: [] as Action[], close: [] as Action[] };
  readonly #turns: Prng;
  #agent = new http.Agent({ keepAlive: true, scheduling: 'lifo', timeout: 5000 });
  #isPaused = false;
  #isWoken = false;
  #isExiting = false;
  #clockReads = 0;
  #spunMs = 0;
  #openLine = '';
  #doom: { effectsLeft: number; readonly strike: Action } | undefined;

  #addon: { readonly message: string; readonly atUs: number } | undefined;

  constructor(options: GuestOptions) {
    const { site, name, start } = options;
    this.options = options;
    this.site = site;
    this.random = site.streams.stream(`program-random/${name}/${start}`);
    this.#turns = site.streams.stream(`program-loop/${name}/${start}`);
    this.startUs = site.queue.nowUs;
    site.cleanups.add(this.#cleanUp);
  }

  readonly #cleanUp = (): void => {
    this.site.cleanups.delete(this.#cleanUp);
    for (const cleanup of this.cleanups) cleanup();
    this.cleanups.clear();
  };

  uptimeMs(): number {
    return (this.site.queue.nowUs - this.startUs) / 1000 + this.#spin();
  }

  skipTime(ms: number): void {
    this.startUs -= ms * 1000;
    for (const timer of this.timers) timer.advance(ms);
  }

  dateMs(): number {
    return Math.floor(this.options.wallMs() + this.#spin());
  }

  /** Keeps the present context of `AsyncLocalStorage` for a later call. */
  bind<F extends AnyFunction>(action: F): F {
    if (!this.usesAsyncStorage) return action;
    // A handler of uncaught errors has the context too.
    return AsyncResource.bind(
      (...args: unknown[]) => this.guard(() => action(...args)),
      'Simulated',
    ) as F;
  }

  post(action: Action, phase: 'timers' | 'io' | 'close' = 'io'): void {
    if (this.isDead) return;
    this.#phases[phase].push(action);
    this.#wake();
  }

  /** Stands for a request to the thread pool. */
  later(action: Action, [lowUs, highUs]: readonly [number, number] = POOL_US): void {
    const request = this.bind((): void => {
      this.references.delete(request);
      action();
    });
    this.references.add(request);
    this.site.queue.after(this.#turns.int(lowUs, highUs), () => this.post(request));
  }

  /** Announces a system call. False if the guest has ended, perhaps just now: then the call must not happen. */
  effect(kind: string, value?: unknown): boolean {
    if (this.#doom !== undefined && this.#doom.effectsLeft-- === 0) this.#doom.strike();
    if (this.isDead) return false;
    this.site.hash.name(kind);
    this.site.hash.value(value);
    this.site.witness(this.options.name, kind);
    return true;
  }

  write(text: string): void {
    if (this.isDead) return;
    this.site.witness(this.options.name, 'output', text);
    const lines = text.split('\n').map((line) => line.slice(0, LOG_LINE_MAX));
    lines[0] = this.#openLine + (this.#openLine.length < LOG_LINE_MAX ? lines[0] : '');
    this.#openLine = lines.pop() ?? '';
    for (const line of lines) this.options.print(line);
  }

  guard(action: Action): void {
    if (this.isDead) return;
    try {
      action();
    } catch (error) {
      this.uncaught(error, 'uncaughtException');
    }
  }

  /** Returns the error of Node.js for an addon that cannot be loaded. Many packages then take a path in plain JavaScript. */
  denyAddon(file: string): Error {
    const message = `the native addon ${file}, which cannot be simulated`;
    this.write(`umpire: the program does not get ${message}. See simulatedModules.\n`);
    if (!OPTIONAL_ADDON.test(file)) this.site.noteLack(`${this.options.name} uses ${message}`);
    this.#addon = { message, atUs: this.site.queue.nowUs };
    return Object.assign(new Error(`cannot load ${message}`), { code: 'ERR_DLOPEN_FAILED' });
  }

  /** Ends the run without a verdict if the program could not do without an addon. `isAtOnce`: any failure in that moment counts. */
  failIfAddon(error: unknown, isAtOnce = false): void {
    const { message, atUs } = this.#addon ?? {};
    if (message === undefined) return;
    if ((isAtOnce && atUs === this.site.queue.nowUs) || inspect(error).includes('native addon'))
      this.site.refuse(`${this.options.name} uses ${message}`, this);
  }

  /** Ends the run without a verdict if the simulator is the cause of an error. */
  failIfOwn(error: unknown): void {
    const { name, isScript } = this.options;
    if (
      error instanceof Error &&
      Reflect.get(error, 'code') === 'ERR_VM_DYNAMIC_IMPORT_CALLBACK_MISSING'
    )
      this.site.refuse(`${name} uses import() in evaluated text, which cannot be simulated`, this);
    else if (isScript !== true && isOwnError(error))
      this.site.fail(
        `Umpire's own code failed in a call of ${name}: ${error.stack}`,
        'Check the arguments of that call, and use --world process.',
      );
  }

  uncaught(error: unknown, origin: string, promise?: unknown): void {
    if (this.isDead || error === ENDED || error instanceof Refusal) return;
    this.failIfOwn(error);
    let fatal = error;
    try {
      if (origin === 'unhandledRejection' && this.events.emit(origin, error, promise)) return;
      if (origin === 'unhandledRejection' && !Object.hasOwn(Object(error), 'stack')) {
        const text = `The promise rejected with the reason ${inspect(error)}.`;
        fatal = Object.assign(new Error(text), {
          name: 'UnhandledPromiseRejection',
          code: 'ERR_UNHANDLED_REJECTION',
        });
      }
      this.events.emit('uncaughtExceptionMonitor', fatal, origin);
      if (this.events.emit('uncaughtException', fatal, origin)) return;
    } catch (again) {
      fatal = again;
    }
    const reason = inspect(fatal);
    this.write(`${reason}\n`);
    this.exit({ code: 1, reason, isCrash: true });
  }

  exit(exit: ProgramExit): void {
    if (exit.code !== 0) this.failIfAddon(exit.reason, true);
    if (this.options.isResident) {
      this.options.onExit(exit);
      return;
    }
    const before = this.events.exitCode;
    this.emitExit(exit.code);
    if (this.isDead) return;
    this.end();
    // A handler of `exit` may set another code.
    const { exitCode } = this.events;
    this.options.onExit({
      ...exit,
      code: (exitCode === before ? exit.code : Number(exitCode ?? 0)) & 0xff,
    });
  }

  /** Calls the handlers of `exit`, at most once. */
  emitExit(code: number): void {
    if (this.#isExiting || this.options.isResident) return;
    this.#isExiting = true;
    this.guard(() => this.events.emit('exit', code));
  }

  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
    this.#wake();
  }

  /** Strikes now, or between two system calls of the next milliseconds. No handler runs. */
  kill(done: Action): void {
    let hasStruck = false;
    const strike = (): void => {
      if (hasStruck) return;
      hasStruck = true;
      this.end();
      done();
    };
    if (this.#isPaused || this.#turns.chance(400)) {
      strike();
      return;
    }
    this.#doom = { effectsLeft: this.#turns.int(0, KILL_WITHIN_EFFECTS), strike };
    this.site.queue.after(this.#turns.int(0, KILL_WITHIN_US), strike);
  }

  end(): void {
    if (this.isDead) return;
    if (this.#openLine !== '') this.options.print(this.#openLine);
    this.isDead = true;
    this.onEnd?.();
    this.site.queue.after(0, this.#cleanUp);
  }

  #spin(): number {
    if (++this.#clockReads > FREE_CLOCK_READS) this.#spunMs += SPIN_MS;
    return this.#spunMs;
  }

  #wake(): void {
    if (this.#isWoken || this.#isPaused) return;
    this.#isWoken = true;
    this.site.queue.after(this.#turns.int(...TURN_US), () => {
      this.#isWoken = false;
      if (!this.#isPaused) this.#turn();
    });
  }

  #turn(): void {
    const { timers, io, close } = this.#phases;
    // A real loop may stand in either phase when both have work, as after a pause.
    const isTimersFirst = timers.length > 0 && (io.length === 0 || this.#turns.chance(500));
    if (isTimersFirst) this.#enterAll(timers);
    // An immediate without a reference runs only in a loop that turns for another reason.
    const wasAlive = this.hasStarted && io.length > 0;
    this.#enterAll(io);
    if (this.immediates.size > 0 && (wasAlive || !this.#isIdle())) {
      const due = [...this.immediates.values()];
      this.immediates.clear();
      this.#enterAll(due);
    }
    this.#enterAll(close);
    if (!isTimersFirst) this.#enterAll(timers);
    const code = (): number => Number(this.events.exitCode ?? 0);
    if (this.#isIdle()) this.#enter(() => this.events.emit('beforeExit', code()));
    if (!this.isDead && anyHasRef(this.immediates.keys())) this.#wake();
    if (!this.#isIdle()) return;
    if (this.awaitsMain) this.events.exitCode ??= UNSETTLED_AWAIT_CODE;
    const reason = this.awaitsMain
      ? 'a top-level await never settled'
      : 'its event loop had nothing left to do';
    this.#enter(() => this.exit({ code: code(), reason, isCrash: false }));
  }

  #isIdle(): boolean {
    const { io, close } = this.#phases;
    if (this.references.size + io.length + close.length > 0 || this.options.isResident)
      return false;
    return !anyHasRef(this.timers) && !anyHasRef(this.immediates.keys());
  }

  #enterAll(phase: Action[]): void {
    for (const action of phase.splice(0)) this.#enter(action);
  }

  #enter(action: Action): void {
    if (this.isDead) return;
    this.site.hash.name(this.options.name);
    this.site.hash.number(this.site.queue.nowUs);
    this.#clockReads = 0;
    this.site.onTurn?.(this.options.machine);
    running = this;
    http.globalAgent = this.#agent;
    this.hasStarted = true;
    this.extensions.enter();
    this.guard(action);
    drainTicks();
    this.extensions.leave();
    this.#agent = http.globalAgent;
    running = undefined;
  }
}
