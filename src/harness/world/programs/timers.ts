/**
 * Fires Node's own timers and immediates by the simulated clock, also those that Node's modules make. A run is synchronous, so the
 * real event loop never gets to them. They are cleared when it ends.
 */
import process from 'node:process';
import real from 'node:timers';
import { inspect } from 'node:util';
import type { Scheduled } from '../simulation/event-queue.ts';
import { type Guest, guest, outside, runningGuest } from './guest.ts';
import type { AnyFunction, Patches } from './patches.ts';

const { setTimeout, setInterval, setImmediate, clearTimeout, clearInterval, clearImmediate } = real;
/** A test runner may have replaced the global ones. */
export const timers = {
  ...{ setTimeout, setInterval, setImmediate, clearTimeout, clearInterval },
  /** With any other object Node miscounts its immediates, and then those of the harness never run. */
  clearImmediate(immediate?: NodeJS.Immediate): void {
    if (immediate?._onImmediate) clearImmediate(immediate);
  },
};

const ALARM = Symbol('alarm');
/** The numbers of the harness's own timers stay below this one. */
const FIRST_NUMBER = 2 ** 40;
/** Node counts whole milliseconds from the beginning of the turn. */
const ODD_US = { 'an early end': -900, 'a late end': 40_000 } as const;

interface Timeout extends Omit<NodeJS.Timeout, '_onTimeout'> {
  [ALARM]?: Alarm;
  _idleTimeout: number;
  _onTimeout: AnyFunction | null;
  readonly _timerArgs?: unknown[];
  readonly _repeat: number | null;
  readonly _destroyed: boolean;
}

interface Immediate extends NodeJS.Immediate {
  readonly _destroyed: boolean;
}

/** The place of one timer in the simulated queue. */
class Alarm {
  startMs = 0;
  number: number | undefined;
  readonly #owner: Guest;
  readonly #timer: Timeout;
  readonly #fire: () => void;
  #entry: Scheduled | undefined;
  #dueUs = 0;

  constructor(owner: Guest, timer: Timeout) {
    this.#owner = owner;
    this.#timer = timer;
    this.#fire = owner.bind(() => this.#call());
  }

  hasRef(): boolean {
    return !this.#timer._destroyed && this.#timer.hasRef();
  }

  isOverdue(): boolean {
    return this.#nowMs() - this.startMs >= Math.trunc(this.#timer._idleTimeout);
  }

  #nowMs(): number {
    return Math.floor((this.#owner.site.queue.nowUs - this.#owner.startUs) / 1000);
  }

  arm(): void {
    const owner = this.#owner;
    const ms = Math.trunc(this.#timer._idleTimeout);
    this.startMs = this.#nowMs();
    owner.timers.add(this);
    owner.cleanups.add(this.#cancel);
    const odd = owner.site.odd?.('timer');
    this.#schedule(owner.site.queue.nowUs + ms * 1000 + (odd ? ODD_US[odd] : 0));
    owner.effect('timer', ms);
  }

  /** The timer fires so much earlier. */
  advance(ms: number): void {
    if (this.#entry !== undefined) this.#schedule(this.#dueUs - ms * 1000);
  }

  #schedule(dueUs: number): void {
    const owner = this.#owner;
    this.#dueUs = dueUs;
    this.#entry?.cancel();
    const entry = owner.site.queue.at(dueUs, () => {
      if (this.#timer._destroyed || owner.isDead) this.#retire();
      else owner.post(() => this.#entry === entry && this.#fire(), 'timers');
    });
    this.#entry = entry;
  }

  #call(): void {
    const timer = this.#timer;
    this.#entry = undefined;
    try {
      if (!timer._destroyed && timer._onTimeout)
        Reflect.apply(timer._onTimeout, timer, timer._timerArgs ?? []);
    } finally {
      if (timer._repeat && timer._onTimeout && timer._idleTimeout !== -1) {
        timer._idleTimeout = timer._repeat;
        this.arm();
      } else if (this.#entry === undefined) this.#retire();
    }
  }

  readonly #cancel = (): void => {
    this.#entry?.cancel();
    this.#retire();
  };

  /** Takes the timer out of Node's lists, but `refresh` can start it again. */
  readonly #retire = (): void => {
    const timer = this.#timer;
    const { _onTimeout, _timerArgs, _idleTimeout } = timer;
    this.#owner.timers.delete(this);
    this.#owner.cleanups.delete(this.#cancel);
    timer._onTimeout = this.#retire;
    clearTimeout(timer as NodeJS.Timeout);
    Object.assign(timer, { _onTimeout, _timerArgs, _idleTimeout });
  };
}

function adoptImmediate(owner: Guest, immediate: Immediate, args: unknown[] = []): void {
  const clear = (): void => clearImmediate(immediate);
  const call = (): void => {
    const { _destroyed, _onImmediate } = immediate;
    owner.cleanups.delete(clear);
    clear();
    if (!_destroyed) Reflect.apply(_onImmediate, immediate, args);
  };
  owner.cleanups.add(clear);
  owner.immediates.set(immediate, owner.bind(call));
}

/** A timer and an immediate that are cleared already. */
export function sampleTimers(): readonly [timeout: object, immediate: object] {
  const immediate = setImmediate(() => {});
  clearImmediate(immediate);
  return [setTimeout(() => {}).close(), immediate];
}

const setOwn = (object: object, key: string, value: unknown): unknown =>
  Object.defineProperty(object, key, {
    value,
    writable: true,
    enumerable: true,
    configurable: true,
  });

let isComparedWithRealClock = false;

/**
 * Runs code of Node.js that compares the start of a timer with the real clock of the event loop, which cannot be replaced.
 * Meanwhile each timer shows a start for which that comparison gives the simulated result.
 */
export function comparingTimers<T>(work: () => T): T {
  const before = isComparedWithRealClock;
  isComparedWithRealClock = true;
  try {
    return work();
  } finally {
    isComparedWithRealClock = before;
  }
}

export function patchTimers(patches: Patches): void {
  const [ofTimeout, ofImmediate] = sampleTimers().map(Object.getPrototypeOf);
  // Node sets this member to null in the constructor, and to the time whenever the timer starts.
  patches.define(ofTimeout, '_idleStart', {
    get(this: Timeout): number | undefined {
      const alarm = this[ALARM];
      if (!isComparedWithRealClock || alarm === undefined) return alarm?.startMs;
      return alarm.isOverdue() ? -Infinity : Infinity;
    },
    set(this: Timeout, value: number | null): void {
      const owner = runningGuest();
      if (this[ALARM] !== undefined) this[ALARM].arm();
      else if (owner === undefined) setOwn(this, '_idleStart', value);
      else this[ALARM] = new Alarm(owner, this);
    },
  });
  patches.define(ofImmediate, '_argv', {
    set(this: Immediate, args: unknown[] | undefined): void {
      const owner = runningGuest();
      if (owner === undefined) setOwn(this, '_argv', args);
      else adoptImmediate(owner, this, args);
    },
  });
  // Node shows the asynchronous id of a timer, and takes it for its number. That id depends on earlier runs.
  let lastNumber = FIRST_NUMBER;
  const toNumber = patches.method(ofTimeout, Symbol.toPrimitive, function (this: Timeout): unknown {
    const alarm = this[ALARM];
    const id = Object.getOwnPropertySymbols(this).find((key) => key.description === 'asyncId');
    if (alarm !== undefined && id !== undefined) {
      alarm.number ??= ++lastNumber;
      Reflect.set(this, id, alarm.number);
    }
    return toNumber.call(this);
  });
  patches.method(ofTimeout, inspect.custom, () => '[Timeout]');
}

export const sleep = (ms: number): Promise<void> => new Promise((wake) => setTimeout(wake, ms));

/** Throws Node's own error for any other value. */
export function requireCallback(callback: unknown): AnyFunction {
  if (typeof callback !== 'function') outside(() => process.nextTick(callback as AnyFunction));
  return callback as AnyFunction;
}

/** Turns a synchronous function into one that calls back a little later. */
export function withCallback(work: AnyFunction): AnyFunction {
  return (...args: unknown[]): void => {
    const done = requireCallback(args.pop());
    guest().later(() => {
      let outcome: unknown[];
      try {
        outcome = [null, work(...args)];
      } catch (error) {
        guest().failIfOwn(error);
        outcome = [error];
      }
      guest().guard(() => done(...outcome));
    });
  };
}
