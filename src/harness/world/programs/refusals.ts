/** Stand-ins for the functions of Node that are not simulated. A program may import them, but a call ends the run. */
import { refuse, runningGuest } from './guest.ts';
import type { AnyFunction } from './patches.ts';

/** The result can also be a base class, or stand behind `new`. */
export function refusal(what: string): AnyFunction {
  return function refused(): never {
    refuse(what);
  };
}

/** The names of its own members, and of those that it has from its classes. */
function membersOf(object: object | null): string[] {
  if (object === null || object === Object.prototype) return [];
  if (typeof object === 'function') return Object.keys(object);
  const own = Object.getOwnPropertyNames(object).filter((key) => key !== 'constructor');
  return [...own, ...membersOf(Object.getPrototypeOf(object))];
}

/** The names of the methods that a native prototype itself has. */
export const methodsOf = (prototype: object): string[] =>
  Object.getOwnPropertyNames(prototype)
    .filter((name) => name !== 'constructor')
    .filter(
      (name) => typeof Object.getOwnPropertyDescriptor(prototype, name)?.value === 'function',
    );

/** A copy with the same data, in which every function is refused. */
export function refusing(name: string, real: object, depth = 2): Record<string, unknown> {
  const copy: Record<string, unknown> = {};
  for (const key of membersOf(real)) {
    const value: unknown = Reflect.get(real, key);
    if (typeof value === 'function')
      copy[key] = Object.assign(
        refusal(`${name}.${key}`),
        depth > 0 && refusing(`${name}.${key}`, value, depth - 1),
      );
    else if (typeof value !== 'object' || value === null || Array.isArray(value)) copy[key] = value;
    else if (depth > 0) copy[key] = refusing(`${name}.${key}`, value, depth - 1);
  }
  return copy;
}

/** Wraps the functions among these members. An error of the simulator in one then ends the run, also if the program catches it. */
export function watching<Members extends object>(members: Members): Members {
  const wrapped = Object.getOwnPropertyDescriptors(members);
  for (const [name, member] of Object.entries(wrapped))
    if (typeof member.value === 'function' && /^[a-z]/.test(name))
      member.value = watched(member.value);
  return Object.defineProperties({} as Members, wrapped);
}

const wrappers = new WeakMap<AnyFunction, AnyFunction>();

/** A function that a program reaches in two ways keeps one identity. */
function watched(own: AnyFunction): AnyFunction {
  const wrapper = wrappers.get(own) ?? new Proxy(own, { apply });
  wrappers.set(own, wrapper);
  return wrapper;
}

function apply(own: AnyFunction, self: unknown, args: unknown[]): unknown {
  try {
    return Reflect.apply(own, self, args);
  } catch (error) {
    runningGuest()?.failIfOwn(error);
    throw error;
  }
}
