/** Points the globals and the shared parts of Node at the running guest. Other code still gets the real ones. */

import dns from 'node:dns';
import process from 'node:process';
import {
  plainStack,
  type StackFormat,
  withOriginalPlaces,
  withoutOwnFrames,
} from '../../../build/source-maps.ts';
import { HarnessError } from '../../support/harness-error.ts';
import { BroadcastChannel } from './broadcast-channel.ts';
import { builtin } from './builtins.ts';
import { randomFraction, webcrypto } from './crypto.ts';
import { guarded, patchErrors } from './errors.ts';
import { isShared } from './extensions.ts';
import { settings } from './file-paths.ts';
import { patchFiles } from './fs.ts';
import { globalObject, trackGlobals } from './global-object.ts';
import { guest, outside, perGuest, refuse, runningGuest } from './guest.ts';
import { patchHttp } from './http.ts';
import { patchCompression } from './internals.ts';
import { isGlobalOfNode, KNOWN_GLOBALS } from './known-parts.ts';
import { fetchModule } from './loader.ts';
import { navigatorOf } from './machine-figures.ts';
import { patchSockets } from './net.ts';
import type { AnyFunction, Patches } from './patches.ts';
import { PerformanceObserver, performanceObject } from './performance.ts';
import { consoleObject, environment, processObject } from './process-object.ts';
import { refusal, refusing, watching } from './refusals.ts';
import { trackShared } from './shared-state.ts';
import { patchTemporal } from './temporal.ts';
import { fromLocal, parseLocal } from './time-zone.ts';
import { patchTimers, timers } from './timers.ts';

const RealDate = Date;
const nowMs = (): number => runningGuest()?.dateMs() ?? RealDate.now();

function GuestDate(...args: unknown[]): Date | string {
  if (new.target === undefined) return new RealDate(nowMs()).toString();
  const target = new.target === GuestDate ? RealDate : new.target;
  const [first] = args.length === 0 ? [nowMs()] : args;
  if (args.length > 1)
    return Reflect.construct(
      RealDate,
      [fromLocal(Reflect.apply(RealDate.UTC, null, args))],
      target,
    );
  return Reflect.construct(
    RealDate,
    [typeof first === 'string' ? parseLocal(first) : first],
    target,
  );
}
Object.assign(GuestDate, {
  prototype: Date.prototype,
  now: nowMs,
  parse: parseLocal,
  UTC: Date.UTC,
});
for (const key of Object.keys(GuestDate))
  Object.defineProperty(GuestDate, key, { enumerable: false });
Object.defineProperty(GuestDate, 'name', { value: 'Date' });

/** The garbage collector must decide nothing, so weak references hold. */
class StrongRef {
  readonly #target: object;

  constructor(target: object) {
    this.#target = target;
  }

  deref(): object {
    return this.#target;
  }
}

class IdleRegistry {
  register(): void {}
  unregister(): void {}
}

for (const [value, Class] of Object.entries({
  WeakRef: StrongRef,
  FinalizationRegistry: IdleRegistry,
})) {
  Object.defineProperty(Class, 'name', { value });
  Object.defineProperty(Class.prototype, Symbol.toStringTag, { value });
}

const sharedValues: Readonly<Record<string, unknown>> = {
  ...timers,
  Date: GuestDate,
  WeakRef: StrongRef,
  FinalizationRegistry: IdleRegistry,
  MessageChannel: refusal('MessageChannel'),
  BroadcastChannel,
  PerformanceObserver,
  File: new Proxy(File, {
    construct: (Real, [parts, name, options], target) =>
      Reflect.construct(
        Real,
        [parts, name, { ...options, lastModified: options?.lastModified ?? nowMs() }],
        target,
      ),
  }),
  queueMicrotask: (action: AnyFunction) => void Promise.resolve().then(guarded(action)),
  fetch: (...args: unknown[]) => (Reflect.get(fetchModule(), 'fetch') as AnyFunction)(...args),
};
const ownValues = {
  process: processObject,
  console: consoleObject,
  performance: performanceObject,
  crypto: perGuest(webcrypto),
};
const FETCH_CLASSES = [
  'Headers',
  'Request',
  'Response',
  'FormData',
  'WebSocket',
  'EventSource',
  'CloseEvent',
];

function patchVariables(patches: Patches): void {
  const { replace, hide } = trackGlobals(patches);
  for (const [key, value] of Object.entries(watching(sharedValues))) replace(key, () => value);
  for (const [key, get] of Object.entries(ownValues)) replace(key, get);
  for (const key of Object.getOwnPropertyNames(globalThis)) {
    if (FETCH_CLASSES.includes(key)) replace(key, () => fetchModule()[key]);
    // Node.js has this storage only with a flag, which a simulated program cannot have.
    else if (key === 'localStorage') replace(key, () => undefined);
    else if (key === 'navigator') replace(key, standIn(key, navigatorOf));
    else if (KNOWN_GLOBALS.test(key)) continue;
    else if (!isGlobalOfNode(key)) hide(key);
    else
      replace(
        key,
        standIn(key, (real) => refusing('globalThis', { [key]: real })[key]),
      );
  }
}

const standIn = (key: string, make: (real: object) => unknown): (() => unknown) =>
  perGuest(() => outside(() => make(Reflect.get(globalThis, key))));

function pinTimeZone(patches: Patches): void {
  const isUtc = (): boolean =>
    [0, 6].every((month) => new RealDate(2026, month).getTimezoneOffset() === 0);
  if (isUtc()) return;
  const { TZ } = process.env;
  patches.atEnd(() =>
    TZ === undefined
      ? Reflect.deleteProperty(process.env, 'TZ')
      : Object.assign(process.env, { TZ }),
  );
  Object.assign(process.env, { TZ: 'UTC' });
  if (isUtc()) return;
  throw new HarnessError(
    'not-simulated',
    'Simulated programs run in UTC, but a worker thread cannot change its time zone.',
    'Start the tests with TZ=UTC, or in processes instead of threads.',
  );
}

function patchClocks(patches: Patches): void {
  patches.define(RealDate.prototype, 'constructor', { value: GuestDate });
  patches.method(AbortSignal, 'timeout', (ms: number): AbortSignal => {
    const controller = new AbortController();
    const text = 'The operation was aborted due to timeout';
    timers.setTimeout(() => controller.abort(new DOMException(text, 'TimeoutError')), ms).unref();
    return controller.signal;
  });
  const { prototype } = Intl.DateTimeFormat;
  const format = Object.getOwnPropertyDescriptor(prototype, 'format');
  patches.define(prototype, 'format', {
    get(): AnyFunction {
      return (date = nowMs()) => format?.get?.call(this)(date);
    },
  });
  const toParts = patches.method(prototype, 'formatToParts', function (date = nowMs()): unknown {
    return toParts.call(this, date);
  });
  // An event has the time at which it is first asked for it.
  const stamps = new WeakMap<object, number | undefined>();
  patches.define(Event.prototype, 'timeStamp', {
    get(): number | undefined {
      return stamps.set(this, stamps.get(this) ?? runningGuest()?.uptimeMs()).get(this);
    },
  });
}

type Constructor = new (...args: unknown[]) => object;
const wasm = Reflect.get(globalThis, 'WebAssembly') as unknown as Record<
  'Module' | 'Instance',
  Constructor
>;
const wasmModules = new Map<string, object>();

/** V8 would compile on another thread. `fetch` parses HTTP with WebAssembly. */
function patchWebAssembly(patches: Patches): void {
  const compile = (bytes: Uint8Array): object => {
    const key = Buffer.from(bytes).toString('latin1');
    const module = wasmModules.get(key) ?? new wasm.Module(bytes);
    wasmModules.set(key, module);
    return module;
  };
  patches.method(wasm, 'compile', async (bytes: Uint8Array) => compile(bytes));
  patches.method(wasm, 'instantiate', async (code, imports) => {
    if (code instanceof wasm.Module) return new wasm.Instance(code, imports);
    const module = compile(code as Uint8Array);
    return { module, instance: new wasm.Instance(module, imports) };
  });
}

/** Every change of a built-in class must be one that can be undone. */
function patchDefinitions(patches: Patches): void {
  for (const holder of [Object, Reflect]) {
    const define = patches.method(
      holder,
      'defineProperty',
      (object: object, key: PropertyKey, member: PropertyDescriptor): unknown => {
        if (object === globalThis) return define(globalObject(), key, member);
        if (!isShared(object)) return define(object, key, member);
        guest().extensions.watch([object]);
        const { configurable = true } = Object.getOwnPropertyDescriptor(object, key) ?? {};
        return define(object, key, { ...member, configurable });
      },
    );
  }
  const defineAll = patches.method(
    Object,
    'defineProperties',
    (object: object, members: object): unknown => {
      if (!isShared(object)) return defineAll(object, members);
      for (const key of Reflect.ownKeys({ ...members }))
        Object.defineProperty(object, key, Reflect.get(members, key));
      return object;
    },
  );
  for (const [holder, name] of [
    [Object, 'freeze'],
    [Object, 'seal'],
    [Object, 'preventExtensions'],
    [Reflect, 'preventExtensions'],
  ] as const) {
    const lock = patches.method(holder, name, (object: object): unknown =>
      isShared(object) && Object.isExtensible(object)
        ? refuse(`${name}() on a built-in class`)
        : lock(object),
    );
  }
}

/** The stacks of a program show its sources, and no frames of the simulator. */
function patchStacks(patches: Patches): void {
  const usual = Error.prepareStackTrace ?? plainStack;
  const value: StackFormat = (error, sites) => {
    const { sources } = runningGuest()?.site ?? {};
    if (sources === undefined) return usual(error, sites);
    const format = withoutOwnFrames(withOriginalPlaces(usual, (file) => sources.has(file)));
    return outside(() => format(error, sites));
  };
  patches.define(Error, 'prepareStackTrace', { writable: true, value });
}

export function patchGlobals(patches: Patches): void {
  pinTimeZone(patches);
  patchVariables(patches);
  patchClocks(patches);
  patchTemporal(patches);
  patchWebAssembly(patches);
  patchTimers(patches);
  patchSockets(patches);
  // Node's sockets call the function that a program has put into its module `dns`, such as a cache.
  patches.method(dns, 'lookup', (...args) => Reflect.get(builtin('dns'), 'lookup')(...args));
  patchHttp(patches);
  patchFiles(patches);
  patchCompression(patches, (action) => guest().later(action));
  patches.method(Math, 'random', randomFraction);
  for (const name of ['wait', 'waitAsync'])
    patches.method(Atomics, name, refusal(`Atomics.${name}`));
  for (const name of ['allocUnsafe', 'allocUnsafeSlow']) {
    const allocate = patches.method(
      Buffer,
      name,
      (size): Buffer => (allocate(size) as Buffer).fill(0),
    );
  }
  // Node's own modules use the real `process`.
  patches.method(process, 'cwd', () => settings().cwd);
  patchErrors(patches);
  patchStacks(patches);
  // Node gives most of its warnings once in a real process, so they would depend on earlier runs.
  const warn = patches.method(process, 'emitWarning', (warning, type): void => {
    if (/MaxListenersExceeded|TimeoutOverflow/.test(`${type ?? warning}`)) warn(warning, type);
  });
  // The guest's `process.env` is a proxy, which V8 does not clone.
  const clone = patches.method(globalThis, 'structuredClone', (value, options): unknown =>
    clone(value === environment() ? { ...environment() } : value, options),
  );
  patchDefinitions(patches);
  trackShared(patches, [GuestDate, StrongRef, IdleRegistry]);
}
