/** Finds the parts of Node that guests share with each other and with the harness, so that no change of them reaches another guest. */
import channels from 'node:diagnostics_channel';
import { EventEmitter } from 'node:events';
import https from 'node:https';
import { builtinModules } from 'node:module';
import net from 'node:net';
import process from 'node:process';
import stream from 'node:stream';
import { inspect } from 'node:util';
import { aroundCallbacks, trackClasses } from './extensions.ts';
import { guest, perGuest, runningGuest } from './guest.ts';
import { KNOWN_GLOBALS, PASSED_EXPORTS, PASSED_MODULES } from './known-parts.ts';
import type { AnyFunction, Patches } from './patches.ts';
import { requireCallback, sampleTimers } from './timers.ts';

/** Loading or reading these prints a warning, or loads the real `fetch`. */
const UNREAD =
  /^(punycode|[FRWX]_OK|SlowBuffer|fips|globalAgent|_.*|WebSocket|(Close|Error|Message)Event|Storage|EventSource|Headers|Request|Response|FormData)$/;

let reachable: ReadonlySet<object> | undefined;

/** The global classes, and the members of the modules that are passed through, with their prototypes. */
function sharedObjects(): ReadonlySet<object> {
  if (reachable !== undefined) return reachable;
  const found = new Set<object>();
  const add = (value: unknown): void => {
    if (Object(value) !== value || found.has(value as object)) return;
    found.add(value as object);
    add(Object.getPrototypeOf(value));
    if (typeof value === 'function') add(value.prototype);
  };
  const addMembers = (holder: object, keys = Object.keys(holder)): void => {
    for (const key of keys) if (!UNREAD.test(key)) add(Reflect.get(holder, key));
  };
  for (const name of builtinModules) {
    if (!PASSED_MODULES.test(name) || UNREAD.test(name)) continue;
    const module = process.getBuiltinModule(name) as object;
    if (typeof module === 'function') add(module);
    addMembers(
      module,
      Object.keys(module).filter((key) => PASSED_EXPORTS[name]?.test(key) !== false),
    );
  }
  addMembers(
    globalThis,
    Object.getOwnPropertyNames(globalThis).filter(
      (key) => /^[A-Z]/.test(key) && KNOWN_GLOBALS.test(key),
    ),
  );
  addMembers(Intl, Object.getOwnPropertyNames(Intl));
  for (const sample of [
    ...sampleTimers(),
    [].values(),
    (function* () {})(),
    (async function* () {})(),
  ])
    add(Object.getPrototypeOf(sample));
  const { versions, release, features } = process;
  for (const table of [
    inspect.defaultOptions,
    inspect.styles,
    inspect.colors,
    versions,
    release,
    features,
  ])
    add(table);
  reachable = found;
  return found;
}

type Setting = readonly [read: () => unknown, write: AnyFunction];

const member = (holder: object, key: string): Setting => [
  () => Reflect.get(holder, key),
  (value) => Reflect.set(holder, key, value),
];

/** Node keeps these settings in variables. */
const settings: readonly Setting[] = [
  [net.getDefaultAutoSelectFamily, net.setDefaultAutoSelectFamily],
  [net.getDefaultAutoSelectFamilyAttemptTimeout, net.setDefaultAutoSelectFamilyAttemptTimeout],
  ...[false, true].map(
    (isOfObjects): Setting => [
      () => stream.getDefaultHighWaterMark(isOfObjects),
      (value: number) => stream.setDefaultHighWaterMark(isOfObjects, value),
    ],
  ),
  member(EventEmitter, 'defaultMaxListeners'),
  member(https, 'globalAgent'),
];

const ownSettings = perGuest(() => new Map<Setting, unknown>());

/** A setting that a guest changes has that value only in its callbacks. */
function keepSettingsApart(patches: Patches): void {
  const usual = settings.map(([read]) => read());
  const restore = (own?: Map<Setting, unknown>): void => {
    for (const [at, setting] of settings.entries()) {
      const [read, write] = setting;
      if (read() === usual[at]) own?.delete(setting);
      else {
        own?.set(setting, read());
        write(usual[at]);
      }
    }
  };
  const enter = (): void => {
    for (const [[, write], value] of ownSettings()) write(value);
  };
  patches.atEnd(aroundCallbacks({ enter, leave: () => restore(ownSettings()) }));
  patches.atEnd(restore);
}

/** A subscriber gets only the messages of its own guest. */
function patchChannels(patches: Patches): void {
  const sample = channels.channel(Symbol('sample'));
  sample.subscribe(patchChannels as () => void);
  // A channel has this class while it has subscribers.
  const active: object = Object.getPrototypeOf(sample);
  sample.unsubscribe(patchChannels as () => void);
  const subscribe = patches.method(
    active,
    'subscribe',
    function (this: channels.Channel, listener: AnyFunction): void {
      const owner = guest();
      requireCallback(listener);
      const own =
        listeners().get(listener) ?? ((...args) => runningGuest() === owner && listener(...args));
      listeners().set(listener, own);
      subscribe.call(this, own);
      owner.cleanups.add(() => this.unsubscribe(own));
    },
  );
  const unsubscribe = patches.method(
    active,
    'unsubscribe',
    function (listener: AnyFunction): unknown {
      return unsubscribe.call(this, listeners().get(listener));
    },
  );
}

const listeners = perGuest(() => new WeakMap<AnyFunction, AnyFunction>());

/** Call it after all other patches. `classes` stand for those of Node. */
export function trackShared(patches: Patches, classes: readonly { prototype: object }[]): void {
  patchChannels(patches);
  keepSettingsApart(patches);
  const own = classes.flatMap((one) => [one, one.prototype]);
  const undo = trackClasses([globalThis, ...own, ...sharedObjects()]);
  patches.atEnd(() => {
    for (const name of undo())
      patches.refuse(
        `a process uses a change of ${name} that it made after its modules had loaded, which cannot be simulated`,
      );
  });
}
