/** Undoes at the end of a run all that guests have changed in the parts of Node that they share with the harness. */
import channels from 'node:diagnostics_channel';
import { EventEmitter } from 'node:events';
import https from 'node:https';
import { builtinModules } from 'node:module';
import net from 'node:net';
import process from 'node:process';
import stream from 'node:stream';
import { inspect } from 'node:util';
import { PASSED } from './builtins.ts';
import { trackClasses } from './extensions.ts';
import { guest, perGuest, runningGuest } from './guest.ts';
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
    if (!PASSED.has(name.split('/')[0] as string) || UNREAD.test(name)) continue;
    const module = process.getBuiltinModule(name) as object;
    if (typeof module === 'function') add(module);
    addMembers(module);
  }
  addMembers(
    globalThis,
    Object.getOwnPropertyNames(globalThis).filter((key) => /^[A-Z]/.test(key)),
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

/** Node keeps these settings in variables. Each function reads one, and returns the function that sets it back. */
const settings: readonly (() => () => unknown)[] = [
  () => net.setDefaultAutoSelectFamily.bind(net, net.getDefaultAutoSelectFamily()),
  () =>
    net.setDefaultAutoSelectFamilyAttemptTimeout.bind(
      net,
      net.getDefaultAutoSelectFamilyAttemptTimeout(),
    ),
  () => stream.setDefaultHighWaterMark.bind(stream, false, stream.getDefaultHighWaterMark(false)),
  () => stream.setDefaultHighWaterMark.bind(stream, true, stream.getDefaultHighWaterMark(true)),
  () =>
    Reflect.set.bind(
      Reflect,
      EventEmitter,
      'defaultMaxListeners',
      EventEmitter.defaultMaxListeners,
    ),
  () => Reflect.set.bind(Reflect, https, 'globalAgent', https.globalAgent),
];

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
      owner.site.cleanups.add(() => this.unsubscribe(own));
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

/** Call it after all other patches. */
export function trackShared(patches: Patches): void {
  patchChannels(patches);
  for (const read of settings) patches.atEnd(read());
  patches.atEnd(trackClasses(sharedObjects()));
}
