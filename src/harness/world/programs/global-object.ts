/** Keeps apart the global variables of guests, which all run in one realm. */
import { aroundCallbacks } from './extensions.ts';
import { guest, perGuest, runningGuest } from './guest.ts';
import type { Patches } from './patches.ts';

const { defineProperty, deleteProperty, getOwnPropertyDescriptor } = Reflect;

/** The globals that the running guest has set. */
const ownGlobals = perGuest(() => new Map<string | symbol, unknown>());

/** The names that each program has from its start. */
let original = new Set<string>();
/** The names that have an accessor for the whole run, which gives each guest its own value. */
const replaced = new Set<string>();
/** The names that guests have added. Each exists only while a guest that has it runs. */
const added = new Set<string>();

function show(key: string): void {
  defineProperty(globalThis, key, {
    configurable: true,
    enumerable: false,
    get: () => runningGuest() && ownGlobals().get(key),
    set: (next: unknown) => void ownGlobals().set(key, next),
  });
}

function setOwn(key: string | symbol, value: unknown): boolean {
  if (typeof key === 'string' && !replaced.has(key) && !/^global(This)?$/.test(key)) {
    if (original.has(key)) {
      // Such a change is kept apart like that of a built-in class.
      guest().extensions.watch([globalThis]);
      return defineProperty(globalThis, key, { value, writable: true });
    }
    added.add(key);
    show(key);
  }
  ownGlobals().set(key, value);
  return true;
}

/** The value that a global has if the running guest does not replace it. */
function originalOf(key: string | symbol): unknown {
  const own = ownGlobals();
  const replacement = own.get(key);
  const isReplaced = own.delete(key);
  const value: unknown = Reflect.get(globalThis, key);
  if (isReplaced) own.set(key, replacement);
  return value;
}

/** Modules get it as `global` and `globalThis`. */
export const globalObject = perGuest((): object => {
  const own = ownGlobals();
  const isShared = (key: string | symbol): boolean => typeof key === 'string' && !own.has(key);
  const proxy: object = new Proxy(
    {},
    {
      get: (_, key) => (isShared(key) ? Reflect.get(globalThis, key) : own.get(key)),
      has: (_, key) => own.has(key) || original.has(key as string),
      ownKeys: (): (string | symbol)[] => [...new Set([...original, ...own.keys()])],
      getOwnPropertyDescriptor(target, key): PropertyDescriptor | undefined {
        if (Object.hasOwn(target, key) || !(key in proxy))
          return Reflect.getOwnPropertyDescriptor(target, key);
        const enumerable =
          Reflect.getOwnPropertyDescriptor(globalThis, key)?.enumerable || own.has(key);
        if (own.has(key))
          return { value: own.get(key), writable: true, enumerable, configurable: true };
        // Node loads some values only when they are read.
        return {
          get: () => originalOf(key),
          set: (value) => setOwn(key, value),
          enumerable,
          configurable: true,
        };
      },
      set: (_, key, value) => setOwn(key, value),
      deleteProperty(target, key): boolean {
        if (!deleteProperty(target, key)) return false;
        own.delete(key);
        showAdded();
        return true;
      },
      defineProperty: (target, key, member) =>
        defineProperty(target, key, member) && setOwn(key, Reflect.get(target, key)),
    },
  );
  own.set('global', proxy).set('globalThis', proxy);
  return proxy;
});

function showAdded(): void {
  for (const key of added) {
    if (!ownGlobals().has(key)) deleteProperty(globalThis, key);
    else if (!Object.hasOwn(globalThis, key)) show(key);
  }
}

/** Gives the running guest the variables that sloppy code has assigned without a declaration. */
export function adoptUndeclared(): void {
  for (const key of Object.keys(globalThis))
    if (!original.has(key) && !replaced.has(key)) setOwn(key, Reflect.get(globalThis, key));
}

interface Globals {
  /** Guests get the result of `simulated`, until they set another value. */
  replace(key: string, simulated: () => unknown): void;
  /** Programs do not have this global. */
  hide(key: string): void;
}

/** Call it before a run. All globals that the run adds end with it. */
export function trackGlobals(patches: Patches): Globals {
  const before = new Set(Object.getOwnPropertyNames(globalThis));
  original = new Set(before);
  replaced.clear();
  added.clear();
  patches.atEnd(aroundCallbacks({ enter: showAdded, leave: adoptUndeclared }));
  patches.atEnd(() => {
    for (const key of Object.getOwnPropertyNames(globalThis))
      if (!before.has(key)) deleteProperty(globalThis, key);
  });
  const replace = (key: string, simulated: (real: () => unknown) => unknown): void => {
    const { get, value, configurable = true } = getOwnPropertyDescriptor(globalThis, key) ?? {};
    if (!configurable) return;
    // Node loads some values only when they are read.
    let real = (): unknown => {
      const found: unknown = get === undefined ? value : get.call(globalThis);
      // Node's own getter may have put its value in the place of this accessor.
      defineProperty(globalThis, key, member);
      real = () => found;
      return found;
    };
    const member: PropertyDescriptor = {
      get: () => (runningGuest() ? (ownGlobals().get(key) ?? simulated(real)) : real()),
      set(next: unknown): void {
        if (runningGuest() === undefined) real = () => next;
        else ownGlobals().set(key, next);
      },
    };
    replaced.add(key);
    patches.define(globalThis, key, member);
  };
  const hide = (key: string): void => {
    original.delete(key);
    replace(key, (real) => (guest().options.isScript === true ? real() : undefined));
  };
  return { replace, hide };
}
