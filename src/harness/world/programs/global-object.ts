/** Keeps apart the global variables of guests, which all run in one realm. */
import { perGuest, runningGuest } from './guest.ts';

/** The globals that the running guest has set. */
export const ownGlobals = perGuest(() => new Map<string | symbol, unknown>());

/** The names that existed before the run, and those that have been given an accessor since. */
const known = new Set<string>();
let original: ReadonlySet<string> = new Set();

function setOwn(key: string | symbol, value: unknown): true {
  ownGlobals().set(key, value);
  if (typeof key === 'symbol' || known.has(key)) return true;
  known.add(key);
  Object.defineProperty(globalThis, key, {
    configurable: true,
    get: () => runningGuest() && ownGlobals().get(key),
    set(next: unknown): void {
      ownGlobals().set(key, next);
    },
  });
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
      deleteProperty: (target, key) =>
        Reflect.deleteProperty(target, key) && (own.delete(key) || true),
      defineProperty: (target, key, member) =>
        Reflect.defineProperty(target, key, member) && setOwn(key, Reflect.get(target, key)),
    },
  );
  own.set('global', proxy).set('globalThis', proxy);
  return proxy;
});

/** Gives the running guest the variables that sloppy code has assigned without a declaration. */
export function adoptUndeclared(): void {
  for (const key of Object.keys(globalThis))
    if (!known.has(key)) setOwn(key, Reflect.get(globalThis, key));
}

/** Call it before a run. The result removes all globals that the run has added. */
export function trackGlobals(): () => void {
  original = new Set(Object.getOwnPropertyNames(globalThis));
  known.clear();
  for (const key of original) known.add(key);
  return () => {
    for (const key of Object.getOwnPropertyNames(globalThis)) {
      if (!original.has(key)) Reflect.deleteProperty(globalThis, key);
    }
  };
}
